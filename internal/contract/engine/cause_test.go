package engine

import "testing"

func TestAKeyWithoutADigitMakesNoCauseOfItsOwn(t *testing.T) {
	causeWith := func(word string) string { return CauseOf(&Request{}, &Failure{Message: "ask about the key " + word}) }
	if usual := causeWith("wt242x1418td5yxj78e9zp2kyc"); causeWith("tngsyttvthywckzybdjgacbvmw") != usual || causeWith("team") == usual {
		t.Error("a key counts as a word, or a word as a key")
	}
}
