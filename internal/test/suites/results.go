package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"
)

// result is the outcome of a part at a commit, and a line of JSON in the file of results.
type result struct {
	Part, Commit string
	Passed       bool
	Took         time.Duration
}

// results has the outcomes of the parts of a release. Their file is in the user's cache, so all clones on a machine share it.
type results struct {
	file   string
	newest map[partAtCommit]result
	// history has the checked-out commit and its ancestors, the newest first. It is empty without git.
	history []string
}

type partAtCommit struct{ part, commit string }

func openResults(ctx context.Context) (*results, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return nil, err
	}
	history, _ := exec.CommandContext(ctx, "git", "rev-list", "--topo-order", "HEAD").Output() // without a history every part runs
	r := &results{file: filepath.Join(cache, "pawl", "test-release.jsonl"), newest: map[partAtCommit]result{}, history: strings.Fields(string(history))}
	text, err := os.ReadFile(r.file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for line := range strings.Lines(string(text)) {
		var x result
		if json.Unmarshal([]byte(line), &x) == nil { // after a torn line the part runs again
			r.newest[partAtCommit{x.Part, x.Commit}] = x
		}
	}
	return r, os.MkdirAll(filepath.Dir(r.file), 0o700)
}

func (r *results) add(x result) error {
	r.newest[partAtCommit{x.Part, x.Commit}] = x
	f, err := os.OpenFile(r.file, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(json.NewEncoder(f).Encode(x), f.Close())
}

func (r *results) hasPassed(part, commit string) bool {
	return r.newest[partAtCommit{part, commit}].Passed
}

// print writes a table with the result of each part at the newest commit of the history that has a result.
func (r *results) print(w io.Writer, parts []part) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "\nPART\tRESULT\tCOMMIT\tCOMMITS SINCE\tTOOK")
	for _, p := range parts {
		fmt.Fprintf(table, "%s\t%s\n", p.name, r.describe(p.name))
	}
	return table.Flush()
}

func (r *results) describe(part string) string {
	for since, commit := range r.history {
		if x, ok := r.newest[partAtCommit{part, commit}]; ok {
			return fmt.Sprintf("%s\t%.8s\t%d\t%v", map[bool]string{true: "passed", false: "FAILED"}[x.Passed], commit, since, x.Took)
		}
	}
	return "not run\t-\t-\t-"
}

// cleanCommit returns the checked-out commit, or "" if a file differs from that commit or is new.
func cleanCommit(ctx context.Context) string {
	changes, statusErr := exec.CommandContext(ctx, "git", "status", "--porcelain").Output()
	commit, err := exec.CommandContext(ctx, "git", "rev-parse", "HEAD").Output()
	if statusErr != nil || err != nil || len(changes) > 0 {
		return ""
	}
	return strings.TrimSpace(string(commit))
}
