package live

import (
	"context"
	"net/http"
	"runtime"
	"sync"
	"weak"
)

// shutdowns has a context for each HTTP server that has served a request, which ends when that server's Shutdown is called. A server
// keeps each function of RegisterOnShutdown for good, so it gets one for all its streams.
var shutdowns sync.Map // weak.Pointer[http.Server] to context.Context

// WatchServer returns a context that ends when the HTTP server of a request begins to shut down, or nil if ctx belongs to no request.
// It notices only a shutdown that begins after the first call for that server.
func WatchServer(ctx context.Context) context.Context {
	server, ok := ctx.Value(http.ServerContextKey).(*http.Server)
	if !ok {
		return nil
	}
	key := weak.Make(server)
	if known, ok := shutdowns.Load(key); ok {
		return known.(context.Context)
	}
	serving, end := context.WithCancel(context.Background())
	server.RegisterOnShutdown(end)
	known, isKnown := shutdowns.LoadOrStore(key, serving)
	if !isKnown {
		runtime.AddCleanup(server, shutdowns.Delete, any(key))
	}
	return known.(context.Context)
}

// UntilShutdown returns a context for an endless response. It is also canceled when the HTTP server of the request begins to shut down,
// because http.Server.Shutdown cancels no request, and waits for each.
func UntilShutdown(ctx context.Context) (context.Context, context.CancelFunc) {
	serving := WatchServer(ctx)
	if serving == nil {
		return ctx, func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(serving, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}
