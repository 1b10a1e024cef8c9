// Command rank is one process of a small distributed job, for tests/e2e/containers.
//
// Rank JOB_COMPLETION_INDEX of WORLD_SIZE connects to rank 0 at MASTER_ADDR. In each step, all ranks
// learn which signals any of them has received. A rank ends, with a termination message, when:
//
//   - a peer has gone (exit code 1);
//   - any rank has received SIGUSR1, which stands for the end of the work (exit code 0);
//   - it receives SIGTERM (exit code 143). With SAVE_SECONDS, it first waits until all ranks have
//     received SIGTERM, and then takes that long for a checkpoint.
package main

import (
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"os/signal"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"
)

const port = "29500"

// votes counts the ranks that have received each signal.
type votes struct{ finish, terminate byte }

func end(code int, message string) {
	log.Print(message)
	if err := os.WriteFile("/dev/termination-log", []byte(message), 0o644); err != nil {
		log.Print(err)
	}
	os.Exit(code)
}

func check(err error, message string) {
	if err != nil {
		log.Print(err)
		end(1, message)
	}
}

func number(variable string) int {
	value, err := strconv.Atoi(os.Getenv(variable))
	check(err, variable+" is not a number")
	return value
}

// connect returns the connections to all other ranks for rank 0, and the one to rank 0 for the others.
func connect(rank, size int) (peers []net.Conn) {
	if rank == 0 {
		listener, err := net.Listen("tcp", ":"+port)
		check(err, "cannot listen")
		defer listener.Close()
		for len(peers) < size-1 {
			peer, err := listener.Accept()
			check(err, "cannot accept a peer")
			peers = append(peers, peer)
		}
		return peers
	}
	for ; ; time.Sleep(500 * time.Millisecond) {
		peer, err := net.DialTimeout("tcp", net.JoinHostPort(os.Getenv("MASTER_ADDR"), port), 3*time.Second)
		if err == nil {
			return []net.Conn{peer}
		}
		log.Print(err)
	}
}

func send(peer net.Conn, v votes) {
	_, err := peer.Write([]byte{v.finish, v.terminate})
	check(err, "a peer has gone")
}

func receive(peer net.Conn) votes {
	var data [2]byte
	_, err := io.ReadFull(peer, data[:])
	check(err, "a peer has gone")
	return votes{data[0], data[1]}
}

// allReduce returns the sum of all ranks' votes.
func allReduce(rank int, peers []net.Conn, sum votes) votes {
	if rank != 0 {
		send(peers[0], sum)
		return receive(peers[0])
	}
	for _, peer := range peers {
		other := receive(peer)
		sum = votes{sum.finish + other.finish, sum.terminate + other.terminate}
	}
	for _, peer := range peers {
		send(peer, sum)
	}
	return sum
}

func main() {
	rank, size, save := number("JOB_COMPLETION_INDEX"), number("WORLD_SIZE"), number("SAVE_SECONDS")
	var finish, terminate atomic.Uint32
	var joined atomic.Bool
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, syscall.SIGUSR1, syscall.SIGTERM)
	go func() {
		for received := range signals {
			switch {
			case received == syscall.SIGUSR1:
				finish.Store(1)
			case save > 0 && joined.Load():
				terminate.Store(1)
			default:
				end(143, "terminated")
			}
		}
	}()

	peers := connect(rank, size)
	allReduce(rank, peers, votes{})
	joined.Store(true)
	fmt.Printf("all %d ranks are connected; devices: %s\n", size, os.Getenv("NVIDIA_VISIBLE_DEVICES"))
	for ; ; time.Sleep(250 * time.Millisecond) {
		sum := allReduce(rank, peers, votes{byte(finish.Load()), byte(terminate.Load())})
		if sum.finish > 0 {
			end(0, "finished")
		}
		if int(sum.terminate) == size {
			time.Sleep(time.Duration(save) * time.Second)
			end(143, "saved a checkpoint after SIGTERM")
		}
	}
}
