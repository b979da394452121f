package adapter

import (
	"bytes"
	"cmp"
	"encoding/gob"
	"fmt"
	"slices"
)

// One gob stream serves all messages, because a new decoder costs more than a whole RPC.
var (
	stream  bytes.Buffer
	encoder = gob.NewEncoder(&stream)
	decoder = gob.NewDecoder(&stream)
)

// A message's bytes are the call's ID, the number of its RPC, and a gob value.
const headerBytes = 9

// encode appends a value to a header. It also decodes the value into received, which shows what
// the peer will see and consumes gob's type definitions. The result can be decoded many times.
func encode(header []byte, value, received any) []byte {
	err := encoder.Encode(value)
	if err == nil {
		err = cmp.Or(decoder.Decode(received), encoder.Encode(value))
	}
	if err != nil {
		panic(fmt.Sprintf("cannot send a %T in an RPC: %v", value, err))
	}
	return slices.Concat(header, stream.Next(stream.Len()))
}

func decode(raw []byte, into any) {
	stream.Write(raw[headerBytes:])
	if err := decoder.Decode(into); err != nil {
		panic(fmt.Sprintf("cannot receive a %T in an RPC: %v", into, err))
	}
}
