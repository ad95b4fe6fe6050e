package system

import "os"

// Detach ends the standard output of this process. On Windows its errors go where they went.
func Detach(string) error { return os.Stdout.Close() }
