package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
)

func main() {
	call("PUT", "/stores/notes/keys/hello", "world")
	value, err := io.ReadAll(call("GET", "/stores/notes/keys/hello", ""))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(string(value))

	changes := bufio.NewReader(call("POST", "/api/KvStore/Watch?store=notes", "{}"))
	for {
		line, err := changes.ReadBytes('\n')
		if err != nil {
			log.Fatal(err)
		}
		var change struct {
			Kind       string
			Key, Value []byte
		}
		if json.Unmarshal(bytes.TrimPrefix(line, []byte("data: ")), &change) != nil {
			continue
		}
		switch change.Kind {
		case "KIND_PUT":
			fmt.Printf("%s is %s\n", change.Key, change.Value)
		case "KIND_DELETE":
			fmt.Printf("%s is deleted\n", change.Key)
		}
	}
}

// call returns the body of the response. If the call fails, it ends the program with the reason.
func call(method, path, body string) io.Reader {
	request, err := http.NewRequest(method, "http://localhost:8123"+path, strings.NewReader(body))
	if err != nil {
		log.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+os.Getenv("TOKEN"))
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		log.Fatal(err)
	}
	if response.StatusCode >= 300 {
		problem, _ := io.ReadAll(response.Body)
		log.Fatalf("%s: %s", response.Status, problem)
	}
	return response.Body
}
