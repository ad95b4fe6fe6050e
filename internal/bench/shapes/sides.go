package main

import (
	"bytes"
	"context"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/pawl-go/pawl/internal/bench/internal/peer"
	"github.com/pawl-go/pawl/internal/bench/internal/shape"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

const sideNames = "pawl, encrypted, embedded, kafka, dbos, temporal, temporal-local or restate"

// side is a system that is measured.
type side struct {
	name       string
	isPeer     bool // another system than Pawl
	worker     peer.Program
	scheme     string // precedes the URL of the storage
	parameters string // follow it
	textFile   string
	newStorage func(context.Context) (*storage, error)
}

// textBytes is the size of the text from which the pages are taken. No compression looks that far back.
const textBytes = 16 << 20

// prepare builds the workers into dir, and returns the selected sides.
func (o *options) prepare(ctx context.Context, dir string) (sides []side, err error) {
	ours := peer.Program(func(setup string) *exec.Cmd { return spawn.Command(ctx, "worker", setup) })
	var dbos peer.Program
	switch {
	case o.language == "python":
		ours, dbos, err = peer.Python(ctx, dir, "shape")
	case o.language != "go":
		err = fmt.Errorf("--language %s: must be go or python", o.language)
	case strings.Contains(o.sides, "dbos"):
		dbos, err = peer.Go(ctx, dir, "--shapes")
	}
	if err != nil {
		return nil, err
	}
	textFile := filepath.Join(dir, "text")
	for name := range strings.SplitSeq(o.sides, ",") {
		s := side{name: name, worker: ours, textFile: textFile, newStorage: newPostgres}
		if err := o.configure(ctx, &s, dir, dbos); err != nil {
			return nil, err
		}
		sides = append(sides, s)
	}
	return sides, os.WriteFile(textFile, []byte(shape.NewText(textBytes)), 0o600)
}

// configure sets the fields in which a side differs from Pawl's worker on PostgreSQL.
func (o *options) configure(ctx context.Context, s *side, dir string, dbos peer.Program) (err error) {
	// The journal is deleted by whole cycles, so those must be short too.
	retention := fmt.Sprintf("cycle=8MiB&retain=%v&history=%v", o.keep/6, o.keep)
	switch s.name {
	case "pawl":
		s.parameters = "?" + retention
	case "encrypted":
		keyFile := filepath.Join(dir, "key")
		s.parameters = "?" + retention + "&encryption_key_file=" + url.QueryEscape(keyFile)
		err = os.WriteFile(keyFile, bytes.Repeat([]byte("5a"), 32), 0o600)
	case "embedded":
		s.scheme, s.parameters, s.newStorage = "local:", "?"+retention, newDirectory
	case "kafka":
		s.parameters, s.newStorage = "&"+retention, newKafka
	case "dbos":
		s.isPeer, s.worker = true, dbos
	default:
		return o.configureServed(ctx, s)
	}
	return err
}

// configureServed is configure for the systems whose worker starts a server of that system.
func (o *options) configureServed(ctx context.Context, s *side) (err error) {
	s.isPeer = true
	switch {
	case o.language != "go":
		err = fmt.Errorf("--side %s: has no worker in %s", s.name, o.language)
	case s.name == "temporal":
		s.worker, err = peer.Temporal(ctx)
	case s.name == "temporal-local":
		s.worker, err = peer.Temporal(ctx, "--local")
	case s.name == "restate":
		s.newStorage = newDirectory
		s.worker, err = peer.Restate(ctx)
	default:
		err = fmt.Errorf("--side %s: must be %s", s.name, sideNames)
	}
	return err
}
