// Checks a history of register operations with Porcupine. It reads one JSON object a line from standard input, and
// exits with 1 unless the history is linearizable.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

// An operation writes Value, or reads it. A write whose outcome is unknown has no End.
type operation struct {
	Key        string
	Write      bool
	Value      int64
	Start, End int64
}

var registers = porcupine.Model{
	Partition: func(history []porcupine.Operation) (parts [][]porcupine.Operation) {
		byKey := map[string][]porcupine.Operation{}
		for _, o := range history {
			key := o.Input.(operation).Key
			byKey[key] = append(byKey[key], o)
		}
		for _, part := range byKey {
			parts = append(parts, part)
		}
		return parts
	},
	Init: func() any { return int64(0) },
	Step: func(state, input, _ any) (bool, any) {
		o := input.(operation)
		return o.Write || o.Value == state, o.Value
	},
}

func main() {
	var all []operation
	read := map[int64]bool{}
	for input := json.NewDecoder(os.Stdin); ; {
		var o operation
		if err := input.Decode(&o); err == io.EOF {
			break
		} else if err != nil {
			log.Fatal(err)
		}
		all = append(all, o)
		read[o.Value] = read[o.Value] || !o.Write
	}
	var history []porcupine.Operation
	for _, o := range all {
		if o.End == 0 {
			// Values are unique. One that nobody has read can be ordered last, which leaving it out is equal to.
			if !read[o.Value] {
				continue
			}
			o.End = math.MaxInt64
		}
		history = append(history, porcupine.Operation{Input: o, Call: o.Start, Return: o.End})
	}
	result := porcupine.CheckOperationsTimeout(registers, history, 5*time.Minute)
	fmt.Println(len(history), "operations:", result)
	if result != porcupine.Ok {
		os.Exit(1)
	}
}
