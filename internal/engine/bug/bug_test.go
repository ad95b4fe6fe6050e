package bug

import "testing"

func TestThePanicOfALoopIsNotContained(t *testing.T) {
	defer func() {
		if v := recover(); v != "the application's" {
			t.Errorf("recovered %v", v)
		}
	}()
	for range Contain(func(yield func(int, error) bool) { yield(1, nil) }, func(p *Panic) error { return p }) {
		panic("the application's")
	}
}
