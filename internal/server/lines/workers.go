package lines

import "sync"

// idleWorkers bounds the goroutines that wait for work.
const idleWorkers = 256

// workers runs functions on goroutines that it uses again. A new goroutine has to grow its stack
// several times on its way into the engine, which costs more than the work of an action.
type workers struct {
	mu        sync.Mutex
	idle      []chan func()
	dismissed bool
}

// run runs f on another goroutine, and counts it in wg. It does not block.
func (w *workers) run(wg *sync.WaitGroup, f func()) {
	wg.Add(1)
	next := w.take()
	next <- func() {
		defer wg.Done()
		f()
	}
}

// take returns the channel of a goroutine that waits for a function.
func (w *workers) take() chan func() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if n := len(w.idle) - 1; n >= 0 {
		next := w.idle[n]
		w.idle = w.idle[:n]
		return next
	}
	next := make(chan func(), 1)
	go func() {
		for f := range next {
			f()
			w.rest(next)
		}
	}()
	return next
}

// rest keeps a goroutine, or ends it.
func (w *workers) rest(next chan func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.dismissed || len(w.idle) == idleWorkers {
		close(next)
		return
	}
	w.idle = append(w.idle, next)
}

// dismiss ends the idle goroutines, and the others when their functions return.
func (w *workers) dismiss() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, next := range w.idle {
		close(next)
	}
	w.idle, w.dismissed = nil, true
}
