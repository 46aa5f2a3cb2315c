// Checks a history of bench/linearizable.ts with Porcupine, and prints "valid" or "invalid". Each key is judged by itself.
//
//	porcupine <model> <history.jsonl>
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"
	"slices"

	"github.com/anishathalye/porcupine"
)

type line struct {
	Process int
	Type    string
	F       string
	Value   any
	Key     any
}

// The output of an operation whose outcome is unknown.
type unknown struct{}

func main() {
	model := porcupine.Model{Init: func() any { return nil }, Step: registerStep}
	if name := os.Args[1]; name == "fifo-queue" || name == "stack" {
		model = porcupine.Model{
			Init:  func() any { return []any{} },
			Step:  collectionStep,
			Equal: func(a, b any) bool { return slices.Equal(a.([]any), b.([]any)) },
		}
	}
	model.Partition = byKey
	if porcupine.CheckOperations(model, read(os.Args[2])) {
		fmt.Println("valid")
	} else {
		fmt.Println("invalid")
	}
}

func read(name string) (operations []porcupine.Operation) {
	file, err := os.Open(name)
	if err != nil {
		log.Fatal(err)
	}
	open := map[int]porcupine.Operation{}
	lines := bufio.NewScanner(file)
	for position := int64(0); lines.Scan(); position++ {
		var event line
		if err := json.Unmarshal(lines.Bytes(), &event); err != nil {
			log.Fatal(err)
		}
		operation := open[event.Process]
		switch {
		case event.Type == "invoke":
			open[event.Process] = porcupine.Operation{Input: event, Call: position}
		case event.Type == "ok":
			operation.Return, operation.Output = position, event.Value
			operations = append(operations, operation)
		case event.Type == "info" && event.F != "read":
			operation.Return, operation.Output = math.MaxInt64, unknown{}
			operations = append(operations, operation)
		}
	}
	return operations
}

func byKey(history []porcupine.Operation) (parts [][]porcupine.Operation) {
	partOf := map[any]int{}
	for _, operation := range history {
		key := operation.Input.(line).Key
		if _, isKnown := partOf[key]; !isKnown {
			partOf[key] = len(parts)
			parts = append(parts, nil)
		}
		parts[partOf[key]] = append(parts[partOf[key]], operation)
	}
	return parts
}

func registerStep(state, input, output any) (bool, any) {
	call := input.(line)
	switch call.F {
	case "read":
		return state == output, state
	case "write":
		return true, call.Value
	}
	if pair := call.Value.([]any); state == pair[0] {
		return true, pair[1]
	}
	return output == unknown{}, state
}

func collectionStep(state, input, output any) (bool, any) {
	call, values := input.(line), state.([]any)
	if call.F == "enqueue" || call.F == "push" {
		return true, append(slices.Clip(values), call.Value)
	}
	var taken any
	if last := len(values) - 1; last >= 0 && call.F == "pop" {
		taken, values = values[last], values[:last]
	} else if last >= 0 {
		taken, values = values[0], values[1:]
	}
	return output == taken || output == unknown{}, values
}
