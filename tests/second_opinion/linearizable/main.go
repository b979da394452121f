// Linearizable reads the histories of client_history.py from standard input, and prints
// porcupine's verdict on each: Ok, Illegal, or Unknown if the search took too long.
//
// The two models follow "Applications" in docs/reference/language.md.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

const (
	none     = "(none)"
	patience = 60 * time.Second
)

type history struct {
	App        string
	Operations []operation // in the order of their calls
}

type operation struct {
	Words        []string
	Call, Return int64
	Answer       *string // nil: the client never learned the outcome
}

// An application's state is one text: the counter, or the value of one key.
type application struct {
	first string
	key   func(words []string) string
	apply func(value string, words []string) (next, answer string)
}

var applications = map[string]application{
	"counter": {"0", func([]string) string { return "" }, applyToCounter},
	"kv":      {none, func(words []string) string { return words[1] }, applyToKey},
}

func number(text string) int64 {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		log.Fatal(err)
	}
	return n
}

func applyToCounter(value string, words []string) (next, answer string) {
	n := number(value)
	switch words[0] {
	case "add":
		n += number(words[1])
	case "sub":
		n -= number(words[1])
	case "set":
		n = number(words[1])
	}
	next = strconv.FormatInt(n, 10)
	return next, next
}

func applyToKey(value string, words []string) (next, answer string) {
	switch {
	case words[0] == "put":
		return words[2], "ok"
	case words[0] == "append":
		return strings.TrimPrefix(value, none) + words[2], "ok"
	case words[0] == "cas" && value == words[2]:
		return words[3], "ok"
	case words[0] == "cas":
		return value, "no: " + value
	case words[0] == "delete" && value != none:
		return none, "ok"
	}
	return value, value
}

// A load can have 70 equal writes under way, and porcupine would try each subset of them. But two
// operations with the same command and answer can change places. So if one was called earlier and
// has not returned later, it may as well take effect first. Such operations form a queue, in which
// each waits for its turn.
type input struct {
	operation
	queue, turn int
}

type state struct {
	value string
	turns string // a rune for each queue, because porcupine compares states with ==
}

// With ignoresAnswers, the queues are longer than that argument allows. They then exclude some legal
// orders, so only the verdict Ok proves anything. But it is found much faster.
func inQueues(operations []operation, ignoresAnswers bool) (calls []porcupine.Operation, queues int) {
	latest := map[string]input{}
	for _, one := range operations {
		kind := strings.Join(one.Words, " ")
		if one.Answer == nil {
			one.Return, kind = math.MaxInt64, "unanswered "+kind
		} else if !ignoresAnswers {
			kind += "\n" + *one.Answer
		}
		in := input{one, queues, 0}
		if ahead, exists := latest[kind]; exists && ahead.Return <= one.Return {
			in.queue, in.turn = ahead.queue, ahead.turn+1
		} else {
			queues++
		}
		latest[kind] = in
		calls = append(calls, porcupine.Operation{Input: in, Call: one.Call, Return: one.Return})
	}
	return calls, queues
}

func step(app application, before state, in input) (isLegal bool, after state) {
	next, answer := app.apply(before.value, in.Words)
	if in.Answer != nil && *in.Answer != answer {
		return false, before
	}
	turns := []rune(before.turns)
	isLegal = int(turns[in.queue]) == in.turn
	turns[in.queue]++
	return isLegal, state{next, string(turns)}
}

func check(app application, operations []operation, ignoresAnswers bool) porcupine.CheckResult {
	calls, queues := inQueues(operations, ignoresAnswers)
	model := porcupine.Model{
		Init: func() any { return state{app.first, string(make([]rune, queues))} },
		Step: func(before, in, _ any) (bool, any) { return step(app, before.(state), in.(input)) },
	}
	return porcupine.CheckOperationsTimeout(model, calls, patience)
}

// A history is linearizable if that of each key is.
func judge(h history) porcupine.CheckResult {
	app := applications[h.App]
	byKey := map[string][]operation{}
	for _, one := range h.Operations {
		byKey[app.key(one.Words)] = append(byKey[app.key(one.Words)], one)
	}
	verdict := porcupine.Ok
	for _, operations := range byKey {
		if check(app, operations, true) == porcupine.Ok {
			continue
		}
		if found := check(app, operations, false); found != porcupine.Ok && verdict != porcupine.Illegal {
			verdict = found
		}
	}
	return verdict
}

func main() {
	for in := json.NewDecoder(os.Stdin); in.More(); {
		var h history
		if err := in.Decode(&h); err != nil {
			log.Fatal(err)
		}
		fmt.Println(judge(h))
	}
}
