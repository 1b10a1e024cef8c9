package main

import (
	"fmt"
	"os"
	"strings"
	"time"
)

// peakMemory gives the largest resident size of a process in MiB, once that has ended. The figure of
// rusage will not do: it starts at the size of the parent, whose memory a child shares until exec.
func peakMemory(pid int) <-chan float64 {
	peak := make(chan float64, 1)
	go func() {
		var kib float64
		for ; ; time.Sleep(50 * time.Millisecond) {
			status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
			_, value, running := strings.Cut(string(status), "VmHWM:")
			if !running {
				peak <- kib / 1024
				return
			}
			if _, err := fmt.Sscan(value, &kib); err != nil {
				panic(err)
			}
		}
	}()
	return peak
}
