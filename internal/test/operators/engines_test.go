package operators

import (
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/messages"
	"github.com/pawl-go/pawl/queue"
)

// wrongURLs are rejected before anything is opened or dialed.
var wrongURLs = map[string]string{
	"The URL of the engine is a host and a port":                "localhost:7070",
	"The URL of the engine is a connection string of libpq":     "host=db user=shop dbname=shop",
	"The URL of the engine is a variable that was not expanded": "$PAWL_ENGINE",
	"The program does not import the package of its engine":     "kafka://localhost:9092",
	"The URL of a directory has two slashes":                    "local://data",
	"The URL of a directory has a misspelled parameter":         "local:./data?durabilty=disk",
	"The URL of a directory has an unknown durability":          "local:./data?durability=safe",
	"The URL of a directory asks for shards":                    "local:./data?shards=4",
	"The URL of a directory names an encryption key":            "local:./data?encryption_key_file=key",
	"The URL of a directory has a size without a number":        "local:./data?cache=large",
	"The URL of a server has a path":                            "pawl://localhost:7070/shop",
	"The URL of a server names a token file that is missing":    "pawl://localhost:7070?token_file=token",
}

// troubles prepare a data directory of the application shop, and return the name of the application that opens it next.
var troubles = map[string]func(t *testing.T, dir string) string{
	"A program opens the data directory of a different application": func(*testing.T, string) string { return "billing" },
	"A second process opens a data directory": func(t *testing.T, dir string) string {
		q, err := queue.Open(filepath.Join(dir, "journal"), queue.Config{})
		must(t, err)
		t.Cleanup(func() { must(t, q.Close()) })
		return "shop"
	},
	"The header of a journal file is damaged": func(t *testing.T, dir string) string {
		files, err := filepath.Glob(filepath.Join(dir, "journal", "*.cycle"))
		must(t, err)
		f, err := os.OpenFile(files[0], os.O_WRONLY, 0)
		must(t, err)
		_, err = f.WriteAt([]byte("damage"), 16)
		must(t, err)
		must(t, f.Close())
		return "shop"
	},
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openAndClose(t *testing.T, url, application string) error {
	t.Helper()
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: application, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	return app.Close()
}

// textOf returns "" for nil, which the golden file rejects.
func textOf(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

var lockHolder = regexp.MustCompile(`process \d+ on .* since \S+\d(Z|\b)`)

func TestMessagesOfEngines(t *testing.T) {
	golden := messages.Open(t, "engines")
	for situation, c := range rejections {
		t.Run(situation, func(t *testing.T) {
			golden.Message(situation, inShop(t, c.code, func(s *shop) string { return textOf(c.command(s)) }))
		})
	}
	for situation, url := range wrongURLs {
		t.Run(situation, func(t *testing.T) {
			t.Chdir(t.TempDir())
			golden.Message(situation, textOf(openAndClose(t, url, "shop")))
		})
	}
	for situation, prepare := range troubles {
		t.Run(situation, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "data")
			must(t, openAndClose(t, "local:"+dir, "shop"))
			text := strings.ReplaceAll(textOf(openAndClose(t, "local:"+dir, prepare(t, dir))), dir, "/srv/shop/data")
			golden.Message(situation, lockHolder.ReplaceAllString(text, "process 4711 on web-1 (./shop) since 2026-03-01T12:00:00Z"))
		})
	}
}
