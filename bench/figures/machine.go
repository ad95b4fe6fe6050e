package main

import (
	"fmt"
	"os"
	"regexp"
	"runtime"
	"time"
)

var processorName = regexp.MustCompile(`model name\s*: (.+)`)

// machine describes this machine, and says so if it has other work. Only Linux shows the name of its processor and its load.
func machine() string {
	text := fmt.Sprintf("%d processors", runtime.NumCPU())
	info, _ := os.ReadFile("/proc/cpuinfo")
	if m := processorName.FindSubmatch(info); m != nil {
		text += " (" + string(m[1]) + ")"
	}
	text += fmt.Sprintf(", %s/%s, %s", runtime.GOOS, runtime.GOARCH, runtime.Version())
	const watch, tick = 500 * time.Millisecond, 10 * time.Millisecond
	before := busyTicks()
	time.Sleep(watch)
	if time.Duration(busyTicks()-before)*tick > watch/2 { // half a processor
		text += ", with other load"
	}
	return text
}

// busyTicks returns the time for which all processors have worked, in hundredths of a second.
func busyTicks() int64 {
	stat, _ := os.ReadFile("/proc/stat")
	var user, nice, system int64
	_, _ = fmt.Sscanf(string(stat), "cpu %d %d %d", &user, &nice, &system) // 0 on other systems
	return user + nice + system
}
