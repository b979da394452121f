package overlay

// This file starts the go command with the overlay. The user's own settings count as they do for a
// plain `go build`, whether they are arguments or in GOFLAGS.

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var goFlagsWord = regexp.MustCompile(`'([^']*)'|"([^"]*)"|(\S+)`)

// splitGoFlags splits GOFLAGS into words. Quotes count only around a whole word.
func splitGoFlags(text string) (words []string) {
	for _, match := range goFlagsWord.FindAllStringSubmatch(text, -1) {
		words = append(words, match[1]+match[2]+match[3])
	}
	return words
}

// takeFlag removes a flag that has a value from args, and returns its values.
func takeFlag(name string, args []string) (values, rest []string) {
	for i := 0; i < len(args); i++ {
		switch given, value, hasValue := strings.Cut(args[i], "="); {
		case given != "-"+name && given != "--"+name, !hasValue && i+1 == len(args):
			rest = append(rest, args[i])
		case hasValue:
			values = append(values, value)
		default:
			i++
			values = append(values, args[i])
		}
	}
	return values, rest
}

// Setting returns the value that Go uses for a flag such as "ldflags": the last one in args, or else
// in GOFLAGS, or else "".
func (o *Overlay) Setting(name string, args ...string) string {
	inEnvironment, _ := takeFlag(name, o.goFlags)
	inArgs, _ := takeFlag(name, args)
	values := append(append([]string{""}, inEnvironment...), inArgs...)
	return values[len(values)-1]
}

// Tags returns the user's build tags.
func (o *Overlay) Tags(args ...string) []string {
	return strings.Fields(strings.ReplaceAll(o.Setting("tags", args...), ",", " "))
}

func (o *Overlay) asksForRaceDetector(args []string) (asks bool) {
	for _, arg := range append(append([]string{}, o.goFlags...), args...) {
		if name, value, _ := strings.Cut(arg, "="); name == "-race" || name == "--race" {
			asks, _ = strconv.ParseBool(cmp.Or(value, "true"))
		}
	}
	return asks
}

// addUsersOverlay adds the files of the user's own flag -overlay, because Go reads only one.
func (o *Overlay) addUsersOverlay(file string) error {
	if file == "" {
		return nil
	}
	var users struct{ Replace map[string]string }
	text, err := os.ReadFile(file)
	if err = cmp.Or(err, json.Unmarshal(text, &users)); err != nil {
		return fmt.Errorf("-overlay %s: %w", file, err)
	}
	for path, replacement := range users.Replace {
		if path, err = filepath.Abs(path); err != nil {
			return err
		}
		if _, isChanged := o.replace[path]; !isChanged {
			o.replace[path] = replacement
		} else if strings.HasPrefix(path, o.root+"/") && o.replace[path] != replacement {
			return fmt.Errorf("-overlay %s replaces %s, which the engine needs changed", file, path)
		}
	}
	return nil
}

// Command returns `go VERB` with the overlay's flags and then args.
func (o *Overlay) Command(verb string, args ...string) (*exec.Cmd, error) {
	if o.asksForRaceDetector(args) {
		return nil, errors.New("-race does not work in an engine, because it schedules goroutines at random")
	}
	if err := o.addUsersOverlay(o.Setting("overlay", args...)); err != nil {
		return nil, err
	}
	description, err := json.Marshal(map[string]any{"Replace": o.replace})
	if err != nil {
		return nil, err
	}
	path, err := o.Write("overlay.json", string(description))
	tags := append([]string{"wavetank_goroutines"}, o.Tags(args...)...)
	environment := append(os.Environ(), "GOROOT="+o.root, "GOTOOLCHAIN=local")
	if o.Warning != "" {
		// See unseeded_runtime.go in package goroutines. That clock does not work with cgo.
		tags, environment = append(tags, "faketime"), append(environment, "CGO_ENABLED=0")
	}
	if o.hasOwnCache {
		// Go would store an index of each module for this temporary path.
		environment = append(environment, "GOMODCACHE="+o.ownCache(), "GODEBUG=goindex=0")
	}
	_, args = takeFlag("tags", args)
	_, args = takeFlag("overlay", args)
	flags := []string{verb, "-overlay=" + path, "-tags=" + strings.Join(tags, ","), "-buildvcs=false", "-trimpath"}
	command := exec.Command(filepath.Join(o.root, "bin", "go"), append(flags, args...)...)
	command.Env = environment
	return command, err
}

// WithSources adds a linker flag to args, by which the engine tells Delve where its sources are.
// Call it after [Overlay.AddPoints].
func (o *Overlay) WithSources(args []string) []string {
	var rules []string
	for trimmed, folder := range o.sources {
		rules = append(rules, fmt.Sprintf("%q %q\n", trimmed, folder))
	}
	slices.Sort(rules)
	slices.Reverse(rules) // Delve takes the first prefix that fits
	root, _ := filepath.EvalSymlinks(o.root)
	text := strings.Join(rules, "") + fmt.Sprintf(`"" %q`, filepath.Join(root, "src"))
	flag := fmt.Sprintf("-ldflags=%s -X %s.builtSources=%s", o.Setting("ldflags", args...), bindingPath,
		hex.EncodeToString([]byte(text)))
	_, args = takeFlag("ldflags", args)
	return append([]string{flag}, args...)
}

// Compile runs `go build` or `go test -c`, and writes what Go prints to output.
//
// An error in a file with points would name a temporary file and a shifted column. So after a
// failure it compiles the user's own files, and shows their errors instead.
func (o *Overlay) Compile(output io.Writer, verb string, args ...string) error {
	printed, err := o.run(verb, args)
	if err != nil && o.withoutPoints != nil {
		o.replace, o.withoutPoints, o.hasOwnCache = o.withoutPoints, nil, false
		_, args = takeFlag("o", args)
		if plain, plainErr := o.run(verb, append([]string{"-o", os.DevNull}, args...)); plainErr != nil {
			printed, err = plain, plainErr
		}
	}
	_, writeErr := io.Copy(output, bytes.NewReader(printed))
	return cmp.Or(err, writeErr)
}

func (o *Overlay) run(verb string, args []string) (printed []byte, err error) {
	command, err := o.Command(verb, args...)
	if err != nil {
		return nil, err
	}
	return command.CombinedOutput()
}
