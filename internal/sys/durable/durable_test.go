package durable_test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/durable"
)

var errDisk = errors.New("the disk has failed")

// recorder is a directory and its one file. It notes each step, and fails one of them.
type recorder struct {
	steps   []string
	failing string
}

func (r *recorder) step(name string) error {
	if r.steps = append(r.steps, name); name == r.failing {
		return errDisk
	}
	return nil
}

func (r *recorder) Create(string) (durable.File, error) { return recordedFile{r}, r.step("create") }
func (r *recorder) Rename(_, _ string) error            { return r.step("rename") }
func (r *recorder) Remove(name string) error            { return r.step("remove:" + name) }
func (r *recorder) Sync() error                         { return r.step("flush-directory") }

type recordedFile struct{ r *recorder }

func (f recordedFile) Write(b []byte) (int, error) { return len(b), f.r.step("write") }
func (f recordedFile) Sync() error                 { return f.r.step("flush") }
func (f recordedFile) Close() error                { return f.r.step("close") }

func TestOnlyAClosedAndFlushedFileIsRenamed(t *testing.T) {
	for failing, want := range map[string]string{
		"":                "create write flush close rename flush-directory",
		"create":          "create",
		"write":           "create write close remove:a.new",
		"flush":           "create write flush close remove:a.new",
		"close":           "create write flush close remove:a.new",
		"rename":          "create write flush close rename remove:a.new",
		"flush-directory": "create write flush close rename flush-directory",
	} {
		r := &recorder{failing: failing}
		err := durable.Replace(r, "a.new", "a", durable.Bytes([]byte("new")))
		if errors.Is(err, errDisk) != (failing != "") || !slices.Equal(r.steps, strings.Fields(want)) {
			t.Errorf("with a failure of %q: steps %v and error %v, want the steps %s", failing, r.steps, err, want)
		}
	}
}

func TestReplaceOnThisSystem(t *testing.T) {
	path := t.TempDir()
	dir := durable.OS(path, 0o600)
	expect := func(want string) {
		t.Helper()
		got, err := os.ReadFile(filepath.Join(path, "a"))
		if entries, _ := os.ReadDir(path); err != nil || string(got) != want || len(entries) != 1 {
			t.Fatalf("content %q, error %v, files %v; want only the file a with %q", got, err, entries, want)
		}
	}
	for _, text := range []string{"first", "second"} {
		if err := os.WriteFile(filepath.Join(path, "a.new"), []byte("left behind by a crash"), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := durable.Replace(dir, "a.new", "a", durable.Bytes([]byte(text))); err != nil {
			t.Fatal(err)
		}
		expect(text)
	}
	if err := durable.Replace(dir, "a.new", "a", func(io.Writer) error { return errDisk }); !errors.Is(err, errDisk) {
		t.Fatalf("error %v, want that of the content", err)
	}
	expect("second")
}
