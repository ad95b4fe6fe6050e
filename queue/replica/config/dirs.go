package config

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
)

// hostIDVariable in a path stands for the id of the host.
const hostIDVariable = "$hostId"

// Dir is the directory of a queue at a host. If the host has a copy of the queue below
// baseSourcePath or baseSinkPath, it is that copy, whichever host the file names as the master.
// A new queue is below baseSourcePath at its master or if it is not replicated, and else below
// baseSinkPath. Dir reads the disk.
func (f *File) Dir(q Queue, host core.HostID) string {
	usual, other := f.places(q, host)
	usualOwner, otherOwner := replica.Owner(usual), replica.Owner(other)
	switch {
	case usualOwner == host, usualOwner == 0 && hasCycles(usual):
		return usual
	case otherOwner == host:
		return other
	case usualOwner != 0 && otherOwner == 0 && !hasCycles(other) && len(q.Hosts) > 0: // the hosts share a machine
		return other
	}
	return usual
}

// places returns the directory of a new queue, and the one below the other base.
func (f *File) places(q Queue, host core.HostID) (usual, other string) {
	source, sink := below(f.Context.BaseSourcePath, q.Path, host), below(f.Context.BaseSinkPath, q.Path, host)
	if q.Master == host || len(q.Hosts) == 0 {
		return source, sink
	}
	return sink, source
}

func below(base, path string, host core.HostID) string {
	return strings.ReplaceAll(filepath.Join(base, path), hostIDVariable, strconv.Itoa(int(host)))
}

func hasCycles(dir string) bool {
	entries, _ := os.ReadDir(dir) // an error shows when the queue is opened
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool { return filepath.Ext(e.Name()) == ".cycle" })
}

// unusedDirs describes the queues on the disk that a host may have written, and that it does not open with this file.
func (f *File) unusedDirs(host Host) (notes []string) {
	var known []string
	depth := 1
	for _, q := range f.QueuesOf(host.ID) {
		known = append(known, f.Dir(q, host.ID))
	}
	for _, q := range f.Queues {
		depth = max(depth, 1+strings.Count(filepath.ToSlash(filepath.Clean(q.Path)), "/"))
	}
	for _, q := range f.QueuesOf(host.ID) {
		_, other := f.places(q, host.ID)
		if !slices.Contains(known, other) && replica.Owner(other) == 0 && hasCycles(other) {
			notes = append(notes, fmt.Sprintf("%s holds a queue that is not used: %s is in %s", other, q.Name, f.Dir(q, host.ID)))
		}
	}
	for _, dir := range f.copies(depth) {
		owner := replica.Owner(dir)
		if _, listed := f.Host(strconv.Itoa(int(owner))); owner == 0 || listed && owner != host.ID || slices.Contains(known, dir) {
			continue
		}
		known = append(known, dir)
		notes = append(notes, fmt.Sprintf("%s holds a copy of host %d that is not used: read it with `pawl queue dump`, or move it to the directory of its queue", dir, owner))
	}
	return notes
}

// copies lists the copies of replicated queues that are up to depth levels below the base directories of any host.
func (f *File) copies(depth int) (dirs []string) {
	for _, base := range []string{f.Context.BaseSourcePath, f.Context.BaseSinkPath} {
		pattern := strings.ReplaceAll(base, hostIDVariable, "*")
		for range depth {
			pattern = filepath.Join(pattern, "*")
			marks, _ := filepath.Glob(filepath.Join(pattern, queue.CopyMark)) // a malformed pattern finds nothing
			for _, mark := range marks {
				if dir := filepath.Dir(mark); !strings.Contains(filepath.Base(dir), ".aside-") { // see replica.PutAside
					dirs = append(dirs, dir)
				}
			}
		}
	}
	return dirs
}
