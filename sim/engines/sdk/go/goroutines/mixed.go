package goroutines

// This file has what differs in a mixed cluster, where the sender of a message may be another build
// in another process. Structs then travel by the names of their fields, as in gob or MessagePack,
// so a build can add a field. Other runs go by position, which is faster.

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"reflect"
	"time"
)

// Whether the current run is mixed. All its nodes agree in that.
var isMixed bool

// In the header of a reply, this type says that the request has reached no handler.
const notServed = 0

// UnknownCall chooses the error of a call that the other build cannot serve, because it has no
// handler for the request or cannot decode it. The default is [io.EOF], as on a connection that the
// server closes. Choose what your real transport does, because the error can decide the verdict.
//
// If the receiver's build has this option, the caller gets the text of its error. Otherwise the
// option of the caller's build applies.
func UnknownCall(err error) Option { return func(v *vocabulary) { v.unknownCall = err } }

// Register names the types that a message may hold in an interface, as [encoding/gob.Register]
// does. Only a mixed cluster needs that, and not for strings, bytes, booleans or numbers.
func Register(values ...any) Option {
	return func(*vocabulary) {
		for _, value := range values {
			infoOf(reflect.TypeOf(value))
		}
	}
}

func init() {
	Register("", []byte(nil), false, 0, int8(0), int16(0), int32(0), int64(0), uint(0), uint8(0),
		uint16(0), uint32(0), uint64(0), float32(0), float64(0), time.Duration(0))(nil)
}

func (n *Node) errorOfUnknownCall(receivers string) error {
	own := n.names.unknownCall
	if receivers != "" && (own == nil || own.Error() != receivers) {
		return errors.New(receivers)
	}
	return cmp.Or(own, io.EOF)
}

// serveOtherBuild passes a request to its handler, which may be nil, or else fails its call.
func (n *Node) serveOtherBuild(from string, h header, body *decoder,
	handler func(string, header, *decoder) error) error {
	err := errors.New("not understood: this build has no handler for it")
	if handler != nil {
		err = handler(from, h, body)
	}
	if err != nil && h.call != 0 {
		h.typeID, h.isReply, h.isBeat = notServed, true, false
		if n.names.unknownCall != nil {
			h.problem = n.names.unknownCall.Error()
		}
		n.post(from, h, reflect.ValueOf(struct{}{}), &summary{kind: other, isReply: true})
	}
	return err
}

// A misfit is the panic of a decoder at a field that has another shape in the other build.
type misfit string

// message sets v to the body of a message.
func (d *decoder) message(v reflect.Value) (err error) {
	if isMixed {
		defer func() {
			if problem := recover(); problem != nil {
				field, isMisfit := problem.(misfit)
				if !isMisfit {
					panic(problem)
				}
				err = fmt.Errorf("not understood: the field %s has another type in this build", field)
			}
		}()
	}
	d.value(v)
	return nil
}

func typeInInterface(id uint64) reflect.Type {
	if typesByID[id] == nil {
		panic("a message has a value of an unknown type in an interface; name it with goroutines.Register")
	}
	return typesByID[id]
}

// shapeOf is equal for two types if one can read the bytes of the other.
func shapeOf(t reflect.Type, depth int) string {
	const deepest = 8 // a type can contain itself
	switch k := t.Kind(); {
	case depth == deepest:
		return ""
	case k >= reflect.Int && k <= reflect.Uintptr:
		return "n"
	case k == reflect.Float32 || k == reflect.Float64:
		return "f"
	case k == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		return "bytes"
	case k == reflect.Slice || k == reflect.Pointer:
		return k.String() + " " + shapeOf(t.Elem(), depth+1)
	case k == reflect.Array:
		return fmt.Sprint(t.Len(), " ", shapeOf(t.Elem(), depth+1))
	case k == reflect.Map:
		return "map " + shapeOf(t.Key(), depth+1) + " " + shapeOf(t.Elem(), depth+1)
	case k == reflect.Struct && infoOf(t).isBinary:
		return "binary"
	}
	return t.Kind().String()
}

type namedField struct {
	name, shape string
	index       []int
}

var namedFields = map[*typeInfo][]namedField{}

// namedFieldsOf includes the fields of embedded structs, so a build may move a field into one.
func namedFieldsOf(t reflect.Type, info *typeInfo) []namedField {
	fields, isKnown := namedFields[info]
	if isKnown {
		return fields
	}
	for _, i := range info.exported {
		f := t.Field(i)
		if !f.Anonymous || f.Type.Kind() != reflect.Struct || infoOf(f.Type).isBinary && f.IsExported() {
			fields = append(fields, namedField{f.Name, shapeOf(f.Type, 0), f.Index})
			continue
		}
		for _, inner := range namedFieldsOf(f.Type, infoOf(f.Type)) {
			inner.index = append([]int{i}, inner.index...)
			if visible, _ := t.FieldByName(inner.name); !reflect.DeepEqual(visible.Index, inner.index) {
				inner.name = f.Name + "." + inner.name // another field hides it
			}
			fields = append(fields, inner)
		}
	}
	namedFields[info] = fields
	return fields
}

// putNamedFields leaves out the fields that are zero, and ends with an empty name.
func putNamedFields(b []byte, v reflect.Value, info *typeInfo) []byte {
	for _, f := range namedFieldsOf(v.Type(), info) {
		if field := v.FieldByIndex(f.index); !field.IsZero() {
			b = putBytes(putBytes(putBytes(b, f.name), f.shape), putValue(nil, field))
		}
	}
	return putBytes(b, "")
}

// namedFields skips the fields that this build lacks, and clears those that the sender's lacks.
func (d *decoder) namedFields(v reflect.Value, info *typeInfo) {
	fields := namedFieldsOf(v.Type(), info)
	for _, f := range fields {
		v.FieldByIndex(f.index).SetZero()
	}
	for name := d.bytes(); len(name) > 0; name = d.bytes() {
		shape, value := d.bytes(), decoder{d.bytes()}
		for _, f := range fields {
			if f.name != string(name) {
				continue
			} else if f.shape != string(shape) {
				panic(misfit(f.name))
			}
			value.value(v.FieldByIndex(f.index))
		}
	}
}
