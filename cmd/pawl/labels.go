package main

import (
	"errors"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// labelFlag adds --label to a command that sends a request.
func labelFlag(cmd *cobra.Command) *engine.Labels {
	var labels engine.Labels
	cmd.Flags().Func("label", "a label for limits and lists, as `KEY=VALUE`; may be repeated", func(text string) error {
		key, value, _ := strings.Cut(text, "=")
		if key == "" || value == "" {
			return errors.New("write KEY=VALUE, as in tenant=acme")
		}
		labels = labels.With(key, value)
		header := http.Header{}
		labels.SetHeader(header)
		if arriving := engine.Labels("").WithHeader(header).WithPriorityHeader(header); len(arriving) < len(labels) {
			return errors.New("the server would drop a label: use at most 64 labels, of 7 KiB in all")
		}
		return nil
	})
	return &labels
}
