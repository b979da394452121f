package main

import (
	"bytes"
	"math/rand/v2"
	"testing"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// randomMessage goes by the descriptor, so that it also sets a field that a later release adds.
func randomMessage(random *rand.Rand) *pb.Message {
	m := (&pb.Message{}).ProtoReflect()
	fields := m.Descriptor().Fields()
	for range random.IntN(8) {
		switch f := fields.Get(random.IntN(fields.Len())); {
		case f.IsList():
			m.Mutable(f).List().AppendMutable()
		case f.Kind() == protoreflect.MessageKind:
			m.Mutable(f)
		case f.Kind() == protoreflect.EnumKind:
			m.Set(f, protoreflect.ValueOfEnum(protoreflect.EnumNumber(random.IntN(20))))
		case f.Kind() == protoreflect.BoolKind:
			m.Set(f, protoreflect.ValueOfBool(random.IntN(2) == 0))
		case f.Kind() == protoreflect.BytesKind:
			m.Set(f, protoreflect.ValueOfBytes(make([]byte, random.IntN(3))))
		default:
			m.Set(f, protoreflect.ValueOfUint64(random.Uint64()>>random.IntN(65)))
		}
	}
	return m.Interface().(*pb.Message)
}

func TestTheBytesAreThoseOfPackageProto(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 5000 {
		m := randomMessage(random)
		wanted, err := proto.Marshal(m)
		must(err)
		if got := marshal(nil, m); !bytes.Equal(got, wanted) {
			t.Fatalf("%v is written as %x, and not as %x", m, got, wanted)
		}
		if got := unmarshal(wanted); !proto.Equal(got, m) {
			t.Fatalf("%v is read as %v", m, got)
		}
	}
}
