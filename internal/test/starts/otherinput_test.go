package starts

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl"
)

// feeIn returns the input of a fee. Members has the names and the values of further members.
func feeIn(account string, members ...string) map[string]string {
	in := map[string]string{"Account": account}
	for i := 0; i < len(members); i += 2 {
		in[members[i]] = members[i+1]
	}
	return in
}

// resultOrCode lets a method or a workflow return the error of a wait as its result.
func resultOrCode(result string, err error) (string, error) {
	if errors.Is(err, pawl.ErrKeyReused) {
		return string(pawl.ErrKeyReused), nil
	}
	return result, err
}

const collector pawl.Workflow[map[string]string, string] = "collector"

func collect(ctx context.Context, in map[string]string) (string, error) {
	return resultOrCode(anyFee.Start(ctx, in["Account"], in).Wait(ctx))
}

func (*clerkOfV1) Collect(ctx context.Context, in map[string]string) (string, error) {
	return collect(ctx, in)
}

// startWithOtherInput starts a fee again from each side that can wait, while its run is open and after its end.
func (s *site) startWithOtherInput() {
	const id, reused = "repeated", string(pawl.ErrKeyReused)
	ctx := s.clientOf("v1", "repeater")
	waits := map[string]func(name string, in map[string]string) (string, error){
		"a client": func(_ string, in map[string]string) (string, error) { return collect(ctx, in) },
		"a call": func(_ string, in map[string]string) (string, error) {
			return resultOrCode(pawl.Call(ctx, anyFee.Ref(id), anyFee.Run, in))
		},
		"a method": func(name string, in map[string]string) (string, error) {
			return pawl.Call(ctx, pawl.Actor[*clerkOfV1](name), (*clerkOfV1).Collect, in)
		},
		"a workflow": func(name string, in map[string]string) (string, error) {
			return collector.Start(ctx, name, in).Wait(ctx)
		},
	}
	wantOfAll := func(name string, in map[string]string, want string) {
		for side, wait := range waits {
			if got, err := wait(name, in); got != want || err != nil {
				s.Errorf("%s: %s gets %q, %v; want %q", name, side, got, err, want)
			}
		}
	}
	same, other := feeIn(id, "Does", "hold", "Note", ""), feeIn(id, "Does", "hold", "Exclude", "tax")
	first := anyFee.Start(ctx, id, feeIn(id, "Does", "hold"))
	s.must(first.Err())
	wantOfAll("another input for an open run", other, reused)

	for _, opts := range [][]pawl.TellOption{nil, {pawl.NewRun("again")}} {
		second := anyFee.Start(ctx, id, other, opts...)
		_, refusal := second.Wait(ctx)
		began, err := second.Began()
		s.must(err)
		in, err := second.Status(ctx)
		if s.must(err); began || in.ID != first.ID() || !errors.Is(refusal, pawl.ErrKeyReused) {
			s.Errorf("the second start has begun a run: %v, is the handle of %s, and gives %v", began, in.ID, refusal)
		}
	}

	s.must(pawl.Offer(ctx, anyFee.Ref(id), "leave", "paid"))
	wantOfAll("an empty field", same, "paid")
	wantOfAll("another input for an ended run", other, reused)
	if got, err := anyFee.Attach(ctx, id).Wait(ctx); got != "paid" || err != nil {
		s.Errorf("an attached handle gets %q, %v", got, err)
	}
}
