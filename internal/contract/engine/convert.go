package engine

import (
	"strconv"
	"strings"
)

const convertPrefix = "@convert-"

// ConvertMethod returns the internal method of a type whose state has a version above 1. It records the conversion of an actor's state, and
// runs no other code. Its name has the version, so only a worker with that version gets the request.
func ConvertMethod(version int) string { return convertPrefix + strconv.Itoa(version) }

// StateVersion returns the version of the type's state.
func (t *Type) StateVersion() int {
	for _, m := range t.Methods {
		if number, converts := strings.CutPrefix(m.Name, convertPrefix); converts {
			version, _ := strconv.Atoi(number) // ConvertMethod has made it
			return max(version, 1)
		}
	}
	return 1
}
