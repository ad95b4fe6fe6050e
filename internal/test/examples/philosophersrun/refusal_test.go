package philosophersrun

import (
	"testing"
)

func TestEveningRefusesWhatItCannotDo(t *testing.T) {
	for _, e := range []Evening{
		{Meals: 0, Hosts: 1},
		{Meals: 1, Hosts: 0},
		{Meals: 1, Hosts: 1, Kills: 5},
		{Meals: 1, Hosts: 1, Kills: -1},
	} {
		if _, err := e.Run(t.Context()); err == nil {
			t.Errorf("%+v: no error", e)
		}
	}
}
