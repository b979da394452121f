package wavetank

// This file reads and writes JSON values. With encoding/json, that took longer than the library.

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strconv"
	"time"
	"unicode/utf8"
)

// A reader takes the values of one line in their order. It panics at a value of the wrong type.
type reader struct {
	line  []byte
	at    int
	words [256]string // a cache, by a hash of the text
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

func (r *reader) key() []byte {
	key := r.text()
	r.expect(':')
	return key
}

// text may return a part of the line.
func (r *reader) text() []byte {
	r.expect('"')
	rest := r.line[r.at:]
	for i, c := range rest {
		if c == '"' {
			r.at += i + 1
			return rest[:i]
		} else if c == '\\' {
			break
		}
	}
	return r.escapedText()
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
	for ; r.at < len(r.line) && r.line[r.at]-'0' <= 9; r.at++ {
		n = n*10 + uint64(r.line[r.at]-'0')
	}
	return n
}

func (r *reader) microseconds() time.Duration { return time.Duration(r.number()) * time.Microsecond }

// isTrue reads a value of any type.
func (r *reader) isTrue() bool {
	isTrue := r.peek() == 't'
	r.skip()
	return isTrue
}

func (r *reader) base64() []byte { return r.decode(r.text()) }

func (r *reader) decode(text []byte) []byte {
	data := make([]byte, base64.StdEncoding.DecodedLen(len(text)))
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

func putNumber(b []byte, prefix string, n uint64) []byte {
	return strconv.AppendUint(append(b, prefix...), n, 10)
}

func putText[T string | []byte](b []byte, prefix string, text T) []byte {
	b = append(append(b, prefix...), '"')
	for i := 0; i < len(text); i++ {
		if c := text[i]; c < ' ' || c > '~' || c == '"' || c == '\\' {
			return append(putEscaped(b, string(text)), '"')
		}
	}
	return append(append(b, text...), '"')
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
