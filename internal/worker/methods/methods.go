// Package methods finds the name of a Go method expression in the symbol table, and says whether the method is hosted
// here or is read-only. Every call needs both, so both are cached, and reading them takes no lock.
package methods

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"unicode"
	"unicode/utf8"
	"unsafe"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/misuse"
	"github.com/pawl-go/pawl/pawltype"
)

// Ref is the name of a method expression, found by its code pointer.
type Ref struct {
	Name string
	Err  *pawltype.Error // why it cannot be called
	// callee caches the result of Ref.Callee.
	callee atomic.Pointer[Callee]
}

// refs is copied on write, because every call reads it. It grows with the number of
// method expressions in the program.
var refs struct {
	sync.Mutex
	byCode atomic.Pointer[map[uintptr]*Ref]
}

var nilMethod = &Ref{Err: &pawltype.Error{Code: pawltype.ErrBadMethod, Err: errors.New("the method is nil")}}

// Of returns the Ref of a method expression. The first call for each expression
// reads the name from the symbol table, and later ones look it up by the code pointer. The types that implement the
// interface workflow have only the method engine.WorkflowMethod.
func Of[A, In, Out any](m func(A, context.Context, In) (Out, error), workflow reflect.Type) *Ref {
	if m == nil {
		return nilMethod
	}
	// A function is a pointer to its closure, which begins with the code pointer.
	pc := **(**uintptr)(unsafe.Pointer(&m))
	if known := refs.byCode.Load(); known != nil {
		if ref := (*known)[pc]; ref != nil {
			return ref
		}
	}
	return learnMethod(pc, reflect.TypeFor[A](), workflow)
}

// OfAny is [Of] for a method expression whose types are not known.
func OfAny(m any, workflow reflect.Type) *Ref {
	f := reflect.ValueOf(m)
	if f.Kind() != reflect.Func || f.IsNil() || f.Type().NumIn() == 0 {
		return nilMethod
	}
	return learnMethod(f.Pointer(), f.Type().In(0), workflow)
}

func learnMethod(pc uintptr, a, workflow reflect.Type) *Ref {
	ref := &Ref{}
	ref.Name, ref.Err = nameMethod(pc, a, workflow)
	refs.Lock()
	defer refs.Unlock()
	grown := map[uintptr]*Ref{}
	if known := refs.byCode.Load(); known != nil {
		if other := (*known)[pc]; other != nil {
			return other
		}
		maps.Copy(grown, *known)
	}
	grown[pc] = ref
	refs.byCode.Store(&grown)
	return ref
}

// nameMethod reads the name of a method from the symbol of its code, and checks that the type
// has this method, because plain functions have symbols too.
func nameMethod(pc uintptr, a, workflow reflect.Type) (string, *pawltype.Error) {
	if a.Implements(workflow) {
		return engine.WorkflowMethod, nil
	}
	symbol := symbolAt(pc)
	name, ok := methodName(symbol)
	if ok {
		if _, has := a.MethodByName(name); has {
			return name, nil
		}
	}
	return "", &pawltype.Error{Code: pawltype.ErrBadMethod, Err: misuse.At(misuse.FuncPlace(pc), fmt.Errorf(
		"%s is not a method expression of %v: write (%v).Method, because Pawl calls methods by name. "+
			"In generic code, declare an interface, such as "+
			"type API interface{ Method(context.Context, In) (Out, error) }, and pass API.Method",
		shortSymbol(symbol), a, a))}
}

// symbolAt returns the name of the function with the entry pc. If the first instruction belongs
// to an inlined function, FuncForPC returns that function's name, as a new value in each call.
// symbolAt recognises this and reads the name from a later instruction.
func symbolAt(pc uintptr) string {
	f := runtime.FuncForPC(pc)
	if f == nil {
		return "?"
	}
	entry := f.Entry()
	for p := pc; f != nil && f.Entry() == entry; p++ {
		if f == runtime.FuncForPC(p) {
			return f.Name()
		}
		f = runtime.FuncForPC(p + 1)
	}
	return runtime.FuncForPC(pc).Name()
}

// methodName returns "Deposit" for "path/of/bank.(*Account).Deposit". It rejects closures
// ("bank.open.func1"), method values ("bank.(*Account).Deposit-fm") and functions
// ("bank.Deposit"). Dots in the name of a package are escaped.
func methodName(symbol string) (string, bool) {
	s := strings.ReplaceAll(shortSymbol(symbol), "[...]", "")
	_, s, _ = strings.Cut(s, ".") // the package
	dot := strings.LastIndexByte(s, '.')
	if dot <= 0 {
		return "", false
	}
	name := s[dot+1:]
	first, _ := utf8.DecodeRuneInString(name)
	return name, unicode.IsUpper(first) && !strings.ContainsAny(name, "-·")
}

// shortSymbol removes the directories of the package.
func shortSymbol(symbol string) string {
	return symbol[strings.LastIndexByte(symbol, '/')+1:]
}
