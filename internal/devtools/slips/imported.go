package slips

import (
	"go/types"
	"strings"
)

// callsBack has the packages without facts whose functions are taken to call their parameters of function types.
const callsBack = "slices maps sort strings bytes iter sync regexp runtime/trace runtime/pprof " + telemetry

// factOf returns the fact of an imported object, which is empty if nothing is known.
func (x *index) factOf(obj types.Object) (f fact) {
	fn, isFunc := obj.(*types.Func)
	switch {
	case obj.Pkg() == nil || obj.Pkg() == x.pass.Pkg:
	case obj.Pkg().Path() == pawl:
		return pawlFacts[memberName(obj)]
	case isFunc && below(obj.Pkg(), callsBack):
		for i := range fn.Signature().Params().Len() {
			if _, ok := fn.Signature().Params().At(i).Type().Underlying().(*types.Signature); ok {
				f.Effects[0].Calls = append(f.Effects[0].Calls, i)
			}
			f.Effects[1].Calls = append(f.Effects[1].Calls, i)
		}
	default:
		x.pass.ImportObjectFact(obj, &f)
	}
	return f
}

// interfaceOf returns the interface that declares fn, or nil.
func interfaceOf(fn *types.Func) (declaring *types.Interface) {
	if receiver := receiverOf(fn); receiver != nil {
		declaring, _ = receiver.Underlying().(*types.Interface)
	}
	return declaring
}

// implementations returns the visible methods that implement a method of an interface, without the fakes of tests. It considers only
// the present module of the application, since interfaces such as io.Writer have too many unrelated implementations.
func (x *index) implementations(method *types.Func) (found []types.Object) {
	inModule := func(obj types.Object) bool {
		return obj.Pkg() == x.pass.Pkg || x.pass.Module != nil && below(obj.Pkg(), x.pass.Module.Path)
	}
	if !inModule(method) || !isApplication(x.pass) {
		return nil
	}
	for _, m := range x.methods()[method.Name()] {
		isFake := strings.HasSuffix(x.pass.Fset.Position(m.Pos()).Filename, "_test.go")
		if inModule(m) && !isFake && types.Implements(types.NewPointer(namedOf(receiverOf(m))), interfaceOf(method)) {
			found = append(found, m)
		}
	}
	return found
}

// listMethods returns the methods of the package, and the imported ones with facts, by their names.
func (x *index) listMethods() map[string][]types.Object {
	methods := map[string][]types.Object{}
	add := func(obj types.Object) {
		if namedOf(receiverOf(obj)) != nil {
			methods[obj.Name()] = append(methods[obj.Name()], obj)
		}
	}
	for fn := range x.bodies {
		add(fn)
	}
	for _, f := range x.pass.AllObjectFacts() {
		add(f.Object)
	}
	return methods
}
