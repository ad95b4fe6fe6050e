//go:build !linux && !darwin

package trace

import "os"

func reserve(*os.File) bool { return true }
