package dev

import (
	"context"
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

type askedSession struct {
	engine.Session
	members *engine.Members
	asked   []string
}

func (s *askedSession) Members() *engine.Members { return s.members }

func (s *askedSession) Ask(_ context.Context, q *engine.Question) ([]byte, error) {
	s.asked = append(s.asked, q.Worker+" "+q.Name+" "+string(q.Body))
	return nil, nil
}

func TestOnlyJavaIsDrained(t *testing.T) {
	member := func(name string) engine.Member { return engine.Member{Worker: engine.Worker{Name: name}} }
	var roster engine.Roster
	roster.Change([]engine.Member{member("java-1"), member("python-1")})
	s := &askedSession{members: roster.Members()}
	if !DrainJava(t.Context(), s, "drain") || !slices.Equal(s.asked, []string{"java-1 drain 3s"}) {
		t.Errorf("asked %q", s.asked)
	}
	if DrainJava(t.Context(), &askedSession{members: new(engine.Members)}, "drain") {
		t.Error("without Java, no signal would be sent")
	}
}
