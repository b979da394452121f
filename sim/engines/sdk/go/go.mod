module wavetank

// This is only the language's version. A higher one would stop every adapter whose own go.mod has
// a lower one from building, and raising that changes the defaults of the library under test.
go 1.22
