package wavetank

// This file reads and writes JSON values. With encoding/json, that took longer than the library.

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/bits"
	"strconv"
	"time"
	"unicode/utf8"
)

// A reader takes the values of one line in their order. It panics at a value of the wrong type.
type reader struct {
	line  []byte
	at    int
	words [256]string // a cache, by a hash of the text
	spare []byte      // for take
}

func (r *reader) fail(wanted string) {
	panic(fmt.Errorf("cannot read %q: expected %s at byte %d", r.line, wanted, r.at+1))
}

// peek returns the next byte that is no blank, or 0 at the end.
func (r *reader) peek() byte {
	for ; r.at < len(r.line); r.at++ {
		if c := r.line[r.at]; c > ' ' {
			return c
		}
	}
	return 0
}

func (r *reader) expect(c byte) {
	if r.peek() != c {
		r.fail(strconv.QuoteRune(rune(c)))
	}
	r.at++
}

// more moves to the next element of a list or an object, or past its closing bracket.
func (r *reader) more(closing byte) bool {
	c := r.peek()
	if c == closing || c == ',' {
		r.at++
	}
	return c != closing
}

// skips passes this JSON if the line goes on with exactly these bytes.
func (r *reader) skips(json string) bool {
	if rest := r.line[r.at:]; len(rest) < len(json) || string(rest[:len(json)]) != json {
		return false
	}
	r.at += len(json)
	return true
}

func (r *reader) key() []byte {
	key := r.text()
	if !r.skips(":") {
		r.expect(':')
	}
	return key
}

// text may return a part of the line.
func (r *reader) text() []byte {
	if !r.skips(`"`) {
		r.expect('"')
	}
	rest := r.line[r.at:]
	if end := quoteOrBackslash(rest); end < len(rest) && rest[end] == '"' {
		r.at += end + 1
		return rest[:end]
	}
	return r.escapedText()
}

// quoteOrBackslash returns the position of the first one, or len(text). It tests eight bytes at
// once, because the processor cannot predict where a loop over single bytes ends.
func quoteOrBackslash(text []byte) (at int) {
	const ones = 0x0101010101010101
	for ; len(text)-at >= 8; at += 8 {
		eight := binary.LittleEndian.Uint64(text[at:])
		quotes, backslashes := eight^(ones*'"'), eight^(ones*'\\')
		// Subtracting 1 sets the top bit of a zero byte. Its borrow only reaches later bytes.
		if found := ((quotes - ones) | (backslashes - ones)) &^ eight & (ones << 7); found != 0 {
			return at + bits.TrailingZeros64(found)/8
		}
	}
	for at < len(text) && text[at] != '"' && text[at] != '\\' {
		at++
	}
	return at
}

func (r *reader) escapedText() []byte {
	begin := r.at - 1
	for ; r.at < len(r.line) && r.line[r.at] != '"'; r.at++ {
		if r.line[r.at] == '\\' {
			r.at++
		}
	}
	var text string
	if r.at >= len(r.line) || json.Unmarshal(r.line[begin:r.at+1], &text) != nil {
		r.fail("a complete string")
	}
	r.at++
	return []byte(text)
}

// word reads a text from a small set, such as a node's name. It rarely allocates.
func (r *reader) word() string {
	text := r.text()
	if len(text) == 0 {
		return ""
	}
	cached := &r.words[7*text[0]+31*byte(len(text))+text[len(text)-1]]
	if *cached != string(text) {
		*cached = string(text)
	}
	return *cached
}

func (r *reader) wordList() []string {
	list := []string{}
	for r.expect('['); r.more(']'); {
		list = append(list, r.word())
	}
	return list
}

func (r *reader) number() (n uint64) {
	if c := r.peek(); c < '0' || c > '9' {
		r.fail("a number")
	}
	n, length := leadingNumber(r.line[r.at:])
	r.at += length
	return n
}

func leadingNumber(text []byte) (n uint64, length int) {
	for ; length < len(text) && text[length]-'0' <= 9; length++ {
		n = n*10 + uint64(text[length]-'0')
	}
	return n, length
}

func (r *reader) microseconds() time.Duration { return time.Duration(r.number()) * time.Microsecond }

// isTrue reads a value of any type.
func (r *reader) isTrue() bool {
	isTrue := r.peek() == 't'
	r.skip()
	return isTrue
}

func (r *reader) base64() []byte { return r.decode(r.text()) }

// take returns bytes that the caller may keep. One allocation serves many small requests.
func (r *reader) take(length int) []byte {
	const spareBytes = 4096
	if length == 0 || length > spareBytes/8 {
		return make([]byte, length)
	} else if length > len(r.spare) {
		r.spare = make([]byte, spareBytes)
	}
	taken := r.spare[:length:length]
	r.spare = r.spare[length:]
	return taken
}

func (r *reader) decode(text []byte) []byte {
	data := r.take(base64.StdEncoding.DecodedLen(len(text)))
	n, err := base64.StdEncoding.Decode(data, text)
	if err != nil {
		r.fail("base64")
	}
	return data[:n]
}

func (r *reader) skip() {
	switch r.peek() {
	case '"':
		r.text()
	case '[':
		for r.at++; r.more(']'); {
			r.skip()
		}
	case '{':
		for r.at++; r.more('}'); {
			r.key()
			r.skip()
		}
	default:
		length := bytes.IndexAny(r.line[r.at:], ",]}")
		if length <= 0 {
			r.fail("a value")
		}
		r.at += length
	}
}

// The put functions append a prefix, which is JSON already, and then a value.

// putNumber and putText are small enough to be inlined, which makes the prefix a constant.

func putNumber(b []byte, prefix string, n uint64) []byte { return putDigits(append(b, prefix...), n) }

func putDigits(b []byte, n uint64) []byte {
	if n < 10 {
		return append(b, '0'+byte(n))
	} else if n < 100 {
		return append(b, '0'+byte(n/10), '0'+byte(n%10))
	}
	return strconv.AppendUint(b, n, 10)
}

func putText[T string | []byte](b []byte, prefix string, text T) []byte {
	return putQuoted(append(b, prefix...), text)
}

func putQuoted[T string | []byte](b []byte, text T) []byte {
	b = append(b, '"')
	for i := range len(text) {
		c := text[i]
		if c < ' ' || c > '~' || c == '"' || c == '\\' {
			return append(putEscaped(b, string(text[i:])), '"')
		}
		b = append(b, c)
	}
	return append(b, '"')
}

// putEscaped replaces bytes that are not UTF-8 with U+FFFD.
func putEscaped(b []byte, text string) []byte {
	for _, c := range text {
		switch {
		case c < ' ':
			b = fmt.Appendf(b, `\u%04x`, c)
		case c == '"' || c == '\\':
			b = append(b, '\\', byte(c))
		default:
			b = utf8.AppendRune(b, c)
		}
	}
	return b
}

func putBase64(b []byte, prefix string, data []byte) []byte {
	return append(base64.StdEncoding.AppendEncode(append(append(b, prefix...), '"'), data), '"')
}

func putWords(b []byte, prefix string, words []string) []byte {
	b = append(append(b, prefix...), '[')
	for _, word := range words {
		b = append(putText(b, "", word), ',')
	}
	return closeWith(b, ']')
}

// closeWith ends a list or an object whose elements are each followed by a comma.
func closeWith(b []byte, closing byte) []byte {
	if b[len(b)-1] == ',' {
		b = b[:len(b)-1]
	}
	return append(b, closing)
}
