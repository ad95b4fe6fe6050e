package databasecmd

import (
	"fmt"
	"strings"
	"testing"
)

func TestURLsOfFrameworks(t *testing.T) {
	for text, want := range map[string]string{
		"postgres://ann:s%26t@db:6/shop":                                                   "map[] optional",
		"host=db port=6 user=ann password=s&t dbname=shop":                                 "map[] optional",
		"jdbc:postgresql://db:6/shop?user=ann&password=s%26t&currentSchema=a,b&ssl=true":   "map[search_path:a,b] verified",
		"jdbc:postgresql://db:6/shop?user=ann&password=s%26t&ssl=true&sslmode=require":     "map[] required",
		"r2dbc:pool:postgresql://ann:s%26t@db:6/shop?sslMode=require":                      "map[] required",
		"postgresql+asyncpg://ann:s%26t@db:6/shop?ssl=require":                             "map[] required",
		"postgis://ann:s%26t@db:6/shop?sslmode=no-verify&statement_timeout=5":              "map[statement_timeout:5] required",
		"postgresql://ann:s%26t@db:6/shop?schema=public&connection_limit=1&pgbouncer=true": "map[] optional",
		"postgresql://ann:s%26t@db:6/shop?schema=Shop":                                     `map[search_path:"Shop"] optional`,
	} {
		c, err := parseURL(text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		tls := "verified"
		if len(c.Fallbacks) > 0 {
			tls = "optional"
		} else if c.TLSConfig.InsecureSkipVerify {
			tls = "required"
		}
		if got := fmt.Sprintf("%s:%s@%s:%d/%s %v %s", c.User, c.Password, c.Host, c.Port, c.Database, c.RuntimeParams, tls); got != "ann:s&t@db:6/shop "+want {
			t.Errorf("%s is read as %s, want %s", text, got, want)
		}
	}
	for _, text := range []string{
		"jdbc:mysql://db/shop?password=secret", "jdbc:postgresql:shop?password=secret", "db:5432/shop?password=secret",
		"Host=db;Database=shop;Password=secret", "prisma+postgres://db/?api_key=secret", `"postgres://db/shop?password=secret"`,
	} {
		if _, err := parseURL(text); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: got %v", text, err)
		}
	}
}
