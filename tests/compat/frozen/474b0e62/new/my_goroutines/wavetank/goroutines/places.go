package goroutines

// This file finds the points that a preemption means.
//
// A finding must still stop at its statement after the user has added a log line above it, and must
// not stop at some other statement once the fix has removed it. A line number can do neither. So a
// place also has the function and the text of the statement, and the line only breaks ties. If
// several statements of a function have the same text, " #1", " #2" and so on are appended. If the
// function has left its file, it is looked for in all the others.

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"math/bits"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"wavetank"
)

// A point precedes a statement of the library.
type point struct {
	wavetank.Place
	path, text string // text is the statement without its number
	line       int
	ordinal    int    // among the function's statements with this text, from 1
	isHandover bool   // it is next to an operation of a lock or a channel
	hash       uint64 // of function and statement
}

type points []point

// A fileWithPoints is runtime.WavetankFile.
type fileWithPoints = struct {
	Owner, Name, Table string
	Path               string
	First              int
}

// allPoints must not be called before all packages are initialized. A point's index is its number.
// If one build has made several programs, the points of the others are empty.
var allPoints = sync.OnceValue(func() (all points) {
	for _, file := range filesWithPoints() {
		// A line directive at the top may have given the file another name.
		read := readPoints(path.Join(path.Dir(file.Path), file.Name), file.Table)
		all = append(all, make(points, max(0, file.First+len(read)-len(all)))...)
		copy(all[file.First:], read)
	}
	return all
})

// packagesWithPoints describes them for people. The result is never nil.
func packagesWithPoints() []string {
	owners := []string{}
	for _, file := range filesWithPoints() {
		owners = append(owners, file.Owner)
	}
	slices.Sort(owners)
	return slices.Compact(owners)
}

// readPoints reads the table that overlay.Points describes.
func readPoints(file, table string) (read points) {
	counts := map[[2]string]int{}
	for _, row := range strings.Split(strings.TrimSuffix(table, "\n"), "\n") {
		fields := strings.SplitN(row, "\t", 4)
		p := point{path: file, isHandover: fields[1] == "+", text: shortened(fields[3])}
		p.Line, p.Function = path.Base(file)+":"+fields[0], fields[2]
		p.line, _ = strconv.Atoi(fields[0])
		counts[[2]string{p.Function, p.text}]++
		p.ordinal = counts[[2]string{p.Function, p.text}]
		read = append(read, p)
	}
	for i := range read {
		p := &read[i]
		if p.Statement = p.text; counts[[2]string{p.Function, p.text}] > 1 {
			p.Statement = p.numbered()
		}
		hash := fnv.New64a()
		hash.Write([]byte(p.Function + " " + p.Statement))
		p.hash = hash.Sum64()
	}
	return read
}

// shortened keeps a finding's line readable.
func shortened(statement string) string {
	const bytesMax = 100
	if len(statement) <= bytesMax {
		return statement
	}
	return strings.ToValidUTF8(statement[:bytesMax], "")
}

func (p *point) numbered() string { return p.text + " #" + strconv.Itoa(p.ordinal) }

var endsWithNumber = regexp.MustCompile(`^(.*) #(\d+)$`)

// isNamedBy reports whether a scenario means p with this statement. That may be the whole first line
// from the source, or the shortened one from a trace, with or without a number.
func (p *point) isNamedBy(statement string) bool {
	own, statement := asInTraces(p.text), strings.Join(strings.Fields(statement), " ")
	isSame := func(text string) bool { return asInTraces(text) == own || asInTraces(shortened(text)) == own }
	if match := endsWithNumber.FindStringSubmatch(statement); match != nil && statement != own && isSame(match[1]) {
		return match[2] == strconv.Itoa(p.ordinal)
	}
	return isSame(statement)
}

// asInTraces escapes control characters as the simulator does. It also removes the blank with which
// a shortened statement can end.
func asInTraces(statement string) string {
	var text strings.Builder
	for _, r := range strings.TrimSpace(statement) {
		if !unicode.In(r, unicode.Cc, unicode.Bidi_Control) {
			text.WriteRune(r)
			continue
		}
		for _, b := range []byte(string(r)) {
			fmt.Fprintf(&text, `\x%02x`, b)
		}
	}
	return text.String()
}

var foundPlaces = map[wavetank.Place][]bool{}

// pointsAt remembers the results of find, because shrinking asks for one place thousands of times.
func pointsAt(place wavetank.Place) (covers []bool, err error) {
	if covers = foundPlaces[place]; covers == nil {
		covers, err = allPoints().find(place)
		foundPlaces[place] = covers
	}
	return covers, err
}

// find returns which points a place covers, or why there is none. It covers one in each file that
// fits, because two packages can have files of the same name.
func (all points) find(place wavetank.Place) (covers []bool, err error) {
	colon := strings.LastIndex(place.Line, ":")
	line, err := strconv.Atoi(place.Line[colon+1:])
	if colon < 1 || err != nil {
		return nil, fmt.Errorf("%q is not a file and a line, such as \"raft.go:383\"", place.Line)
	}
	file := place.Line[:colon]
	candidates, err := all.candidates(file, place.Function)
	if err != nil {
		return nil, err
	}
	distance := func(i int) int { return max(all[i].line-line, line-all[i].line) }
	nearest := map[string]int{}
	for _, i := range candidates {
		p := &all[i]
		fits := place.Statement == "" && p.line == line || place.Statement != "" && p.isNamedBy(place.Statement)
		if best, exists := nearest[p.path]; fits && (!exists || distance(i) < distance(best)) {
			nearest[p.path] = i
		}
	}
	switch {
	case len(nearest) == 0 && place.Statement != "":
		return nil, fmt.Errorf("%s has no statement `%s`", cmp.Or(place.Function, file), place.Statement)
	case len(nearest) == 0:
		return nil, fmt.Errorf("%s has no statement at line %d before which a goroutine can stop", file, line)
	}
	covers = make([]bool, len(all))
	for _, i := range nearest {
		covers[i] = true
	}
	return covers, nil
}

// candidates returns the points of a function in its file, or else in any file. Without a function,
// it returns all points of the file.
func (all points) candidates(file, function string) ([]int, error) {
	var inFile, elsewhere []int
	suffix := "/" + file
	for i := range all {
		switch p := &all[i]; {
		case function != "" && p.Function != function:
		case p.path == file || strings.HasSuffix(p.path, suffix):
			inFile = append(inFile, i)
		case function != "":
			elsewhere = append(elsewhere, i)
		}
	}
	switch {
	case inFile != nil:
		return inFile, nil
	case elsewhere != nil:
		return elsewhere, nil
	case function != "":
		return nil, fmt.Errorf("no file with stopping points has a function %s", function)
	}
	return nil, fmt.Errorf("no file with stopping points is named %s", file)
}

// picked returns the set of points that a pick of the search stands for.
//
// It has one point in 2^(pick%16). A draw at each visit would almost always stop a hot loop, so each
// point is drawn once. Even so, the points that run all the time are reached first, and use up the
// request. So in every other pick, a point is less likely the more visits it has had in this boot.
func (all points) picked(pick uint64, visits []uint32) (covers []bool) {
	covers = make([]bool, len(all))
	rarity, salt := int(pick%16), mix(pick)
	avoidsHotPoints := rarity > 0 && salt%2 == 0
	for i := range all {
		zeros := rarity
		if all[i].isHandover {
			zeros -= 2
		}
		if avoidsHotPoints {
			zeros += bits.Len32(visits[i]) / 2
		}
		covers[i] = bits.LeadingZeros64(mix(salt^all[i].hash)) >= zeros
	}
	return covers
}

// mix is the last step of the generator SplitMix64.
func mix(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
