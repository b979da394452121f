package wavetank

import (
	"hash/fnv"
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
