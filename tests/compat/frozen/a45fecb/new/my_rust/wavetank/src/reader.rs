//! Reads the JSON that Wavetank writes. Anything else is a panic.
use super::Json;

use std::borrow::Cow;

pub struct Reader<'a> {
    text: &'a str,
    at: usize,
}

impl<'a> Reader<'a> {
    pub fn new(text: &'a str) -> Self {
        Reader { text, at: 0 }
    }

    #[cold]
    fn fail(&self) -> ! {
        panic!("no JSON at byte {}: {}", self.at + 1, self.text)
    }

    /// The next byte that is not a blank; 0 at the end.
    #[inline]
    fn peek(&mut self) -> u8 {
        loop {
            match self.text.as_bytes().get(self.at) {
                Some(&byte) if byte > b' ' => return byte,
                Some(_) => self.at += 1,
                None => return 0,
            }
        }
    }

    #[inline]
    fn skip(&mut self, byte: u8) -> bool {
        let found = self.peek() == byte;
        self.at += usize::from(found);
        found
    }

    #[inline]
    fn expect(&mut self, byte: u8) {
        if !self.skip(byte) {
            self.fail();
        }
    }

    /// Skips exactly these bytes, if they come next.
    #[inline(always)]
    pub fn skip_exactly(&mut self, bytes: &str) -> bool {
        let found = self.text.as_bytes()[self.at..].starts_with(bytes.as_bytes());
        self.at += if found { bytes.len() } else { 0 };
        found
    }

    /// Reads the brace that opens an object.
    #[inline]
    pub fn open(&mut self) {
        self.expect(b'{');
    }

    /// The name of the object's next field, whose value follows. None: the object has ended.
    #[inline(always)]
    pub fn name(&mut self) -> Option<Cow<'a, str>> {
        if self.skip(b'}') {
            return None;
        }
        self.skip(b',');
        let name = self.text();
        self.expect(b':');
        Some(name)
    }

    pub fn value(&mut self) -> Json {
        match self.peek() {
            b'{' => {
                let mut fields = Vec::new();
                self.open();
                while let Some(name) = self.name() {
                    fields.push((name.into_owned(), self.value()));
                }
                Json::Object(fields)
            }
            b'[' => {
                self.at += 1;
                let mut list = Vec::new();
                while !self.skip(b']') {
                    self.skip(b',');
                    list.push(self.value());
                }
                Json::List(list)
            }
            b'"' => Json::Text(self.text().into_owned()),
            _ => match self.word() {
                "true" => Json::YesNo(true),
                "false" => Json::YesNo(false),
                other => other.parse().map_or(Json::Null, Json::Number),
            },
        }
    }

    fn word(&mut self) -> &'a str {
        let rest = &self.text[self.at..];
        let len = rest.bytes().take_while(|&byte| byte > b' ' && !b",]}".contains(&byte)).count();
        if len == 0 {
            self.fail();
        }
        self.at += len;
        &rest[..len]
    }

    #[inline]
    pub fn number(&mut self) -> u64 {
        if !self.peek().is_ascii_digit() {
            self.fail();
        }
        let mut number = 0;
        while let Some(digit @ b'0'..=b'9') = self.text.as_bytes().get(self.at) {
            number = number * 10 + u64::from(digit - b'0');
            self.at += 1;
        }
        number
    }

    /// Borrows a text without escapes.
    #[inline(always)]
    pub fn text(&mut self) -> Cow<'a, str> {
        self.expect(b'"');
        match self.plain_part() {
            (part, b'"') => Cow::Borrowed(part),
            (part, _) => Cow::Owned(self.escaped_rest(part.into())),
        }
    }

    /// Reads through the next quote or backslash. Returns what precedes it, and which one it is.
    #[inline(always)]
    fn plain_part(&mut self) -> (&'a str, u8) {
        let (start, bytes) = (self.at, self.text.as_bytes());
        let end = match find_quote_or_backslash(&bytes[start..]) {
            Some(len) => start + len,
            None => self.fail(),
        };
        self.at = end + 1;
        (&self.text[start..end], bytes[end])
    }

    #[cold]
    fn escaped_rest(&mut self, mut out: String) -> String {
        loop {
            let escaped = self.text[self.at..].chars().next().unwrap_or_else(|| self.fail());
            self.at += escaped.len_utf8();
            out.push(match escaped {
                'n' => '\n',
                't' => '\t',
                'r' => '\r',
                'b' => '\u{8}',
                'f' => '\u{c}',
                'u' => self.code_point(),
                other => other,
            });
            let (part, end) = self.plain_part();
            out.push_str(part);
            if end == b'"' {
                return out;
            }
        }
    }

    fn code_point(&mut self) -> char {
        let mut units = vec![self.code_unit()];
        if units[0] & 0xfc00 == 0xd800 {
            self.expect(b'\\');
            self.expect(b'u');
            units.push(self.code_unit());
        }
        char::decode_utf16(units).next().and_then(Result::ok).unwrap_or_else(|| self.fail())
    }

    fn code_unit(&mut self) -> u16 {
        let digits = self.text.get(self.at..self.at + 4).unwrap_or_else(|| self.fail());
        self.at += 4;
        u16::from_str_radix(digits, 16).unwrap_or_else(|_| self.fail())
    }
}

/// Tests eight bytes at a time, which covers most names and values of a call without a loop.
#[inline(always)]
fn find_quote_or_backslash(bytes: &[u8]) -> Option<usize> {
    const ONES: u64 = u64::from_le_bytes([1; 8]);
    let mut at = 0;
    while let Some(eight) = bytes.get(at..at + 8) {
        let word = u64::from_le_bytes(eight.try_into().expect("eight bytes"));
        // The lowest set bit is in the first byte that equals `byte`.
        let equal = |byte: u8| {
            let difference = word ^ (ONES * u64::from(byte));
            difference.wrapping_sub(ONES) & !difference & (ONES << 7)
        };
        let found = equal(b'"') | equal(b'\\');
        if found != 0 {
            return Some(at + found.trailing_zeros() as usize / 8);
        }
        at += 8;
    }
    bytes[at..].iter().position(|&byte| byte == b'"' || byte == b'\\').map(|len| at + len)
}
