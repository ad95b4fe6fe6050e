package queuecmd

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/service"
)

type Order struct{ Item string }

type shop struct{}

func (shop) Order(c *service.Context, o Order) error {
	if o.Item == "" {
		return errors.New("no item")
	}
	return c.Send(o)
}

func TestTailShowsTheMessagesOfAService(t *testing.T) {
	t.Parallel()
	dir, quiet := t.TempDir(), slog.New(slog.DiscardHandler)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	open := func(name string) *queue.Queue {
		q, err := queue.Open(filepath.Join(dir, name), queue.Config{Logger: quiet})
		must(err)
		t.Cleanup(func() { q.Close() })
		return q
	}
	in, out, letters := open("in"), open("out"), open("letters")
	publisher := service.NewPublisher(in, service.PublisherConfig{})
	for _, item := range []string{"Käse", "", strings.Repeat("ä", 100)} {
		_, err := publisher.Publish(Order{item})
		must(err)
	}
	handler, err := service.Handle(shop{})
	must(err)
	s, err := service.New(service.Config{
		Name: "shop", Inputs: []service.Input{{ID: 1, Queue: in}}, Output: service.Output{Queue: out}, DeadLetters: service.Output{Queue: letters}, Logger: quiet,
	}, handler)
	must(err)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- s.Run(ctx) }()
	tailer := out.NewTailer(0)
	defer tailer.Close()
	for range 4 {
		_, _, err := tailer.Next(t.Context())
		must(err)
	}
	stop()
	must(<-ended)
	_, err = publisher.Publish(service.Opaque{Type: "Esc\x1b", Payload: []byte("\x1b[2J\xff")})
	must(err)

	tail := func(name string, flags ...string) string {
		text, err := inQueue(t, "", append([]string{"tail", filepath.Join(dir, name)}, flags...)...)
		must(err)
		return text
	}
	for name, wants := range map[string][]string{
		"in":      {"\tOrder {\"Item\":\"Käse\"}\n", "ää...\n", `"Esc\x1b" "\x1b[2J\xff"`},
		"out":     {"\t(begin)\n", "\tOrder {\"Item\":\"Käse\"}\n", "no item"},
		"letters": {"no item", `) Order {"Item":""}`},
	} {
		for _, want := range wants {
			if text := tail(name); !strings.Contains(text, want) {
				t.Errorf("%s lacks %q:\n%s", name, want, text)
			}
		}
	}
	var first struct {
		Payload []byte
		Message struct {
			Type    string
			Payload Order
		}
	}
	line, _, _ := strings.Cut(tail("in", "-o", "json"), "\n")
	must(json.Unmarshal([]byte(line), &first))
	if _, err := service.Decode(first.Payload); err != nil || first.Message.Type != "Order" || first.Message.Payload.Item != "Käse" {
		t.Errorf("%v: %s", err, line)
	}
}
