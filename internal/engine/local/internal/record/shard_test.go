package record

import (
	"bytes"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// FuzzParcel checks that no bytes make the decoder panic, and that a parcel which it accepts survives another encoding.
func FuzzParcel(f *testing.F) {
	id, to := engine.ID{Hi: 1, Lo: 2}, engine.Actor{Type: "Stock", ID: "acme:tea"}
	f.Add(EncodeParcel(&engine.Effects{
		Stops:    []engine.Stop{{ID: id, Reason: "too late"}},
		Offers:   []engine.Offer{{Actor: to, Name: "packed"}},
		Requests: []*engine.Request{{Frame: engine.Frame{ID: id, Actor: to}, Step: 1, Method: "Take"}},
	}, &Starts{Starter: id, Step: 2, Group: "acme", Started: []engine.ID{id}}))
	f.Fuzz(func(t *testing.T, b []byte) {
		e, starts, err := DecodeParcel(b)
		if err != nil {
			return
		}
		once := EncodeParcel(e, &starts)
		if e, starts, err = DecodeParcel(once); err != nil {
			t.Fatal(err)
		}
		if twice := EncodeParcel(e, &starts); !bytes.Equal(once, twice) {
			t.Fatalf("the parcel %x comes back as %x", once, twice)
		}
	})
}
