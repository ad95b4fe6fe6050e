package engine

import "testing"

func TestRedact(t *testing.T) {
	for raw, want := range map[string]string{
		"local:/home/a@b/data":                                  "local:/home/a@b/data",
		"pawl://h:1?token_file=t":                               "pawl://h:1?token_file=t",
		"kafka://b:1?redis=redis://:p@/?&@r:2&x=y":              "kafka://b:1?redis=redis://xxxxx@r:2&x=xxxxx",
		"kafka://u:p@b?redis=redis%3A%2F%2F%3Ap%40r":            "kafka://xxxxx@b?redis=redis%3A%2F%2Fxxxxx%40r",
		"postgres://h/db?password=p&sslpassword=q&x=":           "postgres://h/db?password=xxxxx&sslpassword=xxxxx&x=",
		"postgres://h/db?shards=2&host.1=g&password.1=p":        "postgres://h/db?shards=2&host.1=g&password.1=xxxxx",
		"postgres://h/db?pass%77ord=p&pwd=a&b&sslmode=require":  "postgres://h/db?pass%77ord=xxxxx&pwd=xxxxx&xxxxx&sslmode=require",
		"kafka://b?redis.1=redis://r?auth=p&single=yes":         "kafka://b?redis.1=redis://r?auth=xxxxx&single=yes",
		"kafka://b?redis=redis%3A%2F%2Fr%3Faddr%3Ds%26auth%3Dp": "kafka://b?redis=redis%3A%2F%2Fr%3Faddr%3Ds%26auth%3Dxxxxx",
	} {
		if got := Redact(raw); got != want {
			t.Errorf("%s: got %s, want %s", raw, got, want)
		}
	}
}

func TestParseURLReadsListsOfHosts(t *testing.T) {
	for raw, want := range map[string]string{
		"kafka://b1:9092,b2:9092?redis=redis://r1:6379": "b1:9092,b2:9092",
		"pawl://[fd00::1]:7070,[fd00::2]:7070":          "[fd00::1]:7070,[fd00::2]:7070",
		"postgres://u:p@db1:5432,db2/x":                 "db1:5432,db2",
		"postgresql://u@%2Fvar%2Frun%2Fpostgresql/db":   "/var/run/postgresql",
	} {
		if u, err := ParseURL(raw); err != nil || u.Host != want || u.String() != raw {
			t.Errorf("%s: %v, %v", raw, u, err)
		}
	}
	if _, err := ParseURL("pawl://h1:x,h2:7070"); err == nil {
		t.Error("a port that is no number is accepted")
	}
}
