package v1

import (
	"maps"
	"net/http"
	"testing"
)

func TestEachChangingRouteHasARuleForTheTrail(t *testing.T) {
	unused := maps.Clone(actions)
	for _, d := range new(Handler).table() {
		route := d.method + " " + d.path
		if a, ok := actions[route]; !ok && d.method != http.MethodGet || ok && (a.name == "") != (a.rule == never) {
			t.Errorf("%s: in the table actions, give its acts a name, or give it the rule never and the reason", route)
		}
		delete(unused, route)
	}
	for route := range unused {
		t.Errorf("the table actions has %s, which is no route", route)
	}
}
