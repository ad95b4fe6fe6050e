package human

import (
	"regexp"
	"strings"
)

// Usage lists the names that some runs have in common.
type Usage struct {
	Names []string
	Runs  int
}

// A place in the names holds ids if it has more rare words than these bounds. Different steps usually differ in their first word.
const mostRareWords, mostRareFirstWords = 2, 20

var (
	wordOrSign = regexp.MustCompile(`(?s)[\pL\pN]+|.`)
	wholeWord  = regexp.MustCompile(`^[\pL\pN]+$`)
	partsOfID  = regexp.MustCompile(`\*([-_:]\*)+`)
)

// Patterns returns each name with * in place of its ids: "ship/*" for "ship/17". Only a comparison of the runs shows which word is an
// id. Among the names with the same beginning, a word is rare if fewer than half of the runs have it, and many rare words are ids.
func Patterns(usages []Usage) map[string]string {
	var all []*patternedName
	byText := map[string]*patternedName{}
	for i := range usages {
		for _, text := range usages[i].Names {
			if byText[text] == nil {
				byText[text] = &patternedName{words: wordOrSign.FindAllString(text, -1)}
				all = append(all, byText[text])
			}
			byText[text].usages = append(byText[text].usages, &usages[i])
		}
	}
	replaceIDs(all, 0)
	patterns := make(map[string]string, len(byText))
	for text, name := range byText {
		patterns[text] = partsOfID.ReplaceAllString(strings.Join(name.words, ""), "*")
	}
	return patterns
}

type patternedName struct {
	words  []string
	usages []*Usage
}

// replaceIDs handles names whose words before a place are equal.
func replaceIDs(names []*patternedName, place int) {
	if len(names) <= mostRareWords {
		return
	}
	byWord := map[string][]*patternedName{}
	for _, name := range names {
		if place < len(name.words) {
			byWord[name.words[place]] = append(byWord[name.words[place]], name)
		}
	}
	var rare []string
	runs := runsWith(names)
	for word, namesakes := range byWord {
		if wholeWord.MatchString(word) && 2*runsWith(namesakes) < runs {
			rare = append(rare, word)
		}
	}
	if len(rare) > mostRareFirstWords || len(rare) > mostRareWords && place > 0 {
		for _, word := range rare {
			for _, name := range byWord[word] {
				name.words[place] = "*"
			}
			byWord["*"] = append(byWord["*"], byWord[word]...)
			delete(byWord, word)
		}
	}
	for _, namesakes := range byWord {
		replaceIDs(namesakes, place+1)
	}
}

// runsWith counts the runs that have any of some names.
func runsWith(names []*patternedName) (runs int) {
	counted := map[*Usage]bool{}
	for _, name := range names {
		for _, usage := range name.usages {
			if !counted[usage] {
				counted[usage], runs = true, runs+usage.Runs
			}
		}
	}
	return runs
}

// Matches reports whether a name fits a pattern, in which * stands for any text.
func Matches(pattern, name string) bool {
	parts := strings.Split(pattern, "*")
	if len(parts) == 1 {
		return pattern == name
	}
	rest, ok := strings.CutPrefix(name, parts[0])
	for _, part := range parts[1 : len(parts)-1] {
		if ok {
			_, rest, ok = strings.Cut(rest, part)
		}
	}
	return ok && strings.HasSuffix(rest, parts[len(parts)-1])
}
