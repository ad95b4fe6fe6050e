package main

import (
	"encoding/json"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
)

// glossary is the page from which the search takes its synonyms.
const glossary = "docs/concepts/glossary.md"

// searchable is a section as assets/search.js indexes it.
type searchable struct {
	URL      string `json:"url"`
	Title    string `json:"title"`
	Heading  string `json:"heading"`
	Text     string `json:"text"`
	Keywords string `json:"keywords"` // from the contents and the glossary
}

// term is an entry of the glossary.
type term struct {
	Word     string   `json:"word"`
	Synonyms []string `json:"synonyms"` // the list after "Elsewhere:"
	Names    []string `json:"names"`    // in the Go SDK
	URL      string   `json:"url"`      // of the section that explains the word, if the word is a link
}

var (
	glossaryEntry = regexp.MustCompile(`(?m)^- \*\*\[?([^*\]]+)(?:\]\(([^)#]+)#?([^)]*)\))?\*\*(.*(?:\n .*)*)`)
	nameInCode    = regexp.MustCompile("`(\\w+)`")
)

func (s *site) glossaryTerms() []term {
	terms := []term{}
	for _, m := range glossaryEntry.FindAllStringSubmatch(string(s.files[glossary]), -1) {
		t, file, id, definition := term{Word: m[1], Synonyms: []string{}, Names: []string{}}, m[2], m[3], m[4]
		if list := submatch(`Elsewhere: ([^.]+)\.`, definition); list != "" {
			t.Synonyms = strings.Split(list, ", ")
		}
		for _, name := range nameInCode.FindAllStringSubmatch(definition, -1) {
			t.Names = append(t.Names, name[1])
		}
		if source := path.Join(path.Dir(glossary), file); file != "" && s.has(source) {
			p := s.page(source)
			if id == "" {
				id = p.Sections[0].ID
			}
			t.URL = p.URL() + "#" + id
		}
		terms = append(terms, t)
	}
	return terms
}

// indexForSearch writes a script, since a page on the disk may not fetch JSON.
func (s *site) indexForSearch() error {
	terms, keywords := s.glossaryTerms(), map[string]string{}
	for _, t := range terms {
		keywords[t.URL] += strings.Join(slices.Concat([]string{t.Word}, t.Synonyms, t.Names), " ") + " "
	}
	var sections []searchable
	for _, p := range s.pages {
		if !p.IsText() {
			continue
		}
		for i, x := range p.Sections {
			url := p.URL() + "#" + x.ID
			if i == 0 {
				keywords[url] += p.purpose
			}
			sections = append(sections, searchable{url, p.Title, x.Heading, x.Text, keywords[url]})
		}
	}
	b, err := json.Marshal(map[string]any{"sections": sections, "glossary": terms})
	s.files["assets/sections.js"] = fmt.Appendf(nil, "window.manual = %s\n", b)
	return err
}
