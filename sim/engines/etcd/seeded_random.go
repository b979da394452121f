package main

import (
	cryptorand "crypto/rand"
	"math/rand/v2"
)

// The library draws its election timeouts from crypto/rand. They must depend only on the node.
type seededReader struct{ rand.PCG }

// currentRandom belongs to the node of the current call.
var currentRandom = &seededReader{}

type currentReader struct{}

func (currentReader) Read(to []byte) (int, error) {
	for i := range to {
		to[i] = byte(currentRandom.Uint64())
	}
	return len(to), nil
}

func useSeededRandomness() { cryptorand.Reader = currentReader{} }
