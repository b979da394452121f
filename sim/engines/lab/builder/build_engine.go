// The builder compiles a student's solution and the adapter into ./engine. It never writes to
// the solution's folder, and never runs its code.
//
//	go run ./builder                     builds what lab.json describes
//	go run ./builder PATH [ROLE=NAME…]   only inspects a solution
package main

import (
	"encoding/json"
	"fmt"
	gobuild "go/build"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"lab/shape"
	"wavetank/goroutines/overlay"
)

const (
	settingsFile = "lab.json"
	errorsFile   = "build_errors.txt" // `wavetank conformance` reports it if the engine is missing
)

type settings struct {
	Name   string   `json:"name"`
	From   string   `json:"from"`
	Fields []string `json:"fields"`
}

// problem ends the builder with a message for the user.
type problem string

func fail(format string, values ...any) { panic(problem(fmt.Sprintf(format, values...))) }

func check(err error) {
	if err != nil {
		fail("%v", err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func main() {
	defer func() {
		cause := recover()
		if message, expected := cause.(problem); expected {
			fmt.Fprintln(os.Stderr, "wavetank:", message)
			if len(os.Args) == 1 {
				// The message has been printed, so a folder that is not writable loses nothing.
				_ = os.WriteFile(errorsFile, []byte(message+"\n"), 0o644)
			}
			os.Exit(2)
		} else if cause != nil {
			panic(cause)
		}
	}()
	if len(os.Args) > 1 {
		describe(load(os.Args[1]), os.Args[2:])
		return
	}
	var chosen settings
	if err := json.Unmarshal([]byte(readText(settingsFile)), &chosen); err != nil {
		fail("%s: %v", settingsFile, err)
	}
	build(chosen)
}

func describe(source *source, fields []string) shape.Solution {
	solution, notes := inspect(source, fields)
	fmt.Printf("found parts %s in %s\n", solution.Parts(), source.raft.folder)
	for _, note := range notes {
		fmt.Println("note:", note)
	}
	return solution
}

const mainTemplate = `package main

import (
	"lab/adapter"
	"lab/shape"
	solution %q
	%s
)

func main() { adapter.Run[solution.Raft](%#v, solution.Make, %s) }
`

func build(chosen settings) {
	// A failed build must not leave an older engine to be judged.
	for _, name := range []string{"engine", errorsFile} {
		if err := os.Remove(name); !os.IsNotExist(err) {
			check(err)
		}
	}
	files := must(overlay.New())
	defer files.Remove()
	gobuild.Default.BuildTags = files.Tags() // they select the solution's files
	source := load(chosen.From)
	solution := describe(source, chosen.Fields)
	// An engine's name is one word.
	solution.Name = regexp.MustCompile(`[^\pL\pM\pN_.-]`).ReplaceAllString(chosen.Name, "_")
	for _, file := range source.used {
		folder := strings.TrimPrefix(file.owner.importPath, "lab/")
		check(files.Add(filepath.Join(folder, filepath.Base(file.path)), source.rewrite(file, files)))
	}
	check(files.Add("program/program.go", mainFile(source, solution)))
	compile := must(files.Command("build", "-ldflags=-w", "-race=false", "-mod=mod",
		"-modfile="+moduleFile(source, files), "-o", "engine", "./program"))
	compile.Env = append(compile.Env, "CGO_ENABLED=0", "GOWORK=off", "GOFLAGS=")
	if output, err := compile.CombinedOutput(); err != nil {
		fail("%s does not compile:\n%s", source.raft.folder, strings.TrimSpace(string(output)))
	}
	fmt.Println("built ./engine")
	if files.Warning != "" {
		fmt.Println("note:", files.Warning)
	}
}

func mainFile(source *source, solution shape.Solution) string {
	storage, constructor := "", "nil"
	for _, file := range source.used {
		if file.declares["MakePersister"] {
			storage = fmt.Sprintf("storage %q", file.owner.importPath)
			constructor = "storage.MakePersister"
		}
	}
	return fmt.Sprintf(mainTemplate, source.raft.importPath, storage, solution, constructor)
}

// moduleFile extends the adapter's go.mod by the solution's Go version and libraries.
func moduleFile(source *source, files *overlay.Overlay) string {
	version := fmt.Sprintf("go 1.%d", max(source.goMinor, 22))
	text := goDirective.ReplaceAllString(readText("go.mod"), version)
	if source.usesLibraries {
		requirements := regexp.MustCompile(`(?m)^require\s*(\([^)]*\)|.*)`)
		text += strings.Join(requirements.FindAllString(source.goMod, -1), "\n")
		if sums, err := os.ReadFile(filepath.Join(source.root, "go.sum")); err == nil {
			must(files.Write("go.sum", string(sums)))
		}
	}
	return must(files.Write("go.mod", text))
}
