package auctionsrun

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/examples/auctions"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestMain(m *testing.M) {
	code := m.Run()
	rig.Clean()
	os.Exit(code)
}

const (
	seller      = "ann"
	livesOfEach = 5  // release
	bidsPerLife = 25 // that are accepted
	briefly     = 500 * time.Millisecond
)

// market is the clients' view. It knows only what the program has acknowledged.
type market struct {
	t    *testing.T
	ctx  context.Context
	site atomic.Value // the URL of the living process
	keys atomic.Int64

	repeated atomic.Int64 // requests
	accepted chan struct{}

	mu   sync.Mutex
	bids map[string][]auctions.Bid // the accepted ones, by auction
}

// request repeats a request until it has an answer. It returns the text of a refusal.
func (m *market) request(method, path string, in, out any) (refusal string) {
	body, _ := json.Marshal(in)
	for key := fmt.Sprint(m.keys.Add(1)); m.ctx.Err() == nil; <-time.After(10 * time.Millisecond) {
		r, _ := http.NewRequestWithContext(m.ctx, method, m.site.Load().(string)+path, bytes.NewReader(body))
		r.Header.Set("Idempotency-Key", key)
		response, err := http.DefaultClient.Do(r)
		if err != nil {
			m.repeated.Add(1)
			continue
		}
		answer, err := io.ReadAll(response.Body)
		switch response.Body.Close(); {
		case err != nil || response.StatusCode == http.StatusServiceUnavailable:
		case response.StatusCode == http.StatusConflict:
			return strings.TrimSpace(string(answer))
		default:
			if err := json.Unmarshal(answer, &out); err != nil {
				m.t.Errorf("%s gives %d: %s", path, response.StatusCode, answer)
			}
			return ""
		}
	}
	m.t.Errorf("%s gets no answer", path)
	return auctions.ErrNotOpen.Error()
}

func (m *market) open(id string, lasts time.Duration) {
	if refusal := m.request("POST", "/auctions/"+id, auctions.Listing{Seller: seller, Title: id, Ends: time.Now().Add(lasts)}, nil); refusal != "" { //nolint:forbidigo // the program has the real clock
		m.t.Errorf("open %s: %s", id, refusal)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.bids[id] = nil
}

// bid reports whether the auction is still open.
func (m *market) bid(id string, b auctions.Bid) bool {
	refusal := m.request("POST", "/auctions/"+id+"/bids", b, nil)
	if refusal == "" {
		m.mu.Lock()
		m.bids[id] = append(m.bids[id], b)
		m.mu.Unlock()
		select {
		case m.accepted <- struct{}{}:
		default:
		}
	}
	return refusal != auctions.ErrNotOpen.Error()
}

// feed returns the news of an auction up to its close, or the first so many.
func (m *market) feed(id string, most int) (all []auctions.News) {
	r, _ := http.NewRequestWithContext(m.ctx, "GET", m.site.Load().(string)+"/auctions/"+id+"/feed", nil)
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		m.t.Fatal(err)
	}
	defer response.Body.Close()
	for lines := bufio.NewScanner(response.Body); len(all) < most && (all == nil || !all[len(all)-1].Closed) && lines.Scan(); {
		var update struct{ Value *auctions.News }
		if data, ok := strings.CutPrefix(lines.Text(), "data:"); ok && json.Unmarshal([]byte(data), &update) == nil && update.Value != nil {
			all = append(all, *update.Value)
		}
	}
	return all
}

func TestMoneyIsConservedUnderKills(t *testing.T) {
	releases := []string{rig.Build(t, "./examples/auctions/cmd/release1"), rig.Build(t, "./examples/auctions/cmd/auctions")}
	ctx, cancel := context.WithTimeout(t.Context(), rig.Patience)
	defer cancel()
	m, engine := &market{t: t, ctx: ctx, accepted: make(chan struct{}), bids: map[string][]auctions.Bid{}}, "local:"+t.TempDir()+"?durability=process"
	start := func(release string) *rig.Process {
		p := rig.Start(t, "auctions", nil, release, "--engine", engine, "--listen", "127.0.0.1:0")
		m.site.Store(strings.TrimSpace(p.Line("listening on")))
		return p
	}
	program := start(releases[0])
	wallets := map[string]int{"bo": 10_000_001, "cy": 10_000_002, "di": 10_000_003, "poor": 107}
	bidders := slices.Sorted(maps.Keys(wallets))
	for user, cents := range wallets {
		m.request("POST", "/wallets/"+user+"/deposits", cents, nil)
	}
	lasting := []string{"soon", "late"}
	m.open("late", 48*time.Hour)
	m.open("soon", 24*time.Hour)

	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	var clients sync.WaitGroup
	var isOver atomic.Bool
	var price atomic.Int64 // of the lasting auctions, for which the clients compete
	for client := range 4 {
		r := rand.New(rand.NewPCG(seed, uint64(client)))
		clients.Go(func() {
			for n := 0; !isOver.Load() && ctx.Err() == nil; n++ {
				id := fmt.Sprint(client, "-", n)
				m.open(id, briefly)
				for cents := 7; cents < 100 && m.bid(id, auctions.Bid{Bidder: bidders[r.IntN(len(bidders))], Cents: cents}); cents += 7 {
					m.bid(lasting[r.IntN(2)], auctions.Bid{Bidder: bidders[r.IntN(len(bidders))], Cents: int(price.Add(3))})
				}
			}
		})
	}
	for life := 1; life <= 2*livesOfEach; life++ {
		for range bidsPerLife {
			select {
			case <-m.accepted:
			case <-ctx.Done():
			}
		}
		program.Kill()
		program = start(releases[min(life/livesOfEach, 1)])
	}
	isOver.Store(true)
	clients.Wait()
	m.judge(wallets, lasting)
}

// judge computes the feeds, the wallets and the seller's list from the deposits and the acknowledged bids.
func (m *market) judge(wallets map[string]int, lasting []string) {
	sold, highest := 0, map[string]auctions.Bid{}
	for id, bids := range m.bids {
		var want []auctions.News
		for _, b := range slices.SortedFunc(slices.Values(bids), func(x, y auctions.Bid) int { return x.Cents - y.Cents }) {
			want, highest[id] = append(want, auctions.News{Bid: b}), b
		}
		most := len(want)
		if wallets[highest[id].Bidder] -= highest[id].Cents; !slices.Contains(lasting, id) {
			want, most = append(want, auctions.News{Bid: highest[id], Closed: true}), 1<<20
			wallets[seller] += highest[id].Cents
			sold += min(1, len(bids))
		}
		if got := m.feed(id, most); !slices.Equal(got, want) { // it waits for the timer
			m.t.Errorf("the feed of %s is %v, want %v", id, got, want)
		}
	}
	delete(wallets, "") // the winner of an auction without a bid
	for user, want := range wallets {
		var got int
		if m.request("GET", "/wallets/"+user, nil, &got); got != want || got < 0 {
			m.t.Errorf("%s has %d cents, want %d", user, got, want)
		}
	}
	var list []auctions.Summary
	m.request("GET", "/sellers/"+seller+"/auctions", nil, &list)
	if !slices.EqualFunc(list, lasting, func(s auctions.Summary, id string) bool {
		return s.ID == id && s.Title == id && s.Highest == highest[id]
	}) {
		m.t.Errorf("the open auctions are %+v, want %v", list, lasting)
	}
	if m.t.Logf("%d auctions are sold, and %d requests were repeated", sold, m.repeated.Load()); sold == 0 || m.repeated.Load() == 0 {
		m.t.Error("the kills have met no work")
	}
}
