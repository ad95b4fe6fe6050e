package gosdk

import (
	"fmt"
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

func TestARenamedFieldIsReported(t *testing.T) {
	dir := t.TempDir()
	deployHolder(t, dir, func(r holderRelease[namedCents]) { r.fill("a", namedCents{500}) })
	deployHolder(t, dir, func(r holderRelease[namedAmount]) {
		r.wantRead("a", namedAmount{})
		r.fill("a", namedAmount{10})
		for _, id := range r.wantReports("`pawl:\",was=Cents\"`", "value", "entries", "log") {
			must(t, r.Admin().Skip(r.ctx, id))
		}
	})
	deployHolder(t, dir, func(r holderRelease[wasCents]) { // the declaration comes one release late
		r.wantRead("a", wasCents{10})
		r.wantReports(`both "Amount" and "Cents"`, "value", "entries")
	})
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
		r.wantReports("")
	})
	deployHolder(t, dir, func(r holderRelease[nestedIn[knowsAmount]]) { // a rollback to the intermediate release
		r.wantRead("a", nest(knowsAmount{510}))
		r.fill("a", nest(knowsAmount{520}))
		r.wantReports("")
	})
	deployHolder(t, dir, func(r holderRelease[nestedIn[wasCents]]) {
		r.wantRead("a", nest(wasCents{520}))
		r.fill("a", nest(wasCents{530}))
		r.wantReports("")
	})
	deployHolder(t, dir, func(r holderRelease[nestedIn[namedCents]]) { // a rollback to code that has never known the new name
		r.wantRead("a", nest(namedCents{}))
		r.wantReports("`pawl:\",was=Amount\"`", "value", "entries", "log")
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
	deployHolder(t, dir, func(r holderRelease[omitted]) {
		r.wantRead("a", omitted{10})
		r.fill("a", omitted{})
	})
	deployHolder(t, dir, func(r holderRelease[omitted]) { r.wantRead("a", omitted{}) })
}

// TestNoWalkOverReleasesLosesAValueInSilence deploys random releases around a rename. Each one reads what the last one has written, or
// else operators have a report. A walk between neighbours that declare their names leaves no report.
func TestNoWalkOverReleasesLosesAValueInSilence(t *testing.T) {
	type visit func(t *testing.T, dir string, n int) (isRight, isReported bool)
	releases := []visit{visitHolder[namedCents], visitHolder[knowsAmount], visitHolder[wasCents], visitHolder[namedAmount]}
	for seed := range uint64(12) {
		random, dir, isOrderly := rand.New(rand.NewPCG(seed, 0)), t.TempDir(), seed%2 == 0
		deployHolder(t, dir, func(r holderRelease[namedCents]) { r.fill("a", namedCents{1}) })
		for n, at := 1, 0; n < 8; n++ {
			if isOrderly { // each release writes its own name, which only the next and the previous one read
				at = min(2, max(0, at+2*random.IntN(2)-1))
			} else {
				at = random.IntN(len(releases))
			}
			if isRight, isReported := releases[at](t, dir, n); !isRight && !isReported || isOrderly && isReported {
				t.Fatalf("seed %d, deployment %d of release %d: right: %v, reported: %v", seed, n, at, isRight, isReported)
			}
		}
	}
}

// visitHolder deploys a release, which should read n, and writes n+1.
func visitHolder[T any](t *testing.T, dir string, n int) (isRight, isReported bool) {
	t.Helper()
	with := func(n int) (v T) { reflect.ValueOf(&v).Elem().Field(0).SetInt(int64(n)); return v }
	deployHolder(t, dir, func(r holderRelease[T]) {
		got, err := pawl.Call(r.ctx, holderRef("a"), holder.Read, pawl.None{})
		must(t, err)
		isRight = got == fmt.Sprint([]T{with(n), with(n), with(n)})
		for range r.Admin().Invocations(r.ctx, pawl.Query{Status: pawl.StatusParked}) {
			isReported = true
		}
		r.fill("a", with(n+1))
	})
	return isRight, isReported
}
