//! Base64 (RFC 4648), in which bytes travel as JSON text.

const DIGITS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
const NO_DIGIT: u8 = 64;

const VALUES: [u8; 256] = {
    let mut values = [NO_DIGIT; 256];
    let mut value = 0;
    while value < DIGITS.len() {
        values[DIGITS[value] as usize] = value as u8;
        value += 1;
    }
    values
};

/// Appends the digits of `bytes`, with padding.
pub fn encode(bytes: &[u8], out: &mut Vec<u8>) {
    let digits = |a: u8, b: u8, c: u8| {
        let bits = u32::from_be_bytes([0, a, b, c]) as usize;
        [DIGITS[bits >> 18], DIGITS[bits >> 12 & 63], DIGITS[bits >> 6 & 63], DIGITS[bits & 63]]
    };
    let (triples, rest) = bytes.as_chunks::<3>();
    let start = out.len();
    out.resize(start + 4 * triples.len(), 0);
    for (four, triple) in out[start..].as_chunks_mut::<4>().0.iter_mut().zip(triples) {
        four.copy_from_slice(&digits(triple[0], triple[1], triple[2]));
    }
    if let Some(&first) = rest.first() {
        let mut last = digits(first, rest.get(1).copied().unwrap_or(0), 0);
        last[rest.len() + 1..].fill(b'=');
        out.extend_from_slice(&last);
    }
}

/// Skips padding and all other characters that are not digits.
pub fn decode(text: &str) -> Vec<u8> {
    let mut out = Vec::with_capacity(text.len() * 3 / 4);
    let mut rest = text.as_bytes();
    while let [a, b, c, d, after @ ..] = rest {
        let value = |digit: &u8| u32::from(VALUES[usize::from(*digit)]);
        let (a, b, c, d) = (value(a), value(b), value(c), value(d));
        if (a | b | c | d) >= u32::from(NO_DIGIT) {
            break;
        }
        out.extend_from_slice(&(a << 18 | b << 12 | c << 6 | d).to_be_bytes()[1..]);
        rest = after;
    }
    let (mut bits, mut count) = (0u32, 0);
    for value in rest.iter().map(|&digit| VALUES[usize::from(digit)]).filter(|&v| v != NO_DIGIT) {
        bits = bits << 6 | u32::from(value);
        count += 6;
        if count >= 8 {
            count -= 8;
            out.push((bits >> count) as u8);
        }
    }
    out
}
