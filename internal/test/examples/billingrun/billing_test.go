package billingrun

import (
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

func TestMain(m *testing.M) {
	spawn.Main(Roles)
	os.Exit(m.Run())
}

func TestOrdeal(t *testing.T) {
	dir, err := os.MkdirTemp("", "shop") //nolint:usetesting // t.TempDir may be too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	o := Ordeal{Dir: dir, Orders: 5000, Kills: 4, Seed: rand.Uint64(), Out: io.Discard}
	t.Logf("seed %d", o.Seed)
	r, err := o.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if r.Orders != 5000 || r.Invoices == 0 || r.Invoices == r.Orders {
		t.Fatalf("%+v", r)
	}
}

func TestJudgeFindsMistakes(t *testing.T) {
	mails := func(from, to int) (text string) {
		for n := from; n <= to; n++ {
			text += fmt.Sprintf("invoice %d for order %d from one\n", n, n)
		}
		return text
	}
	if r, err := judge(mails(1, 100)+mails(37, 101), 200); err != nil || r.Invoices != 101 || r.Repeated != 64 {
		t.Errorf("%+v, %v", r, err)
	}
	for text, want := range map[string]string{
		mails(1, 2) + mails(4, 5):               "invoice 4 follows invoice 2",
		mails(1, 2) + "invoice 3 for order 2\n": "the wrong order",
		mails(1, 100) + mails(36, 101):          "in a row are repeated",
	} {
		if _, err := judge(text, 200); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
