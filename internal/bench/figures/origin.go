package main

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"
)

// origin says which code was measured, and where.
type origin struct {
	Commit  string `json:"commit"` // as the pages show it
	Machine string `json:"machine"`
}

func (o origin) String() string { return "at commit " + o.Commit + ", on " + o.Machine }

// currentCommit names the last commit that changed more than pages and figures, so that committing some tables
// does not give the others another origin.
func currentCommit(ctx context.Context) (string, error) {
	code := []string{"--", ".", ":!*.md", ":!" + dataFile}
	hash, err := run(ctx, slices.Concat([]string{"git", "log", "-1", "--abbrev=8", "--format=%h"}, code)...)
	if err != nil {
		return "", err
	}
	commit := "`" + strings.TrimSpace(string(hash)) + "`"
	changes, err := run(ctx, slices.Concat([]string{"git", "diff", "--name-only", "HEAD"}, code)...)
	if len(changes) > 0 {
		commit += " with uncommitted changes"
	}
	return commit, err
}

// usualOrigin returns the origin of most tables.
func (all results) usualOrigin() (usual origin) {
	counts := map[origin]int{}
	for _, t := range tables {
		if r, ok := all[t.name]; ok {
			if counts[r.origin]++; counts[r.origin] > counts[usual] {
				usual = r.origin
			}
		}
	}
	return usual
}

// origins returns a paragraph on the origin of the tables.
func (all results) origins() string {
	usual := all.usualOrigin()
	for _, r := range all {
		if r.origin != usual {
			return "**The tables come from several commits or machines.** A table that names none was measured " + usual.String() + ".\n"
		}
	}
	return "All tables were measured " + usual.String() + ".\n"
}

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
