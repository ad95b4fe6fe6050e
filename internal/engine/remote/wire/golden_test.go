package wire_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

var golden = flag.String("golden", "", "write the golden messages of this release, such as v0.1.0")

// spoken is the protocol of one release.
type spoken struct {
	Version uint16
	Frames  map[string][]byte // by type of message, with every field set
	Meaning map[string]string // their values by path, and the numbers of kinds and ops by name
}

func emptyMessages() []any {
	return []any{&wire.Hello{}, &wire.Welcome{}, &wire.Refusal{}, &wire.Fenced{}, &wire.Call{}, &wire.Reply{}, &wire.Event{}, &wire.Listing{}}
}

// ignoredFields are sent only by older workers. Without NoEffect a call counts as an effect, which is safe. The others served only a report.
var ignoredFields = regexp.MustCompile(`\.(NoEffect|Progress\.(WroteNothing|LastingCall\.(Hi|Lo)))$`)

// TestGoldenMessages requires that the frames of each release mean the same to this build.
// New fields and ops do not change the result.
func TestGoldenMessages(t *testing.T) {
	if *golden != "" {
		writeGolden(t, filepath.Join("testdata", *golden+".json.gz"))
	}
	files, _ := filepath.Glob("testdata/*.json.gz")
	if len(files) == 0 {
		t.Fatal("there are no golden messages")
	}
	for _, file := range files {
		b, _ := os.ReadFile(file)
		z, err := gzip.NewReader(bytes.NewReader(b))
		must(t, err)
		var then spoken
		must(t, json.NewDecoder(z).Decode(&then))
		if then.Version < wire.Protocol.Oldest {
			t.Fatalf("%s has version %d, which this build rejects: see docs/compatibility.md", file, then.Version)
		}
		now := meaning(t, then.Frames)
		for name, was := range then.Meaning {
			if now[name] != was && !ignoredFields.MatchString(name) {
				t.Errorf("%s: %s was %q, and is %q", file, name, was, now[name])
			}
		}
	}
}

func writeGolden(t *testing.T, file string) {
	frames := map[string][]byte{}
	for _, m := range emptyMessages() {
		fill(reflect.ValueOf(m).Elem(), 4, new(int))
		b, err := wire.Encode(m)
		must(t, err)
		frames[fmt.Sprintf("%T", m)] = wire.Append(nil, wire.Frame{Kind: wire.KindCall, Seq: 2, Ack: 1, Body: b})
	}
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	must(t, json.NewEncoder(z).Encode(spoken{wire.Protocol.Version, frames, meaning(t, frames)}))
	must(t, errors.Join(z.Close(), os.WriteFile(file, b.Bytes(), 0o644)))
}

func meaning(t *testing.T, frames map[string][]byte) map[string]string {
	all := numbers(t)
	for _, m := range emptyMessages() {
		name := fmt.Sprintf("%T", m)
		f, err := wire.Read(bytes.NewReader(frames[name]), wire.BodyLimit)
		must(t, errors.Join(err, wire.Decode(f.Body, m)))
		all[name] = fmt.Sprint(f.Kind, f.Seq, f.Ack)
		flatten(all, name, reflect.ValueOf(m))
	}
	return all
}

// flatten adds the values in v that are not zero.
func flatten(to map[string]string, path string, v reflect.Value) {
	switch kind := v.Kind(); {
	case v.IsZero() || !v.CanInterface():
	case v.Type() == reflect.TypeFor[time.Time]():
		to[path] = v.Interface().(time.Time).UTC().String()
	case kind == reflect.Pointer:
		flatten(to, path, v.Elem())
	case kind == reflect.Struct:
		for f, field := range v.Fields() {
			flatten(to, path+"."+f.Name, field)
		}
	case kind == reflect.Slice:
		for i := range v.Len() {
			flatten(to, fmt.Sprint(path, ".", i), v.Index(i))
		}
	default:
		to[path] = fmt.Sprintf("%#v", v)
	}
}

// numbers reads the typed constants of the package from its source: one that is inserted into
// a list shifts the later ones.
func numbers(t *testing.T) map[string]string {
	fset := token.NewFileSet()
	var files []*ast.File
	for _, name := range []string{"frame.go", "message.go"} {
		f, err := parser.ParseFile(fset, name, nil, 0)
		must(t, err)
		files = append(files, f)
	}
	pkg, _ := (&types.Config{Error: func(error) {}}).Check("wire", fset, files, nil) // the constants need no imports
	all := map[string]string{}
	for _, name := range pkg.Scope().Names() {
		if c, ok := pkg.Scope().Lookup(name).(*types.Const); ok && strings.HasPrefix(c.Type().String(), "wire.") {
			all[name] = c.Val().String()
		}
	}
	return all
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
