package goroutines

// This file finds the points that a preemption means.
//
// A finding must still stop at its statement after the user has added a log line above it, and must
// not stop at some other statement once the fix has removed it. A line number can do neither. So a
// place also has the function and the text of the statement, and the line only breaks ties. If
// several statements of a function have the same text, " #1", " #2" and so on are appended.

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"math/bits"
	"path"
	"strconv"
	"strings"
	"sync"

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

// allPoints must not be called before all packages are initialized.
var allPoints = sync.OnceValue(func() (all points) {
	for _, file := range filesWithPoints() {
		all = append(all, readPoints(file.Path, file.Table)...)
	}
	return all
})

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

// find returns which points a place covers, or why there is none. It covers one in each file that
// fits, because two packages can have files of the same name.
func (all points) find(place wavetank.Place) (covers []bool, err error) {
	colon := strings.LastIndex(place.Line, ":")
	line, err := strconv.Atoi(place.Line[colon+1:])
	if colon < 0 || err != nil {
		return nil, fmt.Errorf("%q is not a file and a line, such as \"raft.go:383\"", place.Line)
	}
	file, statement := place.Line[:colon], shortened(strings.Join(strings.Fields(place.Statement), " "))
	distance := func(i int) int { return max(all[i].line-line, line-all[i].line) }
	nearest, suffix := map[string]int{}, "/"+file
	hasFile, hasFunction := false, false
	for i := range all {
		p := &all[i]
		if p.path != file && !strings.HasSuffix(p.path, suffix) {
			continue
		}
		if hasFile = true; place.Function != "" && p.Function != place.Function {
			continue
		}
		hasFunction = true
		fits := statement == "" && p.line == line ||
			statement != "" && (statement == p.text || place.Statement == p.numbered())
		if best, exists := nearest[p.path]; fits && (!exists || distance(i) < distance(best)) {
			nearest[p.path] = i
		}
	}
	switch {
	case !hasFile:
		return nil, fmt.Errorf("the library has no file %s", file)
	case !hasFunction:
		return nil, fmt.Errorf("%s has no function %s", file, place.Function)
	case len(nearest) == 0 && statement != "":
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
