package replay

import (
	"hash/maphash"
	"reflect"
)

// checkPurity fails a scenario if a decision on a step changes anything that the run refers to, even a cursor or an index.
func (x *scene) checkPurity(r *Run, c codeStep, stages ...stage) {
	before := fingerprint(r)
	for _, from := range stages {
		a := arrival{kind: c.kind, text: c.name, in: c.input, stage: from, isOfCanceledRun: x.isCanceled, isDry: x.isDry}
		if r.lookUp(&a); a.name != nil || from != atFreeRecords {
			r.decide(&a)
		}
	}
	if fingerprint(r) != before {
		x.t.Errorf("the decision on %s has changed the run", c.name)
	}
}

var fingerprintSeed = maphash.MakeSeed()

// fingerprint returns a digest of a run and of all that it refers to. It does not depend on the order in which the parts are visited.
func fingerprint(r *Run) uint64 {
	seen, referred := map[uintptr]bool{}, uint64(0)
	var digest func(reflect.Value) uint64
	digest = func(v reflect.Value) (h uint64) {
		switch v.Kind() {
		case reflect.Pointer:
			if p := v.Pointer(); p != 0 && !seen[p] {
				seen[p] = true
				own := mix(uint64(p) + digest(v.Elem()))
				referred += own
			}
			return uint64(v.Pointer())
		case reflect.Struct:
			for _, field := range v.Fields() {
				h = mix(h*prime + digest(field))
			}
		case reflect.Slice:
			for i := range v.Len() {
				h = mix(h*prime + digest(v.Index(i)) + 1)
			}
		case reflect.Map:
			for key, value := range v.Seq2() {
				h += mix(digest(key)*prime + digest(value) + 1)
			}
		case reflect.String:
			return maphash.String(fingerprintSeed, v.String())
		case reflect.Bool:
			return maphash.Comparable(fingerprintSeed, v.Bool())
		case reflect.Func, reflect.Interface:
			return maphash.Comparable(fingerprintSeed, v.IsNil())
		default:
			if v.CanInt() {
				return uint64(v.Int())
			} else if v.CanUint() {
				return v.Uint()
			}
		}
		return h
	}
	own := digest(reflect.ValueOf(r))
	return own + referred
}
