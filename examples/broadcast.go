// A broadcast node for Maelstrom. It sends each write until all neighbours have acknowledged it.
//
//	go build examples/broadcast.go && hearsay try ./broadcast
package main

import (
	"bufio"
	"encoding/json"
	"os"
	"sync"
	"time"
)

type body struct {
	Type      string              `json:"type"`
	MsgID     int                 `json:"msg_id,omitempty"`
	InReplyTo int                 `json:"in_reply_to,omitempty"`
	NodeID    string              `json:"node_id,omitempty"`
	Topology  map[string][]string `json:"topology,omitempty"`
	Message   int                 `json:"message,omitempty"`
}

type message struct {
	Src  string `json:"src"`
	Body body   `json:"body"`
}

type news struct {
	neighbour string
	version   int
}

var (
	mutex      sync.Mutex
	me         string
	neighbours []string
	seen       = map[int]bool{}
	unheard    = map[news]bool{} // not acknowledged yet
	out        = json.NewEncoder(os.Stdout)
)

func send(to string, b any) { out.Encode(map[string]any{"src": me, "dest": to, "body": b}) }

func takeIn(version int, source string) {
	if seen[version] {
		return
	}
	seen[version] = true
	for _, neighbour := range neighbours {
		if neighbour != source {
			unheard[news{neighbour, version}] = true
			send(neighbour, body{Type: "tell", Message: version})
		}
	}
}

func tellAgain() {
	for range time.Tick(200 * time.Millisecond) {
		mutex.Lock()
		for each := range unheard {
			send(each.neighbour, body{Type: "tell", Message: each.version})
		}
		mutex.Unlock()
	}
}

func hear(m message) {
	mutex.Lock()
	defer mutex.Unlock()
	answer := body{Type: m.Body.Type + "_ok", InReplyTo: m.Body.MsgID}
	switch m.Body.Type {
	case "init":
		me = m.Body.NodeID
	case "topology":
		neighbours = m.Body.Topology[me]
	case "broadcast":
		takeIn(m.Body.Message, m.Src)
	case "read":
		versions := []int{}
		for version := range seen {
			versions = append(versions, version)
		}
		send(m.Src, map[string]any{"type": "read_ok", "in_reply_to": m.Body.MsgID, "messages": versions})
		return
	case "tell":
		takeIn(m.Body.Message, m.Src)
		answer.Message = m.Body.Message
	case "tell_ok":
		delete(unheard, news{m.Src, m.Body.Message})
		return
	}
	send(m.Src, answer)
}

func main() {
	go tellAgain()
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var m message
		if json.Unmarshal(lines.Bytes(), &m) == nil {
			hear(m)
		}
	}
}
