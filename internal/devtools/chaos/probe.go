package chaos

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// Probe is a question to the application: a URL, written as a text, or a command, written as
// a list. It succeeds with a status of 2xx, or with exit code 0.
type Probe struct {
	URL string
	Run []string
}

// IsZero reports whether the plan has no such probe.
func (p Probe) IsZero() bool { return p.URL == "" && len(p.Run) == 0 }

// UnmarshalYAML implements yaml.Unmarshaler.
func (p *Probe) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind == yaml.SequenceNode {
		return n.Decode(&p.Run)
	}
	return n.Decode(&p.URL)
}

// MarshalYAML implements yaml.Marshaler.
func (p Probe) MarshalYAML() (any, error) {
	if p.URL != "" {
		return p.URL, nil
	}
	return p.Run, nil
}

func checkURL(u string) error {
	if u == "" || strings.HasPrefix(u, "http://") || strings.HasPrefix(u, "https://") {
		return nil
	}
	return fmt.Errorf("%q is no URL: write http://..., or a command as a list: [COMMAND, ARGUMENT, ...]", u)
}

// ask returns the body of the response, or the standard output of the command.
func (p Probe) ask(ctx context.Context) ([]byte, error) {
	if p.URL != "" {
		return request(ctx, http.MethodGet, p.URL, nil)
	}
	var errs bytes.Buffer
	cmd := exec.CommandContext(ctx, p.Run[0], p.Run[1:]...)
	cmd.Stderr, cmd.WaitDelay = &errs, time.Second
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w: %.2000s", p.Run[0], err, strings.TrimSpace(string(out)+errs.String()))
	}
	return out, nil
}

// await asks until the probe succeeds, or ctx ends.
func (p Probe) await(ctx context.Context) error {
	var last error
	for {
		_, err := p.ask(ctx)
		if err == nil {
			return nil
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		if err := backoff.Sleep(ctx, 20*time.Millisecond); err != nil {
			return fmt.Errorf("the application does not work: %w (works: %w)", err, last)
		}
	}
}

// findings asks for the invariants. An answer that has none in JSON is one invariant, which holds.
func (p Probe) findings(ctx context.Context, name string) (f Findings, err error) {
	own := Invariant{Name: "The probe " + name + " succeeds", Got: 1, Want: 1}
	out, err := p.ask(ctx)
	switch {
	case ctx.Err() != nil:
		return f, fmt.Errorf("%s: %w", name, context.Cause(ctx))
	case err != nil:
		own.Got, own.Broken = 0, err.Error()
	case bytes.HasPrefix(bytes.TrimSpace(out), []byte("{")):
		if err := json.Unmarshal(out, &f); err != nil {
			return f, fmt.Errorf("decode the answer of %s: %w", name, err)
		}
	}
	if len(f.Invariants) == 0 {
		f.Invariants = []Invariant{own}
	}
	return f, nil
}

func request(ctx context.Context, method, url string, body []byte) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	if body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	out, err := io.ReadAll(io.LimitReader(res.Body, 1<<20))
	if res.StatusCode/100 != 2 {
		return nil, fmt.Errorf("%s: %s: %.2000s", url, res.Status, bytes.TrimSpace(out))
	}
	return out, err
}
