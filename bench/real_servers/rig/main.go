// Command rig is a real server or its client, for trial.py.
//
//	rig etcd|hashicorp NUMBER HOST...   runs that server of a cluster, with its default settings
//	rig client 0 HOST...                prints "write DUE ENDED RESULT" for each write
//
// Each ends after three minutes, and prints "late TIME DELAY" when it was scheduled late. A request
// to a server is the line "write" or "status".
package main

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"time"
)

const (
	peerPort, clientPort = ":7000", ":7001"
	interval             = 100 * time.Millisecond
	writeTimeout         = 30 * time.Second
)

type server interface {
	leads() bool
	write() error
	status() (term, commit, applied uint64)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func seconds(t time.Time) float64 { return float64(t.UnixMicro()) / 1e6 }

func answer(s server, request string) string {
	if request == "status" {
		term, commit, applied := s.status()
		return fmt.Sprint(s.leads(), term, commit, applied)
	}
	if s.leads() && s.write() == nil {
		return "ok"
	}
	return "refused"
}

func serve(s server, host string) {
	for listener := must(net.Listen("tcp", host+clientPort)); ; {
		c := must(listener.Accept())
		go func() {
			defer c.Close()
			for lines := bufio.NewScanner(c); lines.Scan(); {
				fmt.Fprintln(c, answer(s, lines.Text()))
			}
		}()
	}
}

func write(host string, idle chan net.Conn) string {
	var c net.Conn
	var err error
	select {
	case c = <-idle:
	default:
		if c, err = net.DialTimeout("tcp", host+clientPort, writeTimeout); err != nil {
			return "down"
		}
	}
	_ = c.SetDeadline(time.Now().Add(writeTimeout))
	fmt.Fprintln(c, "write")
	line, err := bufio.NewReaderSize(c, 32).ReadString('\n')
	if err != nil {
		c.Close()
		return "unknown"
	}
	select {
	case idle <- c:
	default:
		c.Close()
	}
	return strings.TrimSpace(line)
}

// offerWrites is the ideal client, like a load without a name. It offers each write to all servers
// without waiting, and only a leader takes it.
func offerWrites(hosts []string) {
	idle := map[string]chan net.Conn{}
	for _, host := range hosts {
		idle[host] = make(chan net.Conn, 1)
	}
	for due := range time.Tick(interval) {
		for _, host := range hosts {
			go func() {
				result := write(host, idle[host])
				fmt.Printf("write %.4f %.4f %s\n", seconds(due), seconds(time.Now()), result)
			}()
		}
	}
}

func main() {
	self, hosts := must(strconv.Atoi(os.Args[2])), os.Args[3:]
	switch os.Args[1] {
	case "etcd":
		go serve(startEtcd(self, hosts), hosts[self])
	case "hashicorp":
		go serve(startHashicorp(self, hosts), hosts[self])
	default:
		go offerWrites(hosts)
	}
	for end := time.Now().Add(3 * time.Minute); time.Now().Before(end); {
		due := time.Now().Add(interval / 2)
		time.Sleep(time.Until(due))
		if late := time.Since(due); late > 5*time.Millisecond {
			fmt.Printf("late %.4f %.4f\n", seconds(time.Now()), late.Seconds())
		}
	}
}
