package backup

import (
	"bytes"
	"errors"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

func yields(records [][]byte, last error) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		for _, r := range records {
			if !yield(r, nil) {
				return
			}
		}
		if last != nil {
			yield(nil, last)
		}
	}
}

func collect(t testing.TB, records iter.Seq2[[]byte, error]) (all [][]byte) {
	t.Helper()
	for r, err := range records {
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, bytes.Clone(r))
	}
	return all
}

// many makes n records of a kilobyte that cannot be compressed away.
func many(n int, seed byte) (records [][]byte) {
	x := uint32(seed) + 1
	for range n {
		r := make([]byte, 1000)
		for i := range r {
			x ^= x << 13
			x ^= x >> 17
			x ^= x << 5
			r[i] = byte(x)
		}
		records = append(records, r)
	}
	return records
}

func equal(a, b [][]byte) bool { return slices.EqualFunc(a, b, bytes.Equal) }

var day = time.Date(2026, 12, 17, 0, 0, 0, 0, time.UTC)

func TestCopyHasItsRecordsAndSharesWhatItCan(t *testing.T) {
	dir := t.TempDir()
	records := many(20_000, 1)
	first, err := Save(dir, "shop", day, nil, yields(records, nil), nil)
	if err != nil {
		t.Fatal(err)
	}
	if len(first.Parts) < 5 {
		t.Fatalf("%d parts", len(first.Parts))
	}
	changed := slices.Clone(records)
	changed = slices.Insert(changed, 10_000, many(3, 2)...) // whatever stands behind moves
	second, err := Save(dir, "shop", day.Add(time.Hour), nil, yields(changed, nil), nil)
	if err != nil {
		t.Fatal(err)
	}
	if second.Added > first.Added/2 || second.Added == 0 {
		t.Errorf("the first copy took %d bytes, the second, which has 3 records more, %d", first.Added, second.Added)
	}
	copies, err := List(dir)
	if err != nil || len(copies) != 2 || copies[0].Name != second.Name {
		t.Fatalf("%v, %v", copies, err)
	}
	if !equal(collect(t, copies[1].Load()), records) || !equal(collect(t, copies[0].Load()), changed) {
		t.Error("a copy has other records than were saved")
	}
	if err := Keep(dir, 1, day); err != nil { // its parts are young: they may be another copy's
		t.Fatal(err)
	}
	if err := Keep(dir, 1, time.Now().Add(25*time.Hour)); err != nil { //nolint:forbidigo // the parts are as old as the test
		t.Fatal(err)
	}
	if copies, err = List(dir); err != nil || len(copies) != 1 || !equal(collect(t, copies[0].Load()), changed) {
		t.Errorf("%v, %v", copies, err)
	}
	parts, err := os.ReadDir(filepath.Join(dir, "parts"))
	if err != nil || len(parts) != len(second.Parts) {
		t.Errorf("%d parts are left, the copy has %d (%v)", len(parts), len(second.Parts), err)
	}
}

func TestWhatWasNotFinishedIsNoCopy(t *testing.T) {
	dir := t.TempDir()
	broken := errors.New("broken")
	if _, err := Save(dir, "shop", day, nil, yields(many(2000, 1), broken), nil); !errors.Is(err, broken) {
		t.Errorf("save: %v", err)
	}
	if copies, err := List(dir); err != nil || len(copies) != 0 {
		t.Errorf("%v, %v", copies, err)
	}
}

func TestDamageIsFound(t *testing.T) {
	dir := t.TempDir()
	c, err := Save(dir, "shop", day, nil, yields(many(500, 1), nil), nil)
	if err != nil {
		t.Fatal(err)
	}
	path := c.partPath(c.Parts[0])
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for name, b := range map[string][]byte{"cut": whole[:len(whole)-1], "empty": nil, "changed": slices.Concat(whole[:9], []byte{^whole[9]}, whole[10:])} {
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
		for _, err = range c.Load() {
		}
		if err == nil || !strings.Contains(err.Error(), path+" is damaged") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestStreamKnowsItsEnd(t *testing.T) {
	var b bytes.Buffer
	s := NewSender(&b)
	records := many(100, 1)
	for _, r := range records {
		if err := s.Send(r); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.End(); err != nil {
		t.Fatal(err)
	}
	if !equal(collect(t, Receive(bytes.NewReader(b.Bytes()))), records) {
		t.Error("other records came than were sent")
	}
	rapid.Check(t, func(t *rapid.T) {
		cut := rapid.IntRange(0, b.Len()-1).Draw(t, "cut")
		var err error
		for _, err = range Receive(bytes.NewReader(b.Bytes()[:cut])) {
		}
		if !errors.Is(err, ErrCut) {
			t.Fatalf("cut at %d of %d: %v", cut, b.Len(), err)
		}
	})
}

// FuzzReceive: whatever comes, it ends with an error or an end.
func FuzzReceive(f *testing.F) {
	f.Add(appendRecord(appendRecord(nil, []byte("one")), nil))
	f.Add([]byte{0xff, 0xff, 0xff, 0xff, 0x7f})
	f.Fuzz(func(t *testing.T, b []byte) {
		n := 0
		for r, err := range Receive(bytes.NewReader(b)) {
			if n++; err == nil && len(r) == 0 || n > len(b)+1 {
				t.Fatalf("record %d: %q, %v", n, r, err)
			}
		}
	})
}

func TestDamagedPartIsNotReused(t *testing.T) {
	dir, records := t.TempDir(), many(500, 1)
	old, err := Save(dir, "shop", day, nil, yields(records, nil), nil)
	if err != nil {
		t.Fatal(err)
	}
	path := old.partPath(old.Parts[0])
	b, _ := os.ReadFile(path)
	b[len(b)/2] ^= 1
	os.WriteFile(path, b, 0o600)
	if err := Verify([]*Copy{old}, nil); err == nil || !strings.Contains(err.Error(), path+" is damaged") {
		t.Errorf("verify: %v", err)
	}
	c, err := Save(dir, "shop", day.Add(time.Hour), nil, yields(records, nil), nil)
	if err != nil || c.Repaired != 1 || !equal(collect(t, c.Load()), records) {
		t.Fatalf("%+v, %v", c, err)
	}
	if err := Verify([]*Copy{c, old}, nil); err != nil {
		t.Error(err)
	}
}

func TestTwoCopiesWithinOneSecond(t *testing.T) {
	dir, now := t.TempDir(), day.Add(300*time.Millisecond)
	for _, want := range []time.Time{day, day.Add(time.Second)} {
		c, err := Save(dir, "shop", FreeTime(dir, now), nil, yields(many(10, 1), nil), nil)
		if err != nil || !c.Time.Equal(want) {
			t.Fatalf("copy %+v, error %v; want the time %v", c, err, want)
		}
	}
}
