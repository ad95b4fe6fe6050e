package view

import (
	"encoding/json"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Question is an open question. pawl.OpenQuestion explains its fields.
type Question struct {
	ID         string          `json:"id"`
	Name       string          `json:"name"`
	Type       string          `json:"type"`
	Actor      string          `json:"actor"`
	Method     string          `json:"method"`
	Invocation string          `json:"invocation"`
	Subject    json.RawMessage `json:"subject,omitempty"`
	Example    json.RawMessage `json:"example,omitempty"`
	Shape      json.RawMessage `json:"shape,omitempty"`
	Asked      time.Time       `json:"asked"`
	Expires    time.Time       `json:"expires,omitzero"`
}

// QuestionOf describes a question.
func QuestionOf(a *engine.Ask) Question {
	example, shape := a.Expected()
	return Question{
		ID: a.ID.String(), Name: a.Name, Type: a.Actor.Type, Actor: a.Actor.ID, Method: a.Method, Invocation: a.Invocation.String(),
		Subject: JSON(a.Subject), Example: JSON(example), Shape: JSON(shape), Asked: a.Asked, Expires: a.Expires,
	}
}
