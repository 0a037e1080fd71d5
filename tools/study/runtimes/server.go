// server ADDRESS PEER...: the gossip server that server.toml describes.
package main

import (
	"bufio"
	"fmt"
	"log"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"
)

const port, interval, timeout = 7000, 500 * time.Millisecond, 5 * time.Second

var lock, writes, aliveUntil = new(sync.Mutex), []byte("."), map[string]time.Time{}

func learn(sender string, message []byte) {
	lock.Lock()
	defer lock.Unlock()
	aliveUntil[sender] = time.Now().Add(timeout)
	writes = append(writes, strings.Repeat(".", max(0, len(message)-len(writes)))...)
	for version, mark := range message {
		if mark == 'x' && writes[version] != 'x' {
			writes[version] = 'x'
			fmt.Println("has", version)
		}
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	udp := must(net.ListenUDP("udp4", &net.UDPAddr{IP: net.ParseIP(os.Args[1]), Port: port}))
	go func() {
		for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
			learn(os.Args[1], []byte(strings.Repeat(".", must(strconv.Atoi(lines.Text())))+"x"))
		}
	}()
	go func() {
		for message := make([]byte, 65536); ; {
			size, sender, err := udp.ReadFromUDP(message)
			learn(must(sender, err).IP.String(), message[:size])
		}
	}()
	for shown := ""; ; time.Sleep(interval) {
		lock.Lock()
		members := os.Args[1]
		for _, peer := range os.Args[2:] {
			if time.Now().Before(aliveUntil[peer]) {
				members += " " + peer
			}
			udp.WriteToUDP(writes, &net.UDPAddr{IP: net.ParseIP(peer), Port: port}) // The next round tries again.
		}
		if members != shown {
			shown = members
			fmt.Println("members", members)
		}
		lock.Unlock()
	}
}
