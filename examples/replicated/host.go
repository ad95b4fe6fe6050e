package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strconv"

	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
	"github.com/pawl-go/pawl/queue/replica/config"
)

// runHost is the program of one host. Whenever the host is the source, it appends the next numbers up to total,
// and prints each one once it counts. It returns when ctx has ended.
func runHost(ctx context.Context, path, name string, total int, out io.Writer) (err error) {
	file, err := config.Load(path)
	if err != nil {
		return err
	}
	host, err := file.Open(name, config.Options{Queue: queue.Config{CycleBytes: 1 << 20}, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, host.Close()) }()
	orders := host.Queue("orders")
	for ctx.Err() == nil {
		err := appendAsSource(ctx, orders, total, out)
		if ctx.Err() == nil && !errors.Is(err, replica.ErrTenureOver) {
			return err
		}
	}
	return nil
}

// appendAsSource waits until this host is the source, and appends until it no longer is.
func appendAsSource(ctx context.Context, orders *replica.Queue, total int, out io.Writer) error {
	tenure, err := orders.Tenure(ctx)
	if err != nil {
		return err
	}
	last, err := lastNumber(orders.Local())
	if err != nil {
		return err
	}
	for n := last + 1; n <= total; n++ {
		i, err := tenure.Append([]byte(strconv.Itoa(n)))
		if err == nil {
			err = tenure.Wait(ctx, i)
		}
		if err != nil {
			return err
		}
		fmt.Fprintln(out, n)
	}
	select {
	case <-tenure.Over():
		return replica.ErrTenureOver
	case <-ctx.Done():
		return ctx.Err()
	}
}

// lastNumber returns the last message of the queue, which an earlier source may have appended, or 0.
func lastNumber(q *queue.Queue) (int, error) {
	tailer := q.NewTailer(q.Last() + 1)
	defer tailer.Close()
	_, message, found, err := tailer.TryPrev()
	if !found {
		return 0, err
	}
	return strconv.Atoi(string(message))
}
