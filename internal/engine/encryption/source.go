package encryption

import (
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"strings"
	"unicode"

	"github.com/pawl-go/pawl/internal/sys/human"
)

const (
	// Variable is the environment variable that has the keys, unless a file is named.
	Variable = "PAWL_ENCRYPTION_KEY"
	// FileParameter is the parameter of an engine's URL that names a file with the keys.
	FileParameter = "encryption_key_file"
)

// Load returns the keys in a file or, if file is empty, in [Variable]. It returns nil if neither is given. The file is read
// again whenever a key is needed. A variable that is set and empty is an error, since a missing secret must not turn encryption off.
func Load(file string) (*Keys, error) {
	text, isSet := os.LookupEnv(Variable)
	var keys *Keys
	switch {
	case file != "":
		keys = From(file, func() (string, error) { return human.ReadLines(file) })
	case isSet:
		keys = From(Variable, func() (string, error) { return text, nil })
	default:
		return nil, nil
	}
	if _, err := keys.present(); err != nil {
		return nil, err
	}
	return keys, nil
}

// From returns the keys in the text that read returns. Messages name the source.
func From(source string, read func() (string, error)) *Keys {
	return &Keys{source: source, read: read, known: map[dataID]*DataKey{}}
}

// Join returns the keys of a and then those of b, which may be nil.
func Join(a, b *Keys) *Keys {
	if b == nil {
		return a
	}
	return From(a.source+" with "+b.source, func() (string, error) {
		first, errA := a.read()
		second, errB := b.read()
		return first + "\n" + second, errors.Join(errA, errB)
	})
}

const keyAdvice = "a key is 32 random bytes in base64 or hex, as openssl rand -base64 32 prints them"

// present reads the user's keys. Line ends, spaces and commas separate them, and # begins a comment. No error quotes a key.
func (k *Keys) present() (list []*secret, err error) {
	text, err := k.read()
	if err != nil {
		return nil, keyError("read the encryption key: %v", err)
	}
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, "#")
		for word := range strings.FieldsFuncSeq(line, func(r rune) bool { return r == ',' || unicode.IsSpace(r) }) {
			key, ok := parseKey(word)
			if !ok {
				return nil, keyError("read the encryption key: entry %d of %s, with %d characters, is not a key: %s", len(list)+1, k.source, len(word), keyAdvice)
			}
			list = append(list, key)
		}
	}
	if list == nil {
		return nil, keyError("read the encryption key: %s is empty: %s", k.source, keyAdvice)
	}
	return list, nil
}

func parseKey(word string) (*secret, bool) {
	for _, decode := range []func(string) ([]byte, error){hex.DecodeString, base64.RawStdEncoding.DecodeString, base64.RawURLEncoding.DecodeString} {
		if b, err := decode(strings.TrimRight(word, "=")); err == nil && len(b) == len(secret{}) {
			return (*secret)(b), true
		}
	}
	return nil, false
}

// KeyError reports that the user's keys are missing or malformed, or do not fit the data. The data are not damaged.
type KeyError struct {
	text string
	kind error // may be nil
}

// ErrOtherKey is matched when UnwrapCopy needs a key that the user's keys lack.
var ErrOtherKey = errors.New("the data is encrypted with a different key")

func (e *KeyError) Unwrap() error { return e.kind }

func (e *KeyError) Error() string { return e.text }

func keyError(format string, args ...any) error { return &KeyError{text: fmt.Sprintf(format, args...)} }
