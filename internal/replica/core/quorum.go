package core

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// The promises of q hosts reach every committed entry only if that entry was committed with the same hosts and the same
// q. After a change of the strategy or of the replica set, a host therefore keeps the earlier quorum until it holds the
// beginning of an epoch of the new one, and a candidate needs the promises that both ask for.

// Quorums lists the quorums under which entries may have been committed that a host lacks, such as "2/1,2,3 1/1,2,3":
// the number of promises that a take-over needs, and the hosts that can give them. It is a string so that Hard stays
// comparable. It is empty at a host that has promised nothing, or that an earlier release has written.
type Quorums string

// quorum is one element of Quorums.
type quorum struct {
	promises int
	hosts    []HostID
}

// quorum returns the quorum of the configuration.
func (c *Config) quorum() Quorums {
	ids := make([]string, len(c.Hosts))
	for k, id := range c.Hosts {
		ids[k] = strconv.Itoa(int(id))
	}
	return Quorums(fmt.Sprintf("%d/%s", c.promising(), strings.Join(ids, ",")))
}

// with returns the list with one more quorum, unless the list has it.
func (qs Quorums) with(one Quorums) Quorums {
	all := strings.Fields(string(qs))
	if slices.Contains(all, string(one)) {
		return qs
	}
	return Quorums(strings.Join(append(all, string(one)), " "))
}

// except returns the elements of the list other than one. Malformed numbers are read as 0.
func (qs Quorums) except(one Quorums) (others []quorum) {
	for text := range strings.FieldsSeq(string(qs)) {
		if text == string(one) {
			continue
		}
		promises, ids, _ := strings.Cut(text, "/")
		var q quorum
		q.promises, _ = strconv.Atoi(promises)
		for id := range strings.SplitSeq(ids, ",") {
			n, _ := strconv.ParseUint(id, 10, 8)
			q.hosts = append(q.hosts, host(n))
		}
		others = append(others, q)
	}
	return others
}

// settleQuorums forgets the earlier quorums once this host has, on its disk, the beginning of the epoch in which it
// is the source or follows the source. That epoch has all entries that were committed before it.
func (r *Replica) settleQuorums() {
	copying := r.follow != nil && !r.follow.donor && r.follow.stage == followCopying
	if r.hard.Quorums == r.quorum || r.source == nil && !copying || r.h.mark().Epoch != r.hard.Promised {
		return
	}
	if r.h.epochAt(r.flushed) != r.hard.Promised {
		r.flush(r.h.last())
		return
	}
	h := r.hard
	h.Quorums = r.quorum
	r.write(h)
}

// reachableAndWhole returns the state of this host and of the reachable ones, as far as they may promise.
func (r *Replica) reachableAndWhole() map[HostID]*Message {
	states := map[HostID]*Message{}
	if r.mayPromise() {
		states[r.cfg.Self] = r.stateMessage()
	}
	for _, p := range r.peers {
		if r.reachable(p) && p.state.Trust == Whole {
			states[p.id] = p.state
		}
	}
	return states
}

// promisers returns the part of reachableAndWhole that has promised the epoch of the campaign.
func (r *Replica) promisers() map[HostID]*Message {
	states := r.reachableAndWhole()
	for id := range states {
		if a := r.campaign.answers[id]; a == nil || !a.OK {
			delete(states, id)
		}
	}
	return states
}

// changeWaits returns why the hosts with these states may lack entries that were committed under another configuration,
// and the hosts that may have them. The reason is empty if they lack none.
func (r *Replica) changeWaits(states map[HostID]*Message) (why string, missing []HostID) {
	var newest, promised Epoch
	for _, s := range states {
		if newest.Less(s.Last.Epoch) {
			newest = s.Last.Epoch
		}
		if promised.Less(s.Promised) {
			promised = s.Promised
		}
	}
	for _, p := range r.peers {
		if p.state != nil && !r.reachable(p) && newest.Less(p.state.Last.Epoch) {
			return fmt.Sprintf("host %d has newer entries and another configuration of the queue: give all hosts the same one", p.id), []HostID{p.id}
		}
	}
	for _, id := range r.cfg.Hosts {
		s := states[id]
		if s == nil || s.Last.Epoch != newest {
			continue
		}
		for _, q := range s.Quorums.except(r.quorum) {
			missing = slices.DeleteFunc(slices.Clone(q.hosts), func(id HostID) bool { return states[id] != nil })
			// The last source has all entries, unless the missing hosts can have replaced it.
			sourceHere := states[newest.Host] != nil && states[promised.Host] != nil && len(missing) < q.promises
			if len(q.hosts)-len(missing) < q.promises && !sourceHere {
				return fmt.Sprintf("the strategy or the replica set has changed, and entries that were committed before need the promises of %d of the hosts %v",
					q.promises, q.hosts), missing
			}
		}
	}
	return "", nil
}

// coversChange reports whether the hosts with these states have all entries that were committed under other configurations.
func (r *Replica) coversChange(states map[HostID]*Message) bool {
	why, _ := r.changeWaits(states)
	return why == ""
}
