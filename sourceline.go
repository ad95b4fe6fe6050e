package pawl

import (
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
)

// selfPrefix is the prefix of the names of this package's functions.
var selfPrefix = func() string {
	pc, _, _, _ := runtime.Caller(0)
	name := runtime.FuncForPC(pc).Name() // "path/of/pawl.init" or ".func1"
	slash := strings.LastIndexByte(name, '/')
	return name[:slash+1+strings.IndexByte(name[slash+1:], '.')+1]
}()

// callerPlace returns the file and line of the innermost caller outside of this package, which
// is the place of a programming error. Tests of this package count as outside. It returns "" if
// there is no such caller.
func callerPlace() string {
	var pcs [32]uintptr
	n := runtime.Callers(2, pcs[:])
	frames := runtime.CallersFrames(pcs[:n])
	for {
		f, more := frames.Next()
		inside := strings.HasPrefix(f.Function, selfPrefix) && !strings.HasSuffix(f.File, "_test.go")
		if !inside && f.Line > 0 && !strings.HasPrefix(f.File, "<") {
			return linePlace(f.File, f.Line)
		}
		if !more {
			return ""
		}
	}
}

// pcPlace returns the file and line of a program counter from runtime.Callers.
func pcPlace(pc uintptr) string {
	f, _ := runtime.CallersFrames([]uintptr{pc}).Next()
	return linePlace(f.File, f.Line)
}

// funcPlace returns the file and line of the function with the entry pc, or "" if the compiler
// has generated it.
func funcPlace(pc uintptr) string {
	f := runtime.FuncForPC(pc)
	if f == nil {
		return ""
	}
	file, line := f.FileLine(pc)
	if strings.HasPrefix(file, "<") {
		return ""
	}
	return linePlace(file, line)
}

// linePlace returns the line with the file and its directory, since files in several
// directories may have the same name.
func linePlace(file string, line int) string {
	dir, base := filepath.Split(filepath.ToSlash(file))
	return fmt.Sprintf("%s/%s:%d", filepath.Base(dir), base, line)
}

// at adds a place to an error, if it is known.
func at(place string, err error) error {
	if place == "" {
		return err
	}
	return fmt.Errorf("%s: %w", place, err)
}
