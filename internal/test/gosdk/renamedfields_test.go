package gosdk

import (
	"errors"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/pawl-go/pawl"
)

// The forms of one struct in the releases around a rename.
type (
	namedCents  struct{ Cents int }
	namedAmount struct{ Amount int }
	wasCents    struct {
		Amount int `pawl:",was=Cents"`
	}
	knowsAmount struct {
		Cents int `pawl:",was=Amount"`
	}
)

// nestedIn has a struct in each kind of container.
type nestedIn[T any] struct {
	Own   T
	List  []T
	ByKey map[string][]T
	Below []nestedIn[T]
}

func nest[T any](v T) nestedIn[T] {
	return nestedIn[T]{v, []T{v, v}, map[string][]T{"Cents": {v}}, []nestedIn[T]{{Own: v}}}
}

func TestARenamedFieldNeedsItsDeclaration(t *testing.T) {
	dir := t.TempDir()
	deployHolder(t, dir, func(r holderRelease[namedCents]) { r.fill("a", namedCents{500}) })
	deployHolder(t, dir, func(r holderRelease[namedAmount]) { r.wantRefusal("a", "`pawl:\",was=Cents\"`") })
	deployHolder(t, dir, func(r holderRelease[wasCents]) { r.wantRead("a", wasCents{500}) })
}

func TestAFieldHasAFormerName(t *testing.T) {
	dir := t.TempDir()
	deployHolder(t, dir, func(r holderRelease[nestedIn[namedCents]]) { r.fill("a", nest(namedCents{500})) })
	deployHolder(t, dir, func(r holderRelease[nestedIn[wasCents]]) {
		must(t, r.Check(r.ctx))
		r.wantRead("a", nest(wasCents{500}))
		for u, err := range pawl.Follow[nestedIn[wasCents]](r.ctx, holderRef("a"), "log", "") {
			if err != nil || u.Value.Own.Amount != 500 {
				t.Errorf("a follower gets %+v, %v", u, err)
			}
			break
		}
		r.fill("a", nest(wasCents{510}))
		r.wantRead("a", nest(wasCents{510}))
	})
	deployHolder(t, dir, func(r holderRelease[nestedIn[knowsAmount]]) { // a rollback to the intermediate release
		r.wantRead("a", nest(knowsAmount{510}))
		r.fill("a", nest(knowsAmount{520}))
	})
	deployHolder(t, dir, func(r holderRelease[nestedIn[wasCents]]) {
		r.wantRead("a", nest(wasCents{520}))
		r.fill("a", nest(wasCents{530}))
	})
	deployHolder(t, dir, func(r holderRelease[nestedIn[namedCents]]) { // a rollback to code that has never known the new name
		r.wantRefusal("a", "`pawl:\",was=Amount\"`")
	})
}

func TestAHiddenFormerValueDoesNotReturn(t *testing.T) {
	type (
		both    struct{ Amount, Cents int }
		omitted struct {
			Amount int `json:",omitempty" pawl:",was=Cents"`
		}
	)
	dir := t.TempDir()
	deployHolder(t, dir, func(r holderRelease[both]) { r.fill("a", both{10, 500}) })
	deployHolder(t, dir, func(r holderRelease[omitted]) { r.wantRefusal("a", `pawl.Removed("value.Cents")`) })
	deployHolder(t, dir, func(r holderRelease[omitted]) {
		r.wantRead("a", omitted{10})
		r.fill("a", omitted{})
		r.wantRead("a", omitted{})
	}, withoutField("Cents"))
}

// TestNoWalkOverReleasesLosesAValue deploys random releases around a rename. Each one reads what the last one has written, or
// is refused. A walk between neighbours that declare their names is never refused.
func TestNoWalkOverReleasesLosesAValue(t *testing.T) {
	releases := []func(*testing.T, string, int) bool{visitHolder[namedCents], visitHolder[knowsAmount], visitHolder[wasCents], visitHolder[namedAmount]}
	for seed := range uint64(12) {
		random, dir, isOrderly := rand.New(rand.NewPCG(seed, 0)), t.TempDir(), seed%2 == 0
		deployHolder(t, dir, func(r holderRelease[namedCents]) { r.fill("a", namedCents{1}) })
		for i, n, at := 0, 1, 0; i < 7; i++ {
			if isOrderly { // each release writes its own name, which only the next and the previous one read
				at = min(2, max(0, at+2*random.IntN(2)-1))
			} else {
				at = random.IntN(len(releases))
			}
			if releases[at](t, dir, n) {
				n++
			} else if isOrderly {
				t.Fatalf("seed %d: deployment %d of release %d is refused", seed, i, at)
			}
		}
	}
}

// visitHolder deploys a release, which reads n and writes n+1, unless it is refused.
func visitHolder[T any](t *testing.T, dir string, n int) (hasRun bool) {
	t.Helper()
	with := func(n int) (v T) { reflect.ValueOf(&v).Elem().Field(0).SetInt(int64(n)); return v }
	deployHolder(t, dir, func(r holderRelease[T]) {
		_, err := pawl.Call(r.ctx, holderRef("a"), holder.Read, pawl.None{})
		if hasRun = !errors.Is(err, pawl.ErrBadState); hasRun {
			r.wantRead("a", with(n))
			r.fill("a", with(n+1))
		}
	})
	return hasRun
}
