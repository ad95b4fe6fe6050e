package browser

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"
)

// Go opens an address, and waits until its page has loaded.
func (p *Page) Go(url string) {
	p.t.Helper()
	var r struct{ ErrorText string }
	if p.Do("Page.navigate", Params{"url": url}, &r); r.ErrorText != "" {
		p.t.Fatalf("open %s: %s", url, r.ErrorText)
	}
	p.Wait(`document.readyState === "complete"`)
}

// Eval evaluates JavaScript, waits for it if it is a promise, and decodes its value unless
// result is nil.
func (p *Page) Eval(script string, result any) {
	p.t.Helper()
	p.check(p.eval(script, result))
}

func (p *Page) eval(script string, result any) error {
	p.t.Helper()
	var r struct {
		Result           struct{ Value json.RawMessage }
		ExceptionDetails *struct{ Exception struct{ Description string } }
	}
	err := p.try("Runtime.evaluate", Params{"expression": script, "awaitPromise": true, "returnByValue": result != nil}, &r)
	switch {
	case r.ExceptionDetails != nil:
		return errors.New(r.ExceptionDetails.Exception.Description)
	case err != nil || result == nil:
		return err
	}
	return json.Unmarshal(r.Result.Value, result)
}

// Wait waits until an expression is truthy. An exception counts as false.
func (p *Page) Wait(expression string) {
	p.t.Helper()
	for end := time.Now().Add(patience); ; time.Sleep(25 * time.Millisecond) {
		var ok bool
		err := p.eval("!!("+expression+")", &ok)
		if ok {
			return
		}
		if time.Now().After(end) {
			var text string
			p.Eval(`location.href + "\n" + document.body.innerText`, &text)
			p.t.Fatalf("not true after %v: %s (error: %v)\n%.3000s", patience, expression, err, text)
		}
	}
}

// element returns an expression for the first visible element of a selector that contains text.
func element(selector, text string) string {
	return fmt.Sprintf(`[...document.querySelectorAll(%q)].find(e => e.checkVisibility() && (e.innerText ?? e.textContent).replace(/\s+/g, " ").includes(%q))`, selector, text)
}

// Shows waits for a visible element of a CSS selector that contains text, which may be empty.
func (p *Page) Shows(selector, text string) {
	p.t.Helper()
	p.Wait(element(selector, text))
}

// Click waits for an element as Shows does and until it is enabled, focuses it and clicks it.
func (p *Page) Click(selector, text string) {
	p.t.Helper()
	p.Wait(`(e => !e.disabled && (e.focus(), e.click(), true))(` + element(selector, text) + `)`)
}

// Fill replaces the text of a field.
func (p *Page) Fill(selector, text string) {
	p.t.Helper()
	p.Wait(`(e => (e.focus(), e.select(), document.activeElement === e))(` + element(selector, "") + `)`)
	p.Do("Input.insertText", Params{"text": text}, nil)
}

var keyCodes = map[string]int{"Backspace": 8, "Tab": 9, "Enter": 13, "Escape": 27, "ArrowLeft": 37, "ArrowUp": 38, "ArrowRight": 39, "ArrowDown": 40}

// Press presses keys one after the other: characters, or names such as Enter, Tab and Ctrl-Enter.
func (p *Page) Press(keys ...string) {
	p.t.Helper()
	for _, key := range keys {
		key, ctrl := strings.CutPrefix(key, "Ctrl-")
		event := Params{"key": key, "windowsVirtualKeyCode": keyCodes[key]}
		switch {
		case ctrl:
			event["modifiers"] = 2
		case key == "Enter":
			event["text"] = "\r"
		case keyCodes[key] == 0:
			event["text"] = key
		}
		for _, event["type"] = range []string{"keyDown", "keyUp"} {
			p.Do("Input.dispatchKeyEvent", event, nil)
		}
	}
}

// Size sets the size of the window in pixels.
func (p *Page) Size(width, height int) {
	p.t.Helper()
	p.Do("Emulation.setDeviceMetricsOverride", Params{"width": width, "height": height, "deviceScaleFactor": 1, "mobile": false}, nil)
}

// Scheme sets the preferred colour scheme: "light" or "dark".
func (p *Page) Scheme(name string) {
	p.t.Helper()
	p.Do("Emulation.setEmulatedMedia", Params{"features": []Params{{"name": "prefers-color-scheme", "value": name}}}, nil)
}

// Screenshot writes a picture of the window to a PNG file.
func (p *Page) Screenshot(file string) {
	p.t.Helper()
	p.Eval(`document.fonts.ready.then(() => new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done))))`, nil)
	var r struct{ Data []byte }
	p.Do("Page.captureScreenshot", nil, &r)
	p.check(os.WriteFile(file, r.Data, 0o644))
}
