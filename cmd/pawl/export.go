package main

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/codec/exactjson"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/human"
)

var errEnoughRows = errors.New("the export has reached its limit")

// exportRuns prints runs as CSV while it reads them: up to most, or all if that is 0.
func (c *commands) exportRuns(ctx context.Context, cl *client.Client, f client.Filter, most int, withValues bool) error {
	head := []string{"workflow", "id", "status", "created", "ended", "at", "release", "labels", "why"}
	if withValues {
		head = append(head, "input", "result")
	}
	if err := c.CSVHead(head); err != nil {
		return err
	}
	rows := 0
	err := cl.Export(ctx, f, withValues, func(in *v1.Invocation) error {
		err := c.CSVRow(cellsOfRun(in)[:len(head)])
		if rows++; rows == most && err == nil {
			return errEnoughRows
		}
		return err
	})
	switch {
	case err != nil && !errors.Is(err, errEnoughRows):
		return err
	case c.HadGaps():
		return &cli.Failure{Exit: v1.ExitNobody, Text: "the export is incomplete", Next: "repeat it when all shards answer"}
	case rows == 0 && f.Type != "":
		return cli.KnownType(ctx, cl, f.Type)
	}
	return nil
}

func cellsOfRun(in *v1.Invocation) []string {
	ended, labels := "", ""
	if in.Status.Over() { // a parked run has the time at which it was parked
		ended = timeCell(in.Ended)
	}
	if len(in.Labels) > 0 {
		b, _ := exactjson.ShowUnescaped(in.Labels) // a map of strings always encodes
		labels = string(b)
	}
	return []string{
		human.CSVText(in.Type), human.CSVText(in.Actor), string(in.Status), timeCell(in.Created), ended,
		human.CSVText(strings.Join(in.At, ", ")), human.CSVText(in.Release), human.CSVJSON(labels), human.CSVText(in.Why),
		human.CSVJSON(cellOfValue(in.Input, in.InputLarge)), human.CSVJSON(cellOfValue(in.Value, in.ValueLarge)),
	}
}

// timeCell has a fixed width, so that times sort as text.
func timeCell(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }
