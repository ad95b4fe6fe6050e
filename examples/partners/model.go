package main

import (
	"encoding/json"
	"fmt"
	"net/http"
)

type object = map[string]any

// completeChat plays a model. It answers a prompt by calling the first tool without arguments, and otherwise repeats the last message.
func completeChat(w http.ResponseWriter, r *http.Request) {
	var chat struct {
		Messages []struct {
			Role    string
			Content any
		}
		Tools []struct{ Function struct{ Name string } }
	}
	if err := json.NewDecoder(r.Body).Decode(&chat); err != nil || len(chat.Messages) == 0 {
		writeJSON(w, http.StatusBadRequest, answer{Error: "send a JSON object with messages"})
		return
	}
	last, id := chat.Messages[len(chat.Messages)-1], fmt.Sprint("turn", len(chat.Messages))
	message, reason := object{"role": "assistant", "content": fmt.Sprint("Sorry! ", last.Content)}, "stop"
	if last.Role == "user" && len(chat.Tools) > 0 {
		call := object{"id": id, "type": "function", "function": object{"name": chat.Tools[0].Function.Name, "arguments": "{}"}}
		message, reason = object{"role": "assistant", "tool_calls": []object{call}}, "tool_calls"
	}
	writeJSON(w, http.StatusOK, object{
		"id": id, "object": "chat.completion", "created": 1, "model": "scripted",
		"choices": []object{{"index": 0, "message": message, "finish_reason": reason}},
	})
}
