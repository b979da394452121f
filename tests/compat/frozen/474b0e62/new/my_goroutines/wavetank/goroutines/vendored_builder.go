//go:build never_compiled

package goroutines

// `go mod vendor` copies only the packages that are imported, but with any build tag. This import
// makes `go run wavetank/goroutines/builder` work in a module with a vendor folder.

import (
	"wavetank/goroutines/builder"
)
