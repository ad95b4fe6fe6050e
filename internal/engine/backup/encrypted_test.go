package backup

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/engine/encryption"
)

// keys returns those of a new command. Each consists of one of the digits.
func keys(digits string) *encryption.Keys {
	return encryption.From("the test", func() (text string, _ error) {
		for _, digit := range digits {
			text += strings.Repeat(string(digit), 64) + "\n"
		}
		return text, nil
	})
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestEncryptedCopiesSharePartsUntilARotation(t *testing.T) {
	dir, records := t.TempDir(), many(3000, 1)
	save := func(n int, k *encryption.Keys) (*Copy, error) {
		return Save(dir, "shop", day.Add(time.Duration(n)*time.Hour), k, yields(records, nil), nil)
	}
	plain, first, second, rotated := must(save(0, nil)), must(save(1, keys("1"))), must(save(2, keys("1"))), must(save(3, keys("21")))
	if first.Added < plain.Added || second.Added != 0 || rotated.Added != first.Added || first.Parts[0] == plain.Parts[0] {
		t.Errorf("the copies have added %d, %d, %d and %d bytes", plain.Added, first.Added, second.Added, rotated.Added)
	}
	if _, err := save(4, nil); !errors.Is(err, ErrNeedsKey) {
		t.Errorf("a plain copy behind encrypted ones: %v", err)
	}
	must(0, Keep(dir, 3, day.AddDate(1000, 0, 0)))
	for _, c := range must(List(dir)) {
		if !errors.Is(c.Unlock(nil), ErrNeedsKey) || (c.Unlock(keys("1")) == nil) == (c.Name == rotated.Name) {
			t.Errorf("copy %s opens without its key, or not with it", c.Name)
		}
		if err := c.Unlock(keys("21")); err != nil || !equal(collect(t, c.Load()), records) {
			t.Errorf("copy %s has other records: %v", c.Name, err)
		}
		if bytes.Contains(must(os.ReadFile(c.partPath(c.Parts[0]))), records[0]) {
			t.Errorf("copy %s shows a record", c.Name)
		}
	}
}

func TestAnAlteredEncryptedCopyIsRefused(t *testing.T) {
	dir := t.TempDir()
	c := must(Save(dir, "shop", day, keys("1"), yields(many(5000, 1), nil), nil))
	list, part := must(os.ReadFile(c.path())), must(os.ReadFile(c.partPath(c.Parts[0])))
	for _, altered := range []struct {
		path            string
		content, intact []byte
	}{
		{c.path(), bytes.Replace(list, []byte(c.Parts[0].SHA256), []byte(c.Parts[1].SHA256), 1), list},
		{c.path(), bytes.Replace(list, []byte("shop"), []byte("bank"), 1), list},
		{c.partPath(c.Parts[0]), must(os.ReadFile(c.partPath(c.Parts[1]))), part},
		{c.partPath(c.Parts[0]), part[:len(part)-1], part},
	} {
		must(0, os.WriteFile(altered.path, altered.content, 0o600))
		if err := Verify(must(List(dir)), keys("1")); err == nil || !strings.Contains(err.Error(), altered.path+" is damaged") {
			t.Errorf("%s: %v", altered.path, err)
		}
		must(0, os.WriteFile(altered.path, altered.intact, 0o600))
	}
	if err := Verify(must(List(dir)), keys("1")); err != nil {
		t.Error(err)
	}
}
