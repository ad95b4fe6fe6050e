package main

import (
	"cmp"
	"context"
	"errors"
	"io"
	"time"

	"github.com/pawl-go/pawl"
)

const (
	transferTime = time.Hour        // the longest upload or download
	keepUnused   = 2 * transferTime // after this time, no transfer uses an object any more
)

// Store is an object store.
type Store interface {
	Put(ctx context.Context, name string, content io.Reader) error
	Get(ctx context.Context, name string) (io.ReadCloser, error)
	// Remove removes an object or its unfinished upload. A missing one is no error.
	Remove(ctx context.Context, name string) error
}

// Document owns content of any size. At every moment, each of its objects is either the current
// one, or has a recorded request that will remove it.
type Document struct {
	current  pawl.Value[string]     // the name of an object
	reserved pawl.Map[string, bool] // the names of uploads that may still be committed
}

// Reserve returns the name for an upload. The removal is recorded before the object exists.
func (d *Document) Reserve(ctx context.Context, _ pawl.None) (string, error) {
	name := pawl.StepID(ctx)
	d.reserved.Set(ctx, name, true)
	return name, pawl.Tell(ctx, pawl.Self(ctx, d), (*Document).Expire, name, pawl.After(keepUnused))
}

// Commit makes an uploaded object the content.
func (d *Document) Commit(ctx context.Context, name string) (pawl.None, error) {
	if _, ok, err := d.reserved.Get(ctx, name); !ok {
		return pawl.None{}, cmp.Or(err, errors.New("the upload has expired: upload the content again"))
	}
	d.reserved.Delete(ctx, name)
	_, err := d.Delete(ctx, pawl.None{})
	d.current.Set(ctx, name)
	return pawl.None{}, err
}

// Expire gives up an upload that was not committed. The tail call records that before the object
// is removed, so no later Commit can name a missing object.
func (d *Document) Expire(ctx context.Context, name string) (pawl.None, error) {
	if _, ok, err := d.reserved.Get(ctx, name); !ok {
		return pawl.None{}, err
	}
	d.reserved.Delete(ctx, name)
	return pawl.TailCall(ctx, pawl.Actor[*Object](name), (*Object).Remove, name)
}

// Delete drops the content. Downloads that already started can finish.
func (d *Document) Delete(ctx context.Context, _ pawl.None) (pawl.None, error) {
	name, ok := d.current.Lookup(ctx)
	if !ok {
		return pawl.None{}, nil
	}
	d.current.Delete(ctx)
	return pawl.None{}, pawl.Tell(ctx, pawl.Actor[*Object](name), (*Object).Remove, name, pawl.After(keepUnused))
}

// Name returns the name of the current object.
func (d *Document) Name(ctx context.Context, _ pawl.None) (string, error) {
	name, ok := d.current.Lookup(ctx)
	if !ok {
		return "", errors.New("the document has no content")
	}
	return name, nil
}

// Object is an actor of its own, so that a store that is down does not lock the document.
type Object struct{ Store Store }

// Remove tries until the object is gone.
func (o *Object) Remove(ctx context.Context, name string) (pawl.None, error) {
	return pawl.None{}, pawl.Retry(o.Store.Remove(ctx, name))
}

func register(app *pawl.App, s Store) {
	pawl.Register[Document](app, pawl.ReadOnly((*Document).Name))
	pawl.RegisterFunc(app, func(string) *Object { return &Object{s} })
}
