// Wordcount is a plain WASI command: it counts the words of standard input, and uses no SDK.
package main

import (
	"bufio"
	"encoding/json"
	"log"
	"os"
)

func main() {
	scanner := bufio.NewScanner(os.Stdin)
	scanner.Split(bufio.ScanWords)
	words := 0
	for scanner.Scan() {
		words++
	}
	if err := scanner.Err(); err != nil {
		log.Fatal(err)
	}
	result := map[string]any{"key": os.Getenv("SPILLWAY_KEY"), "words": words}
	if err := json.NewEncoder(os.Stdout).Encode(result); err != nil {
		log.Fatal(err)
	}
}
