package overlay

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func newOverlay(t *testing.T, goFlags string) *Overlay {
	return &Overlay{folder: t.TempDir(), root: "/go", moduleCache: "/modules",
		replace: map[string]string{}, goFlags: splitGoFlags(goFlags)}
}

func TestTheUsersTagsCountAsForGoBuild(t *testing.T) {
	for _, c := range []struct {
		goFlags string
		args    []string
		wanted  string
	}{
		{"", nil, ""},
		{"-mod=mod -tags=a,b", nil, ",a,b"},
		{`'-ldflags=-s -w' "--tags=a b"`, nil, ",a,b"},
		{"-tags=a", []string{"-tags", "b c"}, ",b,c"},
		{"-tags=a", []string{"-tags="}, ""},
		{"", []string{"-tags=a", "--tags=b"}, ",b"},
	} {
		command, err := newOverlay(t, c.goFlags).Command("build", append(c.args, "-v")...)
		if err != nil {
			t.Fatal(err)
		}
		tags, rest := takeFlag("tags", command.Args)
		if !slices.Equal(tags, []string{"wavetank_goroutines" + c.wanted}) || rest[len(rest)-1] != "-v" {
			t.Errorf("%+v: got %q", c, command.Args)
		}
	}
}

func TestTheUsersOverlayIsKept(t *testing.T) {
	users := filepath.Join(t.TempDir(), "users.json")
	write(t, users, `{"Replace": {"/a/raft.go": "/b/raft.go", "/go/src/time/time.go": "/b/time.go"}}`)
	o := newOverlay(t, "-overlay="+users)
	command, err := o.Command("build")
	if err != nil {
		t.Fatal(err)
	}
	files, _ := takeFlag("overlay", command.Args)
	if text, _ := os.ReadFile(files[0]); len(files) != 1 || !strings.Contains(string(text), `"/b/raft.go"`) {
		t.Errorf("%q has %s", files, text)
	}
	o.replace["/go/src/time/time.go"] = "changed.go"
	if _, err := o.Command("build"); err == nil || !strings.Contains(err.Error(), "time/time.go") {
		t.Error(err)
	}
}

func TestTheRaceDetectorIsRefused(t *testing.T) {
	if _, err := newOverlay(t, "-race").Command("build"); err == nil {
		t.Error("-race in GOFLAGS is accepted")
	}
	if _, err := newOverlay(t, "-race").Command("build", "-race=false"); err != nil {
		t.Error(err)
	}
}
