package messages

import (
	"regexp"
	"strings"
)

// replacement is a phrase that only Pawl's authors would write, and the words that the field writes in its place.
type replacement struct {
	pattern *regexp.Regexp
	usual   string
}

func replace(pattern, usual string) replacement {
	return replacement{regexp.MustCompile(`(?i)\b(?:` + pattern + `)\b`), usual}
}

const determiner = `(?:an?|the|its|each|every|no|this|another|first|next|last|earlier|later|further)`

// phrases have a plain replacement in any text, also in the comments of internal packages.
var phrases = []replacement{
	replace(`(?:go|goes|going|gone|went) on`, "continue"),
	replace(`(?:has|have|had) got`, "received, or has"),
}

// terms are kept out of all texts for users. The code still has some of them as names, and so do commands, metrics and JSON.
var terms = []replacement{
	replace(`(?:come|comes|coming|came) to (?:an?|the|its|that|this|it)`, "reach"),
	replace(`pass(?:es|ed|ing)? over|pass(?:es|ing)? by`, "skip"),
	replace(`(?:take|takes|taken|taking|took)(?: \w+){0,3} back`, "undo, remove, or take over"),
	replace(`(?:go|goes|going|gone|went) back`, "rewind, or return"),
	replace(`replays? (?:that |which )?differs?`, "nondeterministic replay"),
	replace(`(?:code|release|replay|version)s? (?:that |which )?(?:fits?|(?:does|do) not fit)`, "is compatible with"),
	replace(`(?:has|have|had) begun`, "started"),
	replace(`corrected|corrections?`, "fixed, fix"),
	replace(`refusals?`, "declared error, or rejection"),
	replace(`patient`, "retries until it has an answer"),
	replace(determiner+` try`, "attempt"),
	replace(determiner+` cancel`, "cancellation"),
	replace(determiner+` act`, "an operator's command"),
	replace(determiner+` offer`, "event"),
	replace(determiner+` delegate`, "child workflow"),
	replace(`(?:`+determiner+`|open) questions?`, "wait for an event"),
	replace(determiner+` members?`, "field"),
	replace(`keepers?`, "leader"),
	replace(`components?`, "worker"),
}

var (
	linkTarget = regexp.MustCompile(`\]\([^)]*\)`)
	// names are code marks, commands, flags, attributes, paths and other identifiers, which keep their released spelling.
	names = regexp.MustCompile("`[^`]*`|<!--.*?-->|\\{@\\w+ [^}]*\\}|\\$\\{[^}]*|\\{[^} ]*\\}|\\[[\\w.*]+\\]|" +
		`\bpawl components\b|"\w+"|--[\w-]+|\w+=|[\w/]*\w[_./]\w[\w./]*|@\w+|\b[a-z]+[A-Z]\w*`)
	// ordinaryUses are the field's own uses of the words above.
	ordinaryUses = regexp.MustCompile(`(?i)\b(?:try(?: block| statement|/|-)|cancel (?:button|command|function|route)|` +
		`(?:React|Spring|server|client|record) components?|members? of (?:an?|the) (?:cluster|enum|union|role))`)
)

// Dialect returns a complaint for each phrase or term of a text for users that has a more usual word.
func Dialect(text string) []string {
	return append(find(text, phrases), find(text, terms)...)
}

// Phrases is Dialect for a text that may use the names of the code, such as a comment that only contributors read.
func Phrases(text string) []string { return find(text, phrases) }

func find(text string, replacements []replacement) (complaints []string) {
	const gap = " # " // so that the words around a name form no phrase
	text = linkTarget.ReplaceAllString(strings.Join(strings.Fields(text), " "), "")
	text = ordinaryUses.ReplaceAllString(names.ReplaceAllString(text, gap), gap)
	for _, r := range replacements {
		for _, words := range r.pattern.FindAllString(text, -1) {
			complaints = append(complaints, `"`+words+`": write `+r.usual)
		}
	}
	return complaints
}
