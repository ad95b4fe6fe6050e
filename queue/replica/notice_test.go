package replica

import (
	"bytes"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/internal/replica/wire"
)

// FuzzNotice: a notice names no file but a service's, and is read again as it was written.
func FuzzNotice(f *testing.F) {
	mark := core.Mark{Epoch: core.Epoch{Number: 3, Host: 2}, Index: 7}
	for _, n := range []notice{
		{Kind: noticeMove, File: "pawl.hold.billing", Mark: mark, Basis: basis{"invoices", mark, "pawl.snapshot.billing"}},
		{Kind: noticePart, File: "pawl.snapshot.billing", IsLast: true, data: encodeSnapshot(mark, []byte("a\nb"))},
		{Kind: noticeFetch, File: "pawl.snapshot./../replica.promises"},
		{Kind: noticeSwitched, ID: 1, Problem: "no"},
	} {
		f.Add(n.encode())
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		n, err := decodeNotice(b)
		if err != nil {
			if !errors.Is(err, wire.ErrStatus) {
				t.Fatal(err)
			}
			return
		}
		for _, file := range []string{n.File, n.Basis.Snapshot} {
			if file != "" && (filepath.Base(file) != file || !strings.HasPrefix(file, "pawl.")) {
				t.Fatalf("the notice names the file %q", file)
			}
		}
		if again, err := decodeNotice(n.encode()); err != nil || !bytes.Equal(again.encode(), n.encode()) {
			t.Fatalf("%+v is read again as %+v, %v", n, again, err)
		}
		if isWholeSnapshot(n.data) && !bytes.Equal(encodeSnapshot(markInHead(n.data), n.data[snapshotHead:]), n.data) {
			t.Fatalf("the snapshot %q is written differently", n.data)
		}
	})
}

func TestEachNameOfAServiceHasItsOwnFile(t *testing.T) {
	long, seen := strings.Repeat("x", 63), map[string]bool{}
	for _, name := range []string{"a", "a.new", "new", long + "1", long + "2"} {
		file := fileOf(snapshotPrefix, name)
		if !sharedFile.MatchString(file) || strings.HasSuffix(file, newSuffix) || len(file) > 64 || seen[file] {
			t.Errorf("the service %s has the file %s", name, file)
		}
		seen[file] = true
	}
}
