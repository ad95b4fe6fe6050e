package cli

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// WordsFlag defines a flag for one or more words with commas between them. Each further use of the flag adds its words.
func WordsFlag(cmd *cobra.Command, words *string, name, usage string) {
	cmd.Flags().StringVar(words, name, "", usage)
	f := cmd.Flags().Lookup(name)
	f.Value = wordsFlag{f.Value}
}

type wordsFlag struct{ pflag.Value }

func (f wordsFlag) Set(words string) error {
	if words == "" { // for checkEmpty
		return f.Value.Set("")
	}
	return f.Value.Set(strings.TrimPrefix(f.String()+","+words, ","))
}

// RefuseRepeats makes the optional texts that a command has so far refuse a second value. It is for filters: a command that used
// only the last value would act on other work than the user has named.
func RefuseRepeats(cmd *cobra.Command) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if _, adds := f.Value.(wordsFlag); !adds && f.Value.Type() == "string" && f.DefValue == "" {
			f.Value = &singleFlag{Value: f.Value}
		}
	})
}

type singleFlag struct {
	pflag.Value
	first string // as it was typed
}

func (f *singleFlag) Set(text string) error {
	if f.first != "" && f.first != text {
		return errors.New("the flag takes only one value, and has one already")
	}
	f.first = text
	return f.Value.Set(text)
}
