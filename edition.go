package pawl

// Edition has no effect.
func Edition(*App, int) {}

// Checked has no effect.
func Checked() TypeOption { return typeFunc(func(*registration) {}) }
