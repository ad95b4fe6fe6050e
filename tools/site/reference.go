package main

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// reference is a page that the tree does not have, since it is made of doc comments or help texts.
type reference struct {
	source   string // its place beside the files of the tree
	markdown []byte
}

// entry is a public name with its declaration and its comment.
type entry struct {
	name      string
	signature string // of all overloads
	comment   string // Markdown
	members   []entry
}

// generate installs and builds what the site needs beside the tree, and returns the references. It works in the root of the checkout.
func generate(ctx context.Context) ([]reference, error) {
	if err := spawn.NPM(ctx, "tools/site"); err != nil {
		return nil, fmt.Errorf("install Mermaid and MiniSearch: %w", err)
	}
	if _, err := spawn.TypeScript(ctx); err != nil {
		return nil, fmt.Errorf("compile the package for TypeScript: %w", err)
	}
	var all []reference
	for _, sdk := range []struct {
		language, fence string
		read            func(fs.FS) ([]entry, error)
	}{{"Go", "go", goNames}, {"TypeScript", "ts", typeScriptNames}, {"Python", "python", pythonNames}, {"Java", "java", javaNames}} {
		names, err := sdk.read(os.DirFS("."))
		if err != nil {
			return nil, fmt.Errorf("read the names of %s: %w", sdk.language, err)
		}
		page := fmt.Appendf(nil, "# All names in %s\n\nThis page is generated from the doc comments of the package. [The tutorial](../%s.md) shows how to begin.\n\n",
			sdk.language, strings.ToLower(sdk.language))
		all = append(all, reference{"docs/api/" + strings.ToLower(sdk.language) + ".md", describe(page, names, sdk.fence, "")})
	}
	commands, err := describeCommands(ctx)
	return append(all, reference{"docs/api/commands.md", commands}), err
}

// describe appends a section for each entry, with subsections for its members.
func describe(page []byte, entries []entry, fence, owner string) []byte {
	for _, e := range merged(entries, fence) {
		if owner == "" {
			page = fmt.Appendf(page, "## `%s`\n\n", e.name)
		} else {
			page = fmt.Appendf(page, "### `%s.%s`\n\n", owner, e.name)
		}
		if e.signature != "" {
			page = fmt.Appendf(page, "```%s\n%s\n```\n\n", fence, e.signature)
		}
		page = describe(fmt.Appendf(page, "%s\n\n", e.comment), e.members, fence, e.name)
	}
	return page
}

// merged joins the overloads of each name. One with a comment of its own stays above that comment.
func merged(entries []entry, fence string) (all []entry) {
	for _, e := range entries {
		switch i := slices.IndexFunc(all, func(other entry) bool { return other.name == e.name }); {
		case i < 0:
			all = append(all, e)
		case all[i].comment != "" && e.comment != "" && e.signature != "":
			all[i].comment += fmt.Sprintf("\n\n```%s\n%s\n```\n\n%s", fence, e.signature, e.comment)
		default:
			all[i].signature = strings.TrimSpace(all[i].signature + "\n" + e.signature)
			all[i].comment = strings.TrimSpace(all[i].comment + "\n\n" + e.comment)
		}
	}
	return all
}

func byName(entries []entry) []entry {
	slices.SortStableFunc(entries, func(a, b entry) int { return strings.Compare(strings.ToLower(a.name), strings.ToLower(b.name)) })
	return entries
}
