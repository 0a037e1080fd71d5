// Several HTTP nodes in one process, with an initiator of their own.
//
//	go build examples/versions.go
//	NUM_GOROUTINES=5 START_PORT=8000 NUM_NODES_TO_SEND=3 SEND_INTERVAL=10 ./versions
//
// The nodes listen on the ports from START_PORT to START_PORT + NUM_GOROUTINES. Every SEND_INTERVAL seconds, the
// initiator sends the next version to NUM_NODES_TO_SEND random nodes. A node passes a new version on to as many,
// once. So a version may miss a node even without faults.
package main

import (
	"fmt"
	"io"
	"log"
	"math/rand"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"
)

var (
	nodes     = setting("NUM_GOROUTINES") + 1
	firstPort = setting("START_PORT")
	fanout    = setting("NUM_NODES_TO_SEND")
	client    = http.Client{Timeout: 2 * time.Second}
)

func setting(name string) int {
	value, err := strconv.Atoi(os.Getenv(name))
	if err != nil {
		log.Fatalf("%s must be a number", name)
	}
	return value
}

func send(port int, version string) {
	url := fmt.Sprintf("http://localhost:%d/gossip", port)
	request, _ := http.NewRequest(http.MethodPut, url, strings.NewReader(version))
	if response, err := client.Do(request); err == nil {
		response.Body.Close()
	}
}

func gossip(version string) {
	for i, node := range rand.Perm(nodes) {
		if i < fanout {
			go send(firstPort+node, version)
		}
	}
}

func serve(port int) {
	var seen sync.Map
	log.Fatal(http.ListenAndServe(fmt.Sprintf(":%d", port), http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if _, isOld := seen.LoadOrStore(string(body), true); !isOld {
			gossip(string(body))
		}
	})))
}

func main() {
	rand.Seed(time.Now().UnixNano())
	for node := 0; node < nodes; node++ {
		go serve(firstPort + node)
	}
	ticks := time.Tick(time.Duration(setting("SEND_INTERVAL")) * time.Second)
	for version := 1; ; version++ {
		<-ticks
		log.Printf("Sending version %d", version)
		gossip(strconv.Itoa(version))
	}
}
