package engine

import (
	"fmt"
	"strings"
	"testing"
)

func TestMistypedAddresses(t *testing.T) {
	const database = "write postgres://USER:PASSWORD@HOST"
	for name, want := range map[string]string{
		"127.0.0.1:7070": "pawl://127.0.0.1:7070", ":7070": "pawl://127.0.0.1:7070", "pawl:7070": "pawl://pawl:7070", "localhost": "pawl://localhost",
		"[::1]:7070": "pawl://[::1]:7070", "pawl:h1:7070,h2:7070": "pawl://h1:7070,h2:7070", "db:5432/shop?password=hunter2": "postgres://USER@db:5432/",
		"jdbc:postgresql://db/shop?password=hunter2": database, "host=db user=shop password=hunter2": database, "Server=db;Pwd=hunter2": database,
		"shop:hunter2@db/shop": database, "postgresql+psycopg://shop:hunter2@db": database,
		`"postgres://shop:hunter2@db"`: "without quotes", " pawl://db": "without quotes", "http//db": "malformed",
		"${DATABASE_URL}": "no shell", "~/data": "no shell",
	} {
		_, err := Open(t.Context(), name, Options{})
		if says := fmt.Sprint(err); !strings.Contains(says, want) || strings.Contains(says, "hunter2") {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, name := range []string{
		"data", "./host=db", "/srv/a:7070", `C:\data`, `C:\Users\a@b`, "backup-2026-01-01T10:30:00", "shop@2", "local:127.0.0.1:7070", "local:a=b", "pawl:data",
		"pawl:/srv/a@b", "pawl://h1:7070,h2:7070", "postgres://shop:x@db:5432/shop?a=b", "kafka://b:9092?redis=redis://r:6379", "unix:///run/pawl.sock", "https://pawl:7070",
	} {
		if err := Mistyped(name); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
