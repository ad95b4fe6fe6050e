package program

import "math/rand/v2"

// WithHabits gives a program with a bank the habits of ordinary code, and returns it: some charges loop until their debt is
// paid, and some errors are passed on unchanged.
func WithHabits(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0x4ab1))
	for _, s := range p.Scripts {
		for i := range s.Acts {
			a := &s.Acts[i]
			a.Unchanged = a.Pass && r.IntN(3) > 0
			if a.Verb == Charge && a.Catch != SecondCard && r.IntN(3) > 0 {
				a.UntilPaid = 2 + r.IntN(2)
			}
		}
	}
	return p
}
