package wavetank

import (
	"bytes"
	"hash/fnv"
	"slices"
	"strconv"
)

// InitialDigest is the digest of a state machine that has applied no command.
const InitialDigest = "0"

// NextDigest is a minimal state machine: a running hash of the commands. It returns the digest
// after one more command. Store the digest in the library's snapshots.
//
// A snapshot that a scenario has prepared or forged has no digest. Its digest "" means unknown,
// and stays so.
func NextDigest(digest string, command []byte) string {
	if digest == "" {
		return ""
	}
	hash := fnv.New64a()
	hash.Write([]byte(digest))
	hash.Write([]byte{' '})
	hash.Write(command)
	return strconv.FormatUint(hash.Sum64(), 16)
}

// JoinSnapshot returns the bytes for a library's snapshot: the Data of a [Snapshot], and the
// digest of the state machine at its last entry.
func JoinSnapshot(data []byte, digest string) []byte {
	return slices.Concat([]byte(digest), []byte{'\n'}, data)
}

// SplitSnapshot reverses [JoinSnapshot]. For other bytes, even for none, it returns data that
// [Answer.Restored] reports as a wrong snapshot.
func SplitSnapshot(joined []byte) (data []byte, digest string) {
	first, data, _ := bytes.Cut(joined, []byte{'\n'})
	if len(data) == 0 {
		return strconv.AppendQuote(nil, string(joined)), ""
	}
	return data, string(first)
}
