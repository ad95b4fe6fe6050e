package redis

import (
	"errors"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// answer is an error of a server.
type answer string

func (a answer) Error() string { return string(a) }
func (answer) RedisError()     {}

func TestErrorsOfScriptsInRedis6(t *testing.T) {
	const script = "ERR Error running script (call to f_0): @user_script:10: @user_script: 10: "
	for text, away := range map[string]bool{
		"-READONLY You can't write against a read only replica.": true,
		"-MISCONF Errors writing to the AOF file":                true,
		"Unknown Redis command called from Lua script":           false,
	} {
		if err := new(Shelf).failed("save", answer(script+text)); errors.Is(err, shelf.ErrAway) != away {
			t.Error(err)
		}
	}
}

func TestUnknownPolicyIsNotFine(t *testing.T) {
	if f := (info{}).eviction(); f.Level != engine.Warning {
		t.Errorf("%+v", f)
	}
}
