// A set of versions on HashiCorp's memberlist. With Debian's golang-github-hashicorp-memberlist-dev:
//
//	GO111MODULE=off GOPATH=/usr/share/gocode go build -o memberlist examples/memberlist.go
//	hearsay try examples/memberlist.toml
//
// Usage: memberlist NAME ADDRESS PEER...
//
// PUT /gossip takes a version, and GET /versions lists them. Updates travel as broadcasts. The library's
// exchange of state repairs what that misses. JOIN_ONCE=1 plants a common bug: a node never joins again.
package main

import (
	"fmt"
	"io"
	"log"
	"math/rand"
	"net/http"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/memberlist"
)

type news string

func (news) Invalidates(memberlist.Broadcast) bool { return false }
func (news) Finished()                             {}
func (n news) Message() []byte                     { return []byte(n) }

type set struct {
	lock     sync.Mutex
	has      map[int]bool
	versions []byte // one on each line
	queue    memberlist.TransmitLimitedQueue
}

// learn adds the versions in a text, and returns the new ones.
func (s *set) learn(text []byte) (fresh []news) {
	s.lock.Lock()
	defer s.lock.Unlock()
	for _, word := range strings.Fields(string(text)) {
		if version, err := strconv.Atoi(word); err == nil && !s.has[version] {
			s.has[version] = true
			s.versions = fmt.Appendln(s.versions, version)
			fresh = append(fresh, news(word))
		}
	}
	return fresh
}

func (s *set) NotifyMsg(text []byte) {
	for _, each := range s.learn(text) {
		s.queue.QueueBroadcast(each)
	}
}

func (s *set) LocalState(bool) []byte {
	s.lock.Lock()
	defer s.lock.Unlock()
	return s.versions
}

func (s *set) MergeRemoteState(text []byte, _ bool) { s.learn(text) }
func (s *set) GetBroadcasts(overhead, limit int) [][]byte {
	return s.queue.GetBroadcasts(overhead, limit)
}
func (*set) NodeMeta(int) []byte               { return nil }
func (*set) NotifyJoin(node *memberlist.Node)  { log.Println("up:", node.Name) }
func (*set) NotifyLeave(node *memberlist.Node) { log.Println("down:", node.Name) }
func (*set) NotifyUpdate(*memberlist.Node)     {}

// The library forgets dead members. So a split heals only if somebody joins again.
func keepJoining(list *memberlist.Memberlist, peer string) {
	for wait := time.Second; ; time.Sleep(wait) {
		isMember := false
		for _, member := range list.Members() {
			isMember = isMember || member.Addr.String() == peer
		}
		if !isMember {
			list.Join([]string{peer})
		} else if os.Getenv("JOIN_ONCE") != "" {
			return
		}
		if wait < 10*time.Second {
			wait += time.Second + time.Duration(rand.Intn(1000))*time.Millisecond
		}
	}
}

func main() {
	name, address, peers := os.Args[1], os.Args[2], os.Args[3:]
	versions := &set{has: map[int]bool{}}
	versions.queue.RetransmitMult = 4
	versions.queue.NumNodes = func() int { return len(peers) + 1 }
	config := memberlist.DefaultLANConfig()
	config.Name, config.BindAddr, config.AdvertiseAddr = name, address, address
	config.Delegate, config.Events = versions, versions
	list, err := memberlist.Create(config)
	if err != nil {
		log.Fatal(err)
	}
	for _, peer := range peers {
		go keepJoining(list, peer)
	}
	http.HandleFunc("/gossip", func(_ http.ResponseWriter, request *http.Request) {
		text, _ := io.ReadAll(request.Body)
		versions.NotifyMsg(text)
	})
	http.HandleFunc("/versions", func(answer http.ResponseWriter, _ *http.Request) {
		answer.Write(versions.LocalState(false))
	})
	go func() { log.Fatal(http.ListenAndServe(address+":8000", nil)) }()
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	<-stop
	list.Leave(5 * time.Second)
}
