package main

import (
	"context"
	"net/url"
	"strings"
	"testing"
	"time"
)

const password = "hunter2"

// TestPasswordsAreNotPrinted gives URLs that fail in different places to each kind of command.
func TestPasswordsAreNotPrinted(t *testing.T) {
	t.Parallel()
	const redis, kafka = "redis://u:" + password + "@127.0.0.1:1", "kafka://127.0.0.1:1?redis="
	for _, u := range []string{
		kafka + redis,
		kafka + url.QueryEscape(redis) + "&keeper=maybe",
		kafka + "redis://u:a&" + password + "@127.0.0.1:1",
		kafka + "redis://u:1/" + password + "@127.0.0.1:1",
		kafka + "redis://u:1?" + password + "@127.0.0.1:1",
		kafka + "redis://127.0.0.1:1&password=" + password,
		"kafka://u:" + password + "@127.0.0.1:1",
		"kafka://u:" + password + "/x@127.0.0.1:1",
		"kafka://127.0.0.1:port?redis=" + redis,
		"kafak://127.0.0.1:1?redis=" + url.QueryEscape(redis),
		"kafka:127.0.0.1:1?redis=" + redis,
		"pawl://u:" + password + "@127.0.0.1:1",
		"pawl://127.0.0.1:1?token=" + password,
		"postgres://127.0.0.1:1/db?shards=2&password.1=" + password,
		"postgres://127.0.0.1:port/db?pwd=" + password,
		"local:data?redis=" + redis,
	} {
		for _, args := range []string{"ps", "doctor", "serve --listen 127.0.0.1:0", "run --app a -- true"} {
			ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond) // some wait for their servers
			var out strings.Builder
			verb, rest, _ := strings.Cut(args, " ")
			run(ctx, append([]string{verb, "--engine", u}, strings.Fields(rest)...), strings.NewReader(""), &out, &out)
			if cancel(); strings.Contains(out.String(), password) {
				t.Errorf("pawl %s --engine %s:\n%s", verb, u, &out)
			}
		}
	}
}
