package owner

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/secret"
)

func newHome(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
}

func mustMake(t *testing.T) Token {
	t.Helper()
	token, err := Make()
	if err != nil {
		t.Error(err)
	}
	return token
}

func TestServersThatStartTogetherShareTheToken(t *testing.T) {
	newHome(t)
	if Find() != "" {
		t.Fatal("a new user has a token")
	}
	var all sync.WaitGroup
	made := make([]Token, 16)
	for i := range made {
		all.Go(func() { made[i] = mustMake(t) })
	}
	all.Wait()
	for _, token := range made {
		if token == "" || token != Find() {
			t.Fatalf("the servers have %q, and clients find %q", made, Find())
		}
	}
}

func TestATokenThatOthersMayKnowIsNotUsed(t *testing.T) {
	for name, spoil := range map[string]func(path string){
		"empty": func(path string) { os.WriteFile(path, nil, 0o600) },
		"short": func(path string) { os.WriteFile(path, []byte("secret"), 0o600) },
		"readable": func(path string) {
			for _, p := range []string{path, path + "/../", path + "/../..", path + "/../../.."} {
				os.Chmod(filepath.Clean(p), 0o755)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			newHome(t)
			first := mustMake(t)
			path, _ := Path()
			if spoil(path); name == "readable" && (runtime.GOOS == "windows" || secret.Exposed(path) == nil) {
				t.Skip("the temporary directory is closed to others")
			}
			if token, err := Make(); err == nil || token == first || len(token) < 16 || Find() != "" {
				t.Errorf("Make returns %q, %v, and Find %q", token, err, Find())
			}
		})
	}
}

// echo is a server of the owner that returns the body of a request.
func echo(t *testing.T, token Token, secure bool) *httptest.Server {
	server := httptest.NewUnstartedServer(nil)
	server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer "+token.Ticket(server.Listener.Addr(), "nonce") {
			w.Header().Set(HeaderNonce, "nonce")
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		body, _ := io.ReadAll(r.Body)
		w.Write(body)
	})
	if server.EnableHTTP2 = secure; secure {
		server.StartTLS()
	} else {
		server.Start()
	}
	t.Cleanup(server.Close)
	return server
}

func post(t *testing.T, client *http.Client, address, bearer string) (status int, body string) {
	t.Helper()
	r, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, address, strings.NewReader("input"))
	if bearer != "" {
		r.Header.Set("Authorization", bearer)
	}
	answer, err := client.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	text, _ := io.ReadAll(answer.Body)
	return answer.StatusCode, string(text)
}

func TestTheOwnersClientIsAdmitted(t *testing.T) {
	newHome(t)
	for _, secure := range []bool{false, true} {
		server := echo(t, mustMake(t), secure)
		client := Client(server.Client().Transport)
		for range 2 {
			if status, body := post(t, client, server.URL, ""); status != http.StatusOK || body != "input" {
				t.Errorf("with TLS %v: %d %q", secure, status, body)
			}
		}
	}
}

func TestAnotherServerGetsNothingOfUse(t *testing.T) {
	newHome(t)
	token := mustMake(t)
	own, received := echo(t, token, false), make(chan string, 2)
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		received <- r.Header.Get("Authorization")
		w.Header().Set(HeaderNonce, "nonce") // anybody can ask the owner's server for it
		w.WriteHeader(http.StatusUnauthorized)
	}))
	defer other.Close()
	post(t, Client(nil), other.URL, "")
	for range 2 {
		bearer := <-received
		if status, _ := post(t, own.Client(), own.URL, bearer); status != http.StatusUnauthorized || strings.Contains(bearer, string(token)) {
			t.Errorf("the other server got %q, to which the owner's answers %d", bearer, status)
		}
	}
	if token.At(own.Listener.Addr()) == token.At(other.Listener.Addr()) {
		t.Error("the workers of two servers have the same secret")
	}
}
