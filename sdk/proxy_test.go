//go:build packages

package sdk

import (
	"bufio"
	"context"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

type Chat struct{ messages pawl.Log[string] }

func (c *Chat) Say(ctx context.Context, text string) (int64, error) {
	return c.messages.Append(ctx, text), nil
}

// followsBehindNginx checks that a program has the handler of a row of the guide, and that a client who asks for new
// entries through nginx gets one that was appended while it was away.
func followsBehindNginx(t *testing.T, base, say, row, program string) {
	guide, _ := os.ReadFile("../docs/guides/live.md")
	code, _ := os.ReadFile(program)
	handler := regexp.MustCompile(`(?m)^\| ` + row + ` \| (.*) \|$`).FindSubmatch(guide)[1]
	for _, line := range regexp.MustCompile("`(.*?)`").FindAllSubmatch(handler, -1) {
		if !strings.Contains(string(code), string(line[1])) {
			t.Errorf("%s lacks %s", program, line[1])
		}
	}
	proxy := rig.Nginx(t, base)
	first := func(method, path, body, header, value, field string) string {
		r, _ := http.NewRequestWithContext(t.Context(), method, proxy+path, strings.NewReader(body))
		r.Header.Set(header, value)
		resp, err := (&http.Client{Timeout: 30 * time.Second}).Do(r) // it accepts gzip
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		for lines := bufio.NewScanner(resp.Body); lines.Scan(); {
			if text, ok := strings.CutPrefix(lines.Text(), field); ok {
				return text
			}
		}
		return ""
	}
	cursor := first("GET", "/events?after=-0", "", "Accept", "text/event-stream", "id: ")
	first("POST", "/pawl/v1/actors/Chat/ann/call/"+say, `"missed"`, "Cookie", "user=alice", "")
	if got := first("GET", "/events?after=-0", "", "Last-Event-ID", cursor, "data: "); !strings.Contains(got, `"missed"`) {
		t.Errorf("the cursor %q leads to %q", cursor, got)
	}
}
