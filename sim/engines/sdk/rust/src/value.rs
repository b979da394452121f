//! Writes values as JSON, without allocating and without `fmt`.
use super::{EntryId, EntryRef, Json, Kind, Members, base64};

/// A value of a message; see [`Values::with`](super::Values::with).
pub trait Value {
    /// Appends the value as JSON.
    fn put(&self, out: &mut Vec<u8>);
}

/// Appends `before` as it is, then the value.
#[inline(always)]
pub fn put(out: &mut Vec<u8>, before: &str, value: impl Value) {
    out.extend_from_slice(before.as_bytes());
    value.put(out);
}

/// Names and numbers have a few bytes, for which a call of `memcpy` costs more than the copy.
#[inline(always)]
fn put_short(out: &mut Vec<u8>, bytes: &[u8]) {
    match *bytes {
        [a, b] => out.extend_from_slice(&[a, b]),
        [a, b, c] => out.extend_from_slice(&[a, b, c]),
        _ => out.extend_from_slice(bytes),
    }
}

/// Like `==`, without a call of `memcmp`.
#[inline(always)]
pub fn same_name(a: &str, b: &str) -> bool {
    a.len() == b.len() && a.bytes().zip(b.bytes()).all(|(a, b)| a == b)
}

#[inline]
fn put_digits(out: &mut Vec<u8>, number: u64) {
    if number < 10 {
        return out.push(b'0' + number as u8);
    }
    let (mut digits, mut first, mut rest) = ([0; 20], 20, number);
    while rest > 0 {
        first -= 1;
        digits[first] = b'0' + (rest % 10) as u8;
        rest /= 10;
    }
    put_short(out, &digits[first..]);
}

const HEX_DIGITS: &[u8; 16] = b"0123456789abcdef";

#[cold]
fn put_escaped(out: &mut Vec<u8>, text: &str) {
    for byte in text.bytes() {
        match byte {
            b'"' | b'\\' => out.extend_from_slice(&[b'\\', byte]),
            0..=0x1f => {
                let hex = |nibble: u8| HEX_DIGITS[usize::from(nibble)];
                out.extend_from_slice(&[b'\\', b'u', b'0', b'0', hex(byte >> 4), hex(byte & 15)]);
            }
            _ => out.push(byte),
        }
    }
}

impl<T: Value + ?Sized> Value for &T {
    #[inline(always)]
    fn put(&self, out: &mut Vec<u8>) {
        (**self).put(out);
    }
}

impl Value for bool {
    #[inline]
    fn put(&self, out: &mut Vec<u8>) {
        if *self {
            out.extend_from_slice(b"true");
        } else {
            out.extend_from_slice(b"false");
        }
    }
}

impl Value for u64 {
    #[inline]
    fn put(&self, out: &mut Vec<u8>) {
        put_digits(out, *self);
    }
}

impl Value for str {
    #[inline]
    fn put(&self, out: &mut Vec<u8>) {
        out.push(b'"');
        if self.bytes().all(|byte| byte >= b' ' && byte != b'"' && byte != b'\\') {
            put_short(out, self.as_bytes());
        } else {
            put_escaped(out, self);
        }
        out.push(b'"');
    }
}

impl Value for String {
    #[inline]
    fn put(&self, out: &mut Vec<u8>) {
        self.as_str().put(out);
    }
}

impl Value for EntryId {
    #[inline]
    fn put(&self, out: &mut Vec<u8>) {
        put(out, "\"", self.index);
        put(out, "@", self.term);
        out.push(b'"');
    }
}

impl Value for Members {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(b"{\"voters\":");
        put_list(out, &self.voters);
        for (key, names) in [(",\"outgoing\":", &self.outgoing), (",\"learners\":", &self.learners)]
        {
            if !names.is_empty() {
                out.extend_from_slice(key.as_bytes());
                put_list(out, names);
            }
        }
        if self.manual_leave {
            put(out, ",\"manual_leave\":", true);
        }
        out.push(b'}');
    }
}

impl Value for EntryRef<'_> {
    fn put(&self, out: &mut Vec<u8>) {
        put(out, "{\"term\":", self.term);
        match self.kind {
            Kind::Command => put(out, ",\"data\":", Data(self.data)),
            Kind::Noop => out.extend_from_slice(b",\"kind\":\"noop\""),
            Kind::Config => put(out, ",\"kind\":\"config\",\"data\":", Base64(self.data)),
        }
        if let Some(members) = self.members {
            put(out, ",\"members\":", members);
        }
        if !self.extra.is_empty() {
            put(out, ",\"extra\":", Base64(self.extra));
        }
        out.push(b'}');
    }
}

impl Value for Json {
    fn put(&self, out: &mut Vec<u8>) {
        match self {
            Json::Null => out.extend_from_slice(b"null"),
            Json::YesNo(yes) => yes.put(out),
            Json::Number(number) => number.put(out),
            Json::Text(text) => text.put(out),
            Json::List(list) => put_list(out, list),
            Json::Object(fields) => {
                out.push(b'{');
                for (i, (name, value)) in fields.iter().enumerate() {
                    put(out, if i == 0 { "" } else { "," }, name);
                    put(out, ":", value);
                }
                out.push(b'}');
            }
        }
    }
}

pub fn put_list(out: &mut Vec<u8>, items: impl IntoIterator<Item = impl Value>) {
    out.push(b'[');
    for (i, item) in items.into_iter().enumerate() {
        if i > 0 {
            out.push(b',');
        }
        item.put(out);
    }
    out.push(b']');
}

/// A hash, as a text of 16 digits.
pub struct Hex(pub u64);

impl Value for Hex {
    fn put(&self, out: &mut Vec<u8>) {
        let mut text = [b'"'; 18];
        for (i, digit) in text[1..17].iter_mut().enumerate() {
            *digit = HEX_DIGITS[(self.0 >> (60 - 4 * i) & 15) as usize];
        }
        out.extend_from_slice(&text);
    }
}

/// Any bytes.
pub struct Base64<'a>(pub &'a [u8]);

impl Value for Base64<'_> {
    #[inline]
    fn put(&self, out: &mut Vec<u8>) {
        out.push(b'"');
        base64::encode(self.0, out);
        out.push(b'"');
    }
}

/// The data of a command or snapshot. Wavetank gave it as text, and reports it if the library has
/// damaged it.
pub struct Data<'a>(pub &'a [u8]);

impl Value for Data<'_> {
    #[inline]
    fn put(&self, out: &mut Vec<u8>) {
        match std::str::from_utf8(self.0) {
            Ok(text) => text.put(out),
            Err(_) => String::from_utf8_lossy(self.0).put(out),
        }
    }
}
