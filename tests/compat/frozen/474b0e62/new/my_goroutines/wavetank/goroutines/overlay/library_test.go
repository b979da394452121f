package overlay

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// listed writes a package. Each text lacks its package clause.
func listed(t *testing.T, module string, namesAndTexts ...string) (p listedPackage) {
	p.ImportPath, p.Dir, p.Module.Path, p.Module.Main = module, t.TempDir(), module, module == "own"
	for i := 0; i < len(namesAndTexts); i += 2 {
		p.GoFiles = append(p.GoFiles, namesAndTexts[i])
		write(t, filepath.Join(p.Dir, namesAndTexts[i]), "package p\n"+namesAndTexts[i+1])
	}
	return p
}

func libraryOf(packages ...listedPackage) (names []string) {
	for _, file := range new(Overlay).filesWithRoles(packages) {
		if file.role == inLibrary {
			names = append(names, filepath.Base(file.path))
		}
	}
	return names
}

const adapterText = `import "wavetank/goroutines"; type server struct{}; func must() {}`

func TestWhichFileBesideTheAdapterIsTheLibrary(t *testing.T) {
	for text, wanted := range map[string]bool{
		`func f() { must() }`: true,
		`import "wavetank"; func f() { wavetank.Always("a", true); wavetank.Sometimes("b") }`: true,
		`import w "wavetank"; func f(wavetank T) { w.Always("a", wavetank.ok) }`:              true,
		`import . "wavetank"; func f() { Always("a", true) }`:                                 true,
		`type Raft struct{ disk *server }; func (r *Raft) start() { go r.run() }`:             true,
		`func f(server int) T { return T{server: server}.server }`:                            true,
		`import w "wavetank"; var state w.State`:                                              false,
		`import _ "wavetank/goroutines"`:                                                      false,
		`func (s *server) Save() {}`:                                                          false,
		`type machine struct{ s *server }`:                                                    false,
	} {
		names := libraryOf(listed(t, "own", "main.go", adapterText, "a.go", text, "a_test.go", ""))
		if wanted && !slices.Equal(names, []string{"a.go"}) || !wanted && names != nil {
			t.Errorf("with %s the library is %v", text, names)
		}
	}
}

func TestAddingAPackageOnlyAddsItsOwnFiles(t *testing.T) {
	others := []listedPackage{listed(t, "own", "wire.go", "type VoteRequest int"), listed(t, "own", "queue.go", ""),
		listed(t, "logger", "log.go", ""), listed(t, "raft", "raft.go", "var Vote int", "util.go", "")}
	added := []string{" wire.go", " queue.go", "", " raft.go util.go"}
	adapter := listed(t, "own", "main.go", adapterText, "beside.go", "")
	for subset := range 1 << len(others) {
		packages, wanted := []listedPackage{adapter}, "beside.go"
		for i, p := range others {
			if subset>>i&1 == 1 {
				packages, wanted = append(packages, p), wanted+added[i]
			}
		}
		if got := strings.Join(libraryOf(packages...), " "); got != wanted {
			t.Errorf("got %s, wanted %s", got, wanted)
		}
	}
}
