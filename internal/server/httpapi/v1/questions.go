package v1

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"net/http"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/server/httpapi/access"
)

// Question is an open question of an invocation.
type Question struct {
	view.Question
	SubjectLarge *Large `json:"subject_large,omitempty"`
}

func describeQuestion(a *engine.Ask) Question {
	bare := *a
	bare.Subject = nil
	q := Question{Question: view.QuestionOf(&bare)}
	q.Subject, q.SubjectLarge = view.Show(a.Subject, view.MostShown)
	return q
}

// listQuestions serves GET /v1/questions. The id of a question permits answering it by a link, so
// only operators get it, also within a cursor.
func (h *Handler) listQuestions(w http.ResponseWriter, r *http.Request) error {
	v := r.URL.Query()
	n, err := limit(r)
	if err != nil {
		return err
	}
	from, err := base64.RawURLEncoding.DecodeString(v.Get("cursor"))
	reader := visitorOf(r).Role != access.Operator
	if reader && err == nil && len(from) > 0 {
		from, err = cursorSeal().Open(nil, nil, from, nil)
	}
	if err != nil {
		return problem(CodeBadRequest, "cursor=%s does not come from a list of questions", v.Get("cursor"))
	}
	q := engine.AskQuery{Type: v.Get("type"), ID: v.Get("id"), Name: v.Get("name"), From: string(from), Limit: n}
	open, next, err := h.rt.Session().Operator().Questions(r.Context(), q)
	if err = cmp.Or(err, h.settle(w, r)); err != nil {
		return err
	}
	if reader && next != "" {
		next = string(cursorSeal().Seal(nil, nil, []byte(next), nil))
	}
	p := Page[Question]{Items: []Question{}, Next: base64.RawURLEncoding.EncodeToString([]byte(next))}
	for i := range open {
		if p.Items = append(p.Items, describeQuestion(&open[i])); reader {
			p.Items[i].ID = ""
		}
	}
	return respond(w, http.StatusOK, p)
}

// getQuestion serves GET /v1/questions/{question}.
func (h *Handler) getQuestion(w http.ResponseWriter, r *http.Request) error {
	q, err := openQuestion(r.Context(), h.rt.Session().Operator(), r.PathValue("question"))
	if err = cmp.Or(err, h.settle(w, r)); err != nil {
		return err
	}
	return respond(w, http.StatusOK, describeQuestion(q))
}

func questionID(text string) (engine.ID, error) {
	id, err := engine.ParseID(text)
	if err != nil || !id.Derived() { // the zero id would select all
		return id, engine.NoQuestion(text)
	}
	return id, nil
}

func openQuestion(ctx context.Context, op engine.Operator, text string) (*engine.Ask, error) {
	id, err := questionID(text)
	if err != nil {
		return nil, err
	}
	open, _, err := op.Questions(ctx, engine.AskQuery{Question: id})
	if len(open) == 0 {
		return nil, cmp.Or(err, engine.NoQuestion(text))
	}
	return &open[0], nil
}

func replyTo(ctx context.Context, op engine.Operator, text string, answer []byte) error {
	id, err := questionID(text)
	if err != nil {
		return err
	}
	return op.Reply(ctx, id, answer)
}

// compact removes the white space of JSON, so that an answer is the same however it is indented.
func compact(answer []byte) []byte {
	var b bytes.Buffer
	if json.Compact(&b, answer) != nil {
		return answer
	}
	return b.Bytes()
}

// replyToQuestion serves POST /v1/questions/{question}/answer and /v1/actors/{type}/{id}/answers/{name}.
func (h *Handler) replyToQuestion(w http.ResponseWriter, r *http.Request) error {
	answer, err := h.valueOf(r, asAnswer, h.targetOfPath(r))
	switch op, id := engine.Answering(h.rt.Session()), r.PathValue("question"); {
	case err != nil:
	case id != "":
		err = replyTo(r.Context(), op, id, answer)
	default:
		err = engine.ReplyByName(r.Context(), op, actorOf(r), r.PathValue("name"), answer)
	}
	if err == nil {
		w.WriteHeader(http.StatusNoContent)
	}
	return err
}
