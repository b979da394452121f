package goroutines

// This file copies the library's values through a message's bytes, so that sender and receiver
// share no memory, as on a real network. Like the usual encodings, it copies exported fields.
//
// The standard encodings do not fit. JSON turns the []byte in an interface into a string, and is
// slow. The bytes of gob depend on the types that the process has sent before, so a run would not
// repeat. Here, sender and receiver are one process, so a hash of its name can stand for a type.
// mixed.go has what differs if they are two builds.

import (
	"bytes"
	"encoding"
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"math"
	"reflect"
	"slices"
	"time"
)

type typeInfo struct {
	id       uint64 // never 0
	exported []int  // the fields of a struct
	isBinary bool   // it has its own encoding, as time.Time does
}

type binaryValue interface {
	encoding.BinaryMarshaler
	encoding.BinaryUnmarshaler
}

var (
	typeInfos = map[reflect.Type]*typeInfo{}
	typesByID = map[uint64]reflect.Type{}
)

func infoOf(t reflect.Type) *typeInfo {
	if info := typeInfos[t]; info != nil {
		return info
	}
	hash := fnv.New32a()
	hash.Write([]byte(t.PkgPath() + " " + t.String()))
	info := &typeInfo{id: uint64(hash.Sum32()) + 1}
	for typesByID[info.id] != nil { // two functions can declare types of one name
		info.id++
	}
	if t.Kind() == reflect.Struct {
		info.isBinary = reflect.PointerTo(t).Implements(reflect.TypeFor[binaryValue]())
		for i := range t.NumField() {
			if f := t.Field(i); f.IsExported() || f.Anonymous && f.Type.Kind() == reflect.Struct {
				info.exported = append(info.exported, i)
			}
		}
	}
	typeInfos[t], typesByID[info.id] = info, t
	return info
}

// valueOf returns the value that a message is or points to.
func valueOf(message any) reflect.Value {
	v := reflect.Indirect(reflect.ValueOf(message))
	if !v.IsValid() {
		panic(fmt.Errorf("cannot send a %T that is nil", message))
	}
	return v
}

var encodingBuffer []byte

func encode(h header, body reflect.Value) []byte {
	b := binary.AppendUvarint(encodingBuffer[:0], h.call)
	b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(h.sentAt)), h.typeID)
	encodingBuffer = putValue(putBytes(append(b, h.sort()), h.problem), body)
	return bytes.Clone(encodingBuffer)
}

// The sorts of messages in a header.
const (
	plainRequest = iota
	plainReply
	beat
)

func (h header) sort() byte {
	if h.isBeat {
		return beat
	} else if h.isReply {
		return plainReply
	}
	return plainRequest
}

func putBytes[T string | []byte](b []byte, data T) []byte {
	return append(binary.AppendUvarint(b, uint64(len(data))), data...)
}

func putBool(b []byte, yes bool) []byte {
	if yes {
		return append(b, 1)
	}
	return append(b, 0)
}

func putValue(b []byte, v reflect.Value) []byte {
	switch k := v.Kind(); {
	case v.CanInt():
		return binary.AppendUvarint(b, uint64(v.Int()))
	case v.CanUint():
		return binary.AppendUvarint(b, v.Uint())
	case k == reflect.Bool:
		return putBool(b, v.Bool())
	case k == reflect.String:
		return putBytes(b, v.String())
	case k == reflect.Struct:
		return putStruct(b, v)
	case v.CanFloat():
		return binary.AppendUvarint(b, math.Float64bits(v.Float()))
	case k == reflect.Array:
		return putElements(b, v)
	case k == reflect.Complex64 || k == reflect.Complex128:
	case v.IsNil():
		return append(b, 0)
	case k == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		return putBytes(append(b, 1), v.Bytes())
	case k == reflect.Slice:
		return putElements(binary.AppendUvarint(append(b, 1), uint64(v.Len())), v)
	case k == reflect.Pointer:
		return putValue(append(b, 1), v.Elem())
	case k == reflect.Interface:
		return putValue(binary.AppendUvarint(append(b, 1), infoOf(v.Elem().Type()).id), v.Elem())
	case k == reflect.Map:
		return putMap(append(b, 1), v)
	}
	panic(fmt.Errorf("cannot send a %v in a message", v.Type()))
}

func putStruct(b []byte, v reflect.Value) []byte {
	info := infoOf(v.Type())
	if !info.isBinary || !v.CanInterface() {
		if isMixed {
			return putNamedFields(b, v, info)
		}
		for _, i := range info.exported {
			b = putValue(b, v.Field(i))
		}
		return b
	}
	addressable := reflect.New(v.Type())
	addressable.Elem().Set(v)
	data, err := addressable.Interface().(binaryValue).MarshalBinary()
	if err != nil {
		panic(fmt.Errorf("cannot send a %v in a message: %w", v.Type(), err))
	}
	return putBytes(b, data)
}

func putElements(b []byte, v reflect.Value) []byte {
	for i := range v.Len() {
		b = putValue(b, v.Index(i))
	}
	return b
}

// putMap sorts the pairs, so that equal maps have equal bytes.
func putMap(b []byte, v reflect.Value) []byte {
	var pairs [][]byte
	for at := v.MapRange(); at.Next(); {
		pairs = append(pairs, putValue(putValue(nil, at.Key()), at.Value()))
	}
	slices.SortFunc(pairs, bytes.Compare)
	return append(binary.AppendUvarint(b, uint64(len(pairs))), bytes.Join(pairs, nil)...)
}

// A decoder reads what encode has written.
type decoder struct{ rest []byte }

func (d *decoder) number() uint64 {
	n, length := binary.Uvarint(d.rest)
	if length <= 0 {
		panic("a message ends too early")
	}
	d.rest = d.rest[length:]
	return n
}

// bytes returns a part of the message.
func (d *decoder) bytes() []byte {
	length := d.number()
	data := d.rest[:length:length]
	d.rest = d.rest[length:]
	return data
}

func (d *decoder) header() header {
	h := header{call: d.number(), sentAt: time.Duration(d.number()), typeID: d.number()}
	sort := d.number()
	h.isReply, h.isBeat, h.problem = sort == plainReply, sort == beat, string(d.bytes())
	return h
}

// value sets v, which is addressable.
func (d *decoder) value(v reflect.Value) {
	switch k := v.Kind(); {
	case v.CanInt():
		v.SetInt(int64(d.number()))
	case v.CanUint():
		v.SetUint(d.number())
	case k == reflect.Bool:
		v.SetBool(d.number() != 0)
	case k == reflect.String:
		v.SetString(string(d.bytes()))
	case k == reflect.Struct:
		d.fields(v)
	case v.CanFloat():
		v.SetFloat(math.Float64frombits(d.number()))
	case k == reflect.Array:
		d.elements(v)
	case d.number() == 0:
		v.SetZero()
	case k == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		v.SetBytes(d.bytes())
	case k == reflect.Slice:
		length := int(d.number())
		v.Set(reflect.MakeSlice(v.Type(), length, length))
		d.elements(v)
	case k == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		d.value(v.Elem())
	case k == reflect.Interface:
		v.Set(d.newValue(typeInInterface(d.number())))
	case k == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		for range d.number() {
			key := d.newValue(v.Type().Key())
			v.SetMapIndex(key, d.newValue(v.Type().Elem()))
		}
	}
}

func (d *decoder) newValue(t reflect.Type) reflect.Value {
	v := reflect.New(t).Elem()
	d.value(v)
	return v
}

func (d *decoder) elements(v reflect.Value) {
	for i := range v.Len() {
		d.value(v.Index(i))
	}
}

func (d *decoder) fields(v reflect.Value) {
	info := infoOf(v.Type())
	if isPlain := !info.isBinary || !v.CanInterface(); isPlain && isMixed {
		d.namedFields(v, info)
	} else if isPlain {
		for _, i := range info.exported {
			d.value(v.Field(i))
		}
	} else if err := v.Addr().Interface().(binaryValue).UnmarshalBinary(d.bytes()); err != nil {
		panic(fmt.Errorf("cannot receive a %v in a message: %w", v.Type(), err))
	}
}
