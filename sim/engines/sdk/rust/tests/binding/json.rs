//! Reading and writing JSON and base64.
use wavetank::{Json, object};

fn random(seed: &mut u64) -> usize {
    *seed = seed.wrapping_mul(6364136223846793005).wrapping_add(1442695040888963407);
    (*seed >> 33) as usize
}

#[test]
fn any_text_survives_writing_and_reading() {
    let alphabet = ['a', '"', '\\', '\n', '\0', '\u{1f}', ' ', '#', ']', 'é', '\u{a2}', '🌊'];
    let mut seed = 1;
    for length in (0..40).cycle().take(2000) {
        let text: String = (0..length).map(|_| alphabet[random(&mut seed) % 12]).collect();
        let line = object([(text.as_str(), text.as_str().into())]).to_string();
        assert!(line.bytes().all(|byte| byte >= b' '), "{line:?}");
        assert_eq!(Json::read(&line).get(&text).text(), text);
    }
}

#[test]
fn escapes_blanks_and_large_numbers_are_read() {
    let read = Json::read(
        r#" { "a" : [ 18446744073709551615 , true,null ] , "b":"\t\/\u00e9\ud83c\udf0a" }"#,
    );
    assert_eq!(read.to_string(), r#"{"a":[18446744073709551615,true,null],"b":"\u0009/é🌊"}"#);
}

#[test]
fn bytes_travel_as_base64() {
    for (bytes, text) in
        [("", ""), ("r", "cg=="), ("ra", "cmE="), ("raf", "cmFm"), ("raft", "cmFmdA==")]
    {
        assert_eq!(Json::from(bytes.as_bytes().to_vec()).text(), text);
    }
    let mut seed = 2;
    for length in 0..200 {
        let bytes: Vec<u8> = (0..length).map(|_| random(&mut seed) as u8).collect();
        assert_eq!(Json::from(bytes.clone()).bytes(), bytes);
    }
}
