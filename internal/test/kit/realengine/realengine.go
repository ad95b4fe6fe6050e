// Package realengine lets the tests that import it, and their child processes, open engines outside of the temporary directory.
// Pawl's tests start those servers themselves, so none has real work.
package realengine

import "os"

func init() { _ = os.Setenv("PAWL_TEST_REAL_ENGINE", "1") } // the name and the value are valid
