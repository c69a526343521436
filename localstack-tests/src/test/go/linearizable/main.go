// Checks a history of PUT, GET and DELETE with Porcupine. Each key is a register; linearizability composes over them.
//
// A line of the input is: KEY read|write VALUE CALL RETURN. The value "-" is an absent object.
package main

import (
	"bufio"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

type access struct {
	kind, value string
}

var register = porcupine.Model{
	Init: func() any { return "-" },
	Step: func(state, input, _ any) (bool, any) {
		op := input.(access)
		return op.kind == "write" || op.value == state, op.value
	},
}

func main() {
	histories := map[string][]porcupine.Operation{}
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var key string
		var op access
		var called, returned int64
		if _, err := fmt.Sscan(lines.Text(), &key, &op.kind, &op.value, &called, &returned); err != nil {
			log.Fatal(err)
		}
		histories[key] = append(histories[key], porcupine.Operation{Input: op, Call: called, Return: returned})
	}
	if err := lines.Err(); err != nil {
		log.Fatal(err)
	}
	for key, history := range histories {
		if result := porcupine.CheckOperationsTimeout(register, history, time.Minute); result != porcupine.Ok {
			log.Fatalf("%s: %s: %v", key, result, history)
		}
	}
	fmt.Println("linearizable keys:", len(histories))
}
