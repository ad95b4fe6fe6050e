package repairs

import (
	"fmt"
	"maps"
	"strings"
	"sync"
)

// request is the input of an action.
type request struct {
	What    string // the name of the effect
	Server  string // that the request creates, changes or needs
	Trouble trouble
	Text    string
}

// partner is the world outside. It answers each key once.
type partner struct {
	words *phrasing

	mu       sync.Mutex
	answers  map[string]error  // by key
	inputs   map[string]string // by key
	keys     map[string]int    // counts those of each effect
	standing map[string]string // the effects by their keys
	servers  map[string]bool   // the living servers, and whether each has its firewall

	isRefused   map[string]bool // the effects whose last answer was a refusal
	met, mended map[string]bool // the troubles and the bugs

	repeats, undos map[string]int  // that plans have announced
	corrected      map[string]bool // the mails that an operator sends again in new words
	hasFailed      bool            // some code has returned an error since the last repair, which sends undos
	log, harm      []string
}

func newPartner(words *phrasing) *partner {
	return &partner{
		words: words, corrected: map[string]bool{}, isRefused: map[string]bool{},
		answers: map[string]error{}, inputs: map[string]string{}, keys: map[string]int{}, standing: map[string]string{}, servers: map[string]bool{},
		met: map[string]bool{}, mended: map[string]bool{}, repeats: map[string]int{}, undos: map[string]int{},
	}
}

func (p *partner) with(change func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change()
}

func (p *partner) wrong(format string, args ...any) {
	p.harm = append(p.harm, fmt.Sprintf(format, args...))
	p.log = append(p.log, "WRONG: "+p.harm[len(p.harm)-1])
}

// mend removes the causes of the troubles so far, and returns all that is mended.
func (p *partner) mend() (mended map[string]bool) {
	p.with(func() {
		maps.Copy(p.mended, p.met)
		mended = maps.Clone(p.mended)
	})
	return mended
}

// expectRefusedAgain allows a new key for each refused step. The plan for a held method is in sentences, and names no such step.
func (p *partner) expectRefusedAgain() {
	p.with(func() {
		for what, isRefused := range p.isRefused {
			if isRefused && kindOf(what) != string(transfer) {
				p.repeats[what]++
			}
		}
	})
}

func (p *partner) receive(key string, r request) (err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	defer func() { p.log = append(p.log, fmt.Sprintf("%s with the key %s: %v", r.What, key, err)) }()
	if p.met[r.What] = true; p.mended[r.What] {
		r.Trouble = ""
	}
	p.checkKey(key, r)
	answer, isKnown := p.answers[key]
	switch {
	case r.Trouble == down:
		return p.words.unavailable
	case isKnown:
	case strings.HasPrefix(r.What, string(transfer)):
		answer = p.words.rejected
	case r.Trouble == declined:
		answer = p.words.declined
	default:
		p.carryOut(key, r)
	}
	p.isRefused[r.What] = answer != nil
	if p.answers[key] = answer; r.Trouble == lost {
		return p.words.unavailable
	}
	return answer
}

func (p *partner) checkKey(key string, r request) {
	if input, isKnown := p.inputs[key]; isKnown {
		if input != r.What+r.Text {
			p.wrong("one key has the inputs %s and %s", input, r.What+r.Text)
		}
		return
	}
	p.inputs[key] = r.What + r.Text
	if p.keys[r.What]++; p.keys[r.What] == 1 {
		return
	}
	if p.repeats[r.What] == 0 && p.repeats[kindOf(r.What)] == 0 {
		p.wrong("%s has a new key, which no plan has said", r.What)
	}
	delete(p.repeats, r.What)
}

func kindOf(name string) string { return strings.TrimRight(name, "0123456789") }

func (p *partner) carryOut(key string, r request) {
	hasFirewall, lives := p.servers[r.Server]
	switch kind := kindOf(r.What); {
	case kind == "create":
		p.servers[r.Server] = hasFirewall
	case kind == "delete":
		delete(p.servers, r.Server)
	case kind == "firewall" && lives:
		p.servers[r.Server] = true
	case r.Server != "" && !lives:
		p.wrong("%s has no server", r.What)
	case r.Server != "" && !hasFirewall:
		p.wrong("%s has a server without a firewall", r.What)
	}
	if p.corrected[r.What] && r.Text != "" {
		delete(p.corrected, r.What)
		maps.DeleteFunc(p.standing, func(_, what string) bool { return what == r.What })
	}
	if !mayRepeat(r.What) {
		if p.standing[key] = r.What; p.count(r.What) > 1 {
			p.wrong("%s stands twice", r.What)
		}
	}
}

func (p *partner) count(what string) (n int) {
	for _, x := range p.standing {
		if x == what {
			n++
		}
	}
	return n
}

func (p *partner) refund(key string, r request) {
	p.with(func() {
		if p.log = append(p.log, "a refund of "+r.What); p.standing[key] != "" && !p.hasFailed && p.undos[r.What] == 0 {
			p.wrong("%s is undone, which no plan has said", r.What)
		}
		delete(p.standing, key)
	})
}
