package main

import (
	"bytes"
	"crypto/rand"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/rogpeppe/go-internal/testscript"
)

// random puts a random text into a variable. Compression leaves such a text as it is, except in Zstandard.
func random(ts *testscript.TestScript, _ bool, args []string) { ts.Setenv(args[0], rand.Text()) }

// files waits until a file below a directory has a text, or with ! until none has: files data/history TEXT.
func files(ts *testscript.TestScript, negated bool, args []string) {
	unpacker, _ := zstd.NewReader(nil)
	defer unpacker.Close()
	var found []string
	for range 600 {
		found = nil
		err := filepath.WalkDir(ts.MkAbs(args[0]), func(path string, d fs.DirEntry, err error) error {
			if err != nil || !d.Type().IsRegular() {
				return err
			}
			b, err := os.ReadFile(path)
			if plain, _ := unpacker.DecodeAll(b, nil); bytes.Contains(append(b, plain...), []byte(args[1])) {
				found = append(found, path)
			}
			return err
		})
		if err == nil && (found == nil) == negated { // else a file was deleted meanwhile
			return
		}
		time.Sleep(100 * time.Millisecond) //nolint:forbidigo // another process
	}
	ts.Fatalf("the files with the text are %q", found)
}
