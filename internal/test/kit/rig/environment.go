package rig

import "os"

// Tests start Python hundreds of times, and without its cache each start compiles all modules again. Many container
// images turn that cache off.
func init() {
	_ = os.Unsetenv("PYTHONDONTWRITEBYTECODE") // the name is valid
}
