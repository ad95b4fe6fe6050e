package misuse

import (
	"fmt"
	"path"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
)

// sdkPrefixes begin the names of the functions through which an application reaches [CallerPlace].
var sdkPrefixes = func() []string {
	type local struct{}
	self := reflect.TypeFor[local]().PkgPath()
	worker := path.Dir(self)
	return []string{strings.TrimSuffix(worker, "/internal/worker") + ".", self + ".", worker + "/instance.", worker + "/recorded."}
}()

func isOfSDK(function string) bool {
	return slices.ContainsFunc(sdkPrefixes, func(prefix string) bool { return strings.HasPrefix(function, prefix) })
}

// CallerPlace returns the file and line of the innermost caller outside of the SDK, which
// is the place of a programming error. Tests of the SDK count as outside. It returns "" if
// there is no such caller.
func CallerPlace() string {
	var pcs [32]uintptr
	n := runtime.Callers(2, pcs[:])
	frames := runtime.CallersFrames(pcs[:n])
	for {
		f, more := frames.Next()
		inside := isOfSDK(f.Function) && !strings.HasSuffix(f.File, "_test.go")
		if !inside && f.Line > 0 && !strings.HasPrefix(f.File, "<") {
			return linePlace(f.File, f.Line)
		}
		if !more {
			return ""
		}
	}
}

// PCPlace returns the file and line of a program counter from runtime.Callers.
func PCPlace(pc uintptr) string {
	f, _ := runtime.CallersFrames([]uintptr{pc}).Next()
	return linePlace(f.File, f.Line)
}

// FuncPlace returns the file and line of the function with the entry pc, or "" if the compiler
// has generated it.
func FuncPlace(pc uintptr) string {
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

// At adds a place to an error, if it is known.
func At(place string, err error) error {
	if place == "" {
		return err
	}
	return fmt.Errorf("%s: %w", place, err)
}
