// Package dev is the work of pawl dev: [Loop] restarts a command when its source files change,
// and [Review] compares the types of the new process with the recorded data.
package dev

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/sys/system"
)

const (
	lookEvery = 150 * time.Millisecond // also the time for which a change must rest
	stopWait  = 3 * time.Second        // for running methods; those that are cut off run again
)

// Loop runs a command, and runs it again after every change of a watched file.
type Loop struct {
	Command    []string
	Env        []string // added to the environment
	Dirs       []string
	Extensions []string // without the dot
	Skip       string   // a directory that is not watched
	Out, Errs  io.Writer
	Dismiss    func() bool // if set and true, it has asked the command to end, in place of a signal
}

// Say prints a line for the developer.
func (l *Loop) Say(format string, args ...any) {
	fmt.Fprintf(l.Errs, "pawl dev: "+format+"\n", args...)
}

// Run returns when ctx has ended and the command with it, or if the command cannot be started.
func (l *Loop) Run(ctx context.Context) error {
	for _, dir := range l.Dirs {
		if _, err := os.Stat(dir); err != nil {
			return fmt.Errorf("watch: %w", err)
		}
	}
	for ctx.Err() == nil {
		files := l.look()
		stop, err := l.start(ctx)
		if err != nil {
			return err
		}
		if name := l.changed(ctx, files); name != "" {
			l.Say("%s has changed; restarting", name)
		}
		stop()
	}
	return nil
}

// start starts the command. Stop ends it with all its children.
func (l *Loop) start(ctx context.Context) (stop func(), err error) {
	cmd := exec.CommandContext(context.WithoutCancel(ctx), l.Command[0], l.Command[1:]...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), l.Env...), l.Out, l.Errs
	group, err := system.StartGroup(cmd)
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", l.Command[0], err)
	}
	wanted, dismiss := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = cmd.Wait() // its state is printed
		group.Kill()
		if wanted.Err() == nil {
			l.Say("the command has ended (%v); it starts again when a file changes", cmd.ProcessState)
		}
	}()
	return func() {
		dismiss()
		select {
		case <-ended:
			return
		default:
			if l.Dismiss == nil || !l.Dismiss() {
				group.Terminate()
			}
		}
		defer time.AfterFunc(stopWait, group.Kill).Stop()
		<-ended
	}, nil
}

// stamp tells two versions of a file apart.
type stamp struct{ modified, size int64 }

// changed waits until files differ from before and have come to rest, and returns the name of
// one. It returns "" when ctx ends.
func (l *Loop) changed(ctx context.Context, before map[string]stamp) (name string) {
	for {
		select {
		case <-ctx.Done():
			return ""
		case <-time.After(lookEvery):
		}
		now := l.look()
		if name != "" && maps.Equal(now, before) {
			return name
		}
		for _, files := range []map[string]stamp{before, now} {
			for file := range files {
				if now[file] != before[file] {
					name = file
				}
			}
		}
		before = now
	}
}

// look lists the watched files, without those of dependencies and builds.
func (l *Loop) look() map[string]stamp {
	files := map[string]stamp{}
	foreign := []string{"node_modules", "__pycache__", "site-packages", "venv", "dist", "build", "target"}
	for _, dir := range l.Dirs {
		_ = filepath.WalkDir(dir, func(path string, d fs.DirEntry, _ error) error { // files come and go meanwhile
			switch {
			case d == nil:
			case d.IsDir() && path != dir && (d.Name()[0] == '.' || slices.Contains(foreign, d.Name()) || path == filepath.Clean(l.Skip)):
				return filepath.SkipDir
			case slices.Contains(l.Extensions, strings.TrimPrefix(filepath.Ext(path), ".")):
				if info, err := os.Stat(path); err == nil {
					files[path] = stamp{info.ModTime().UnixNano(), info.Size()}
				}
			}
			return nil
		})
	}
	return files
}
