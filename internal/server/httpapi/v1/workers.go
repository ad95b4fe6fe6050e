package v1

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/release"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/topics"
)

// workers serves GET /v1/components: the members and the engine's counts.
func (h *Handler) workers(w http.ResponseWriter, r *http.Request) error {
	s := h.rt.Session()
	st, err := s.Operator().Stats(r.Context())
	if err != nil {
		return err
	}
	out := Workers{App: h.cfg.App, Version: release.Version(), Owner: dispatch.KeyOwner(s), Items: []Worker{}, Engine: Stats{
		Durability: st.Durability, Epoch: st.Epoch, Last: uint64(st.Last), Committed: uint64(st.Committed),
		InFlow: st.InFlow, Scheduled: st.Scheduled, Parked: st.Parked,
		Reminders: st.Reminders, Questions: st.Questions, Paused: len(st.Paused), JournalBytes: st.JournalBytes, Records: st.Records, Encrypted: st.Encrypted,
	}}
	for _, f := range st.Findings {
		out.Engine.Findings = append(out.Engine.Findings, EngineFinding{Check: f.Check, Says: f.Says})
	}
	if out.Shards, err = describeShards(r.Context(), s); err != nil {
		return err
	}
	if shard, warning := dominantGroup(r.Context(), s, out.Shards); warning != "" {
		out.Shards[shard].Warning = warning
		out.Engine.Findings = append(out.Engine.Findings, EngineFinding{Check: "groups", Says: fmt.Sprintf("shard %d: %s", shard, warning)})
	}
	var releases map[string]string
	if st.Durability == "replicated" {
		out.Leaders, releases = leaders(r.Context(), s)
	}
	for _, m := range s.Members().All() {
		c := Worker{Name: m.Name, Version: m.Version, Release: releases[m.Name], Session: m.Session, Joined: m.Joined, Live: st.Live[m.Session], Types: []string{}}
		c.Relayed = slices.Contains(st.Relayed, m.Session)
		for _, t := range m.Types {
			if !topics.IsReserved(t.Name) {
				c.Types = append(c.Types, t.Name)
			}
		}
		out.Items = append(out.Items, c)
	}
	return respond(w, http.StatusOK, out)
}

// types serves GET /v1/types: all that are hosted, stored or waited for; with
// ?all=true those of our own too.
func (h *Handler) types(w http.ResponseWriter, r *http.Request) error {
	s := h.rt.Session()
	names, err := s.Operator().Types(r.Context())
	if err != nil {
		return err
	}
	found := map[string]*Type{}
	at := func(name string) *Type {
		if found[name] == nil {
			found[name] = &Type{Name: name, Hosts: []string{}}
		}
		return found[name]
	}
	for _, name := range names {
		at(name)
	}
	for _, m := range s.Members().All() {
		for _, t := range m.Types {
			into := at(t.Name)
			into.Hosts = append(into.Hosts, m.Name)
			if m.Version != "" && !slices.Contains(into.Versions, m.Version) {
				into.Versions = append(into.Versions, m.Version)
			}
			into.Methods = merge(into.Methods, t.Methods)
		}
	}
	out := Page[Type]{Items: []Type{}}
	for _, name := range slices.Sorted(maps.Keys(found)) {
		if topics.IsReserved(name) && r.URL.Query().Get("all") == "" {
			continue
		}
		t := found[name]
		for i := range t.Methods {
			if m := &t.Methods[i]; h.cfg.Schema != nil {
				m.Input, m.Output = h.cfg.Schema(name, m.Name)
			}
		}
		out.Items = append(out.Items, *t)
	}
	return respond(w, http.StatusOK, out)
}

// merge adds the methods that are not there yet; workers may differ during
// a deploy.
func merge(into []Method, more []engine.Method) []Method {
	for _, m := range more {
		if !m.Internal() && !slices.ContainsFunc(into, func(have Method) bool { return have.Name == m.Name }) {
			into = append(into, Method{Name: m.Name, ReadOnly: m.ReadOnly})
		}
	}
	slices.SortFunc(into, func(a, b Method) int {
		if a.Name < b.Name {
			return -1
		}
		return 1
	})
	return into
}

// live serves GET /v1/health/live: the process answers.
func (h *Handler) live(w http.ResponseWriter, _ *http.Request) error {
	w.Header().Set(HeaderCommandVersion, CommandVersion)
	return respond(w, http.StatusOK, map[string]string{"status": "live"})
}

// readyWait bounds the answer to whether the engine records.
const readyWait = 900 * time.Millisecond

// ready serves GET /v1/health/ready: it is a member and its engine records, at least in one shard.
// A probe needs no token, and then learns no reason, which may name files and addresses.
func (h *Handler) ready(w http.ResponseWriter, r *http.Request) error {
	err := h.checkReady(w, r)
	switch {
	case err == nil:
		return respond(w, http.StatusOK, map[string]string{"status": "ready"})
	case visitorOf(r).Role == "":
		return errors.Join(problem(problemOf(err).Code, "this process is not ready: its log says why"), err) // only the first is sent
	}
	return err
}

func (h *Handler) checkReady(w http.ResponseWriter, r *http.Request) error {
	s := h.rt.Session()
	select {
	case <-s.Fenced():
		return problem(engine.ErrFenced, "this worker was declared failed; start the process again")
	default:
	}
	late := &engine.Error{Code: engine.ErrUnavailable, Err: fmt.Errorf("the engine has not confirmed a write for %v: its disk, its file system or the connection to it hangs", readyWait)}
	ctx, cancel := context.WithTimeoutCause(namingGaps(r.Context(), w), readyWait, late)
	defer cancel()
	return s.Operator().Ready(ctx)
}
