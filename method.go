package pawl

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"unicode"
	"unicode/utf8"
	"unsafe"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// methodRef is the name of a method expression, found by its code pointer.
type methodRef struct {
	name string
	err  *Error // why it cannot be called
	// callee caches the result of App.callee.
	callee atomic.Pointer[callee]
}

// methodRefs is copied on write, because every call reads it. It grows with the number of
// method expressions in the program.
var methodRefs struct {
	sync.Mutex
	byCode atomic.Pointer[map[uintptr]*methodRef]
}

var nilMethod = &methodRef{err: &Error{Code: ErrBadMethod, Err: errors.New("the method is nil")}}

// methodOf returns the methodRef of a method expression. The first call for each expression
// reads the name from the symbol table, and later ones look it up by the code pointer.
func methodOf[A, In, Out any](m func(A, context.Context, In) (Out, error)) *methodRef {
	if m == nil {
		return nilMethod
	}
	// A function is a pointer to its closure, which begins with the code pointer.
	pc := **(**uintptr)(unsafe.Pointer(&m))
	if known := methodRefs.byCode.Load(); known != nil {
		if ref := (*known)[pc]; ref != nil {
			return ref
		}
	}
	return learnMethod(pc, reflect.TypeFor[A]())
}

func learnMethod(pc uintptr, a reflect.Type) *methodRef {
	ref := &methodRef{}
	ref.name, ref.err = nameMethod(pc, a)
	methodRefs.Lock()
	defer methodRefs.Unlock()
	grown := map[uintptr]*methodRef{}
	if known := methodRefs.byCode.Load(); known != nil {
		if other := (*known)[pc]; other != nil {
			return other
		}
		maps.Copy(grown, *known)
	}
	grown[pc] = ref
	methodRefs.byCode.Store(&grown)
	return ref
}

// nameMethod reads the name of a method from the symbol of its code, and checks that the type
// has this method, because plain functions have symbols too.
func nameMethod(pc uintptr, a reflect.Type) (string, *Error) {
	if a.Implements(workflowType) {
		return engine.WorkflowMethod, nil
	}
	symbol := symbolAt(pc)
	name, ok := methodName(symbol)
	if ok {
		if _, has := a.MethodByName(name); has {
			return name, nil
		}
	}
	return "", &Error{Code: ErrBadMethod, Err: at(funcPlace(pc), fmt.Errorf(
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

// callee is the last result of App.callee for a method expression, which saves the next call a
// search.
type callee struct {
	app      *App
	typ      string
	method   *dispatch.Method // nil if this worker does not host the type or lacks the method
	fields   *engine.Members  // the workers that were examined, for a type hosted elsewhere
	readOnly bool
}

// callee returns how to call a method of a type. It uses the worker's own types, which never
// change, or the types of the living fields. If a method becomes read-only, it runs as an
// ordinary one until this worker learns of the change. If a method is no longer read-only,
// request.wait calls it again.
func (a *App) callee(ref *methodRef, typ string, comp *dispatch.Worker) *callee {
	before := ref.callee.Load()
	if before != nil && (before.app != a || before.typ != typ) {
		before = nil
	}
	if before != nil && before.method != nil {
		return before
	}
	h := a.findCallee(typ, ref.name, comp, before)
	if h != before {
		ref.callee.Store(h)
	}
	return h
}

func (a *App) findCallee(typ, method string, comp *dispatch.Worker, before *callee) *callee {
	if t := comp.Hosts(typ); t != nil && t.Methods[method] != nil {
		m := t.Methods[method]
		return &callee{app: a, typ: typ, method: m, readOnly: m.ReadOnly}
	}
	fields := comp.Session().Members()
	if before != nil && before.fields == fields {
		return before
	}
	known := before != nil && before.readOnly
	return &callee{app: a, typ: typ, fields: fields, readOnly: readOnlyAt(fields.Hosting(typ), method, known)}
}

// readOnlyAt reports whether a method is read-only on one of the hosts of its type. Without any
// host it returns before, since the workers return one by one after a restart of the engine's
// server.
func readOnlyAt(hosts []*engine.Type, method string, before bool) bool {
	if len(hosts) == 0 {
		return before
	}
	return slices.ContainsFunc(hosts, func(t *engine.Type) bool {
		return t.Reads(method)
	})
}

// adopt replaces the reflective thunk of a method by a typed one, if this worker hosts the
// method with exactly these types.
func adopt[A, In, Out any](h *callee, m typedMethod[A, In, Out]) {
	if h.method == nil {
		return
	}
	host, ok := h.method.Code.(*method)
	if !ok || host.typed.Load() {
		return
	}
	fits := host.in == reflect.TypeFor[In]() && host.out == reflect.TypeFor[Out]() &&
		host.recv.AssignableTo(reflect.TypeFor[A]())
	if fits {
		t := m.thunk()
		host.thunk.Store(&t)
	}
	host.typed.Store(true) // examined; the next calls skip this
}
