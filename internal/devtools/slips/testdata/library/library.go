// Package library is no part of the application.
package library

import (
	"net/http"
	"time"
)

func Log(text string) { go println(time.Now().String(), text) }

func Span(f func()) {
	defer Log("ended")
	f()
}

func Rate() {
	http.Get("/rate")
	http.Get("/fee")
}
