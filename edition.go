package pawl

// Edition has no effect.
func Edition(*App, int) {}
