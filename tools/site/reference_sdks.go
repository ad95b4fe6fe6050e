package main

import (
	"cmp"
	"fmt"
	"html"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// The packages are indented evenly, so their declarations can be found without a parser for each language.

// declaration is a statement, with the comment and the annotations above it.
type declaration struct{ comment, annotations, text string }

var annotation = regexp.MustCompile(`^@[\w.]+(\(.*\))?$`)

// ofTheEngine matches the members that a language cannot hide, and that only the package uses.
var ofTheEngine = regexp.MustCompile(`\b(Message|Fields|Codec|Run|Link)\b|__init__.*\bWork\[`)

var patterns = map[string]*regexp.Regexp{}

// re compiles a pattern once.
func re(pattern string) *regexp.Regexp {
	if patterns[pattern] == nil {
		patterns[pattern] = regexp.MustCompile(pattern)
	}
	return patterns[pattern]
}

// declarations splits code at the lines that have exactly this indentation.
func declarations(code, indent string) (all []declaration) {
	var next declaration
	starts := re(`(?m)^`+indent+`[^\s})\]]`).FindAllStringIndex(code, -1)
	for i, start := range starts {
		end := len(code)
		if i+1 < len(starts) {
			end = starts[i+1][0]
		}
		switch text := strings.TrimSpace(outdent(code[start[0]:end], indent)); {
		case strings.HasPrefix(text, "/**"):
			next.comment = re(`(?m)^/\*\* ?|^ \*( |$)|\s*\*/$`).ReplaceAllString(text, "")
		case annotation.MatchString(text):
			next.annotations += text + "\n"
		default:
			next.text = text
			all, next = append(all, next), declaration{}
		}
	}
	return all
}

func outdent(text, indent string) string {
	return re(`(?m)^`+indent).ReplaceAllString(text, "")
}

// head returns a declaration up to the first of some characters that stands outside of brackets.
func head(text, ends string) string {
	depth := 0
	for i, c := range text {
		switch {
		case c == '(' || c == '[':
			depth++
		case c == ')' || c == ']':
			depth--
		case depth == 0 && strings.ContainsRune(ends, c):
			return strings.TrimSpace(text[:i])
		}
	}
	return text
}

// submatch returns the first group of a match, or "".
func submatch(pattern, text string) string {
	if m := re(pattern).FindStringSubmatch(text); m != nil {
		return m[1]
	}
	return ""
}

// typeScriptNames reads the compiled declarations, which have no bodies and no internal names.
func typeScriptNames(tree fs.FS) (all []entry, _ error) {
	const dir = "sdk/typescript/dist"
	index, err := fs.ReadFile(tree, dir+"/index.d.ts")
	if err != nil {
		return nil, err
	}
	exports := re(`\{ (.*) \} from '(.*)\.js'`).FindAllStringSubmatch(string(index), -1)
	for _, export := range append(exports, []string{"", "explore, advance, fixture, ExploreOptions, Report", "testing"}) {
		for name := range strings.SplitSeq(strings.ReplaceAll(export[1], "type ", ""), ", ") {
			overloads, err := typeScriptExport(tree, path.Join(dir, export[2]), name)
			if err != nil {
				return nil, err
			}
			all = append(all, overloads...)
		}
	}
	return byName(all), nil
}

// typeScriptExport returns the declarations of a name that a module exports, or passes on from another.
func typeScriptExport(tree fs.FS, module, name string) (all []entry, _ error) {
	code, err := fs.ReadFile(tree, module+".d.ts")
	if err != nil {
		return nil, err
	}
	for _, d := range declarations(string(code), "") {
		if submatch(`^export (?:declare )?(?:abstract )?\w+ (\w+)`, d.text) == name && !onlyRefuses(d) {
			all = append(all, typeScriptEntry(name, d))
		}
	}
	if all == nil {
		other := submatch(`(?m)^import .*\b`+name+`\b.* from '(.*)\.js'`, string(code))
		if other == "" {
			return nil, fmt.Errorf("%s does not declare %s", module, name)
		}
		return typeScriptExport(tree, path.Join(path.Dir(module), other), name)
	}
	return all, nil
}

// onlyRefuses reports whether a declaration is an overload that only causes a compile error.
func onlyRefuses(d declaration) bool { return strings.HasSuffix(d.text, "DecimalResult<T>;") }

func typeScriptEntry(name string, d declaration) entry {
	e := entry{name: name, signature: re(`^export (declare )?|;$`).ReplaceAllString(d.text, ""), comment: d.comment}
	if first, body, ok := strings.Cut(e.signature, " {\n"); ok && submatch(`^(abstract class|class|interface) `, first) != "" {
		e.signature = first
		for _, m := range declarations(strings.TrimSuffix(body, "}"), "    ") {
			if name := submatch(`^(?:(?:static|readonly|get|protected) )*(\w+)[?:(<]`, m.text); name != "" && !ofTheEngine.MatchString(m.text) && !onlyRefuses(m) {
				e.members = append(e.members, typeScriptEntry(name, m))
			}
		}
	}
	return e
}

func pythonNames(tree fs.FS) (all []entry, _ error) {
	const dir = "sdk/python/pawl"
	index, err := fs.ReadFile(tree, dir+"/__init__.py")
	if err != nil {
		return nil, err
	}
	imports := re(`(?m)^from \.(\S+) import ([\w, ]+)`).FindAllStringSubmatch(string(index), -1)
	for _, from := range append(imports, []string{"", "testing", "explore, advance, Report"}) {
		code, err := fs.ReadFile(tree, path.Join(dir, strings.ReplaceAll(from[1], ".", "/")+".py"))
		if err != nil {
			return nil, err
		}
		for name := range strings.SplitSeq(from[2], ", ") {
			if words := strings.Fields(name); !strings.HasPrefix(words[len(words)-1], "_") {
				all = append(all, pythonEntries(string(code), "", words[0])...)
			}
		}
	}
	return byName(all), nil
}

// pythonEntries returns the declarations whose names match a pattern.
func pythonEntries(code, indent, pattern string) (all []entry) {
	for _, d := range declarations(code, indent) {
		name := submatch(`^(?:async def |def |class )?(`+pattern+`)(?:[(:]| =)`, d.text)
		if name == "" {
			continue
		}
		if submatch(`^(async def|def|class) `, d.text) == "" { // a field or a constant
			line, _, _ := strings.Cut(d.text, "\n")
			all = append(all, entry{name: name, signature: line, comment: submatch(regexp.QuoteMeta(line)+`\n *"""([^\n]*)"""`, code)})
			continue
		}
		e := entry{name: name, signature: head(d.text, ":")}
		body := d.text[len(e.signature)+1:]
		if doc := re(`(?s)^(?: *#[^\n]*)?\s*r?"""(.*?)"""`).FindStringSubmatch(body); doc != nil {
			e.comment, body = re(`(?m)^(\w+): `).ReplaceAllString(outdent(doc[1], "    "), "- `$1`: "), body[len(doc[0]):]
		}
		if strings.HasPrefix(e.signature, "class ") {
			e.members = slices.DeleteFunc(pythonEntries(body, "    ", `[a-zA-Z]\w*|__init__`), func(m entry) bool { return ofTheEngine.MatchString(m.signature) })
		}
		if !strings.Contains(d.annotations, "@overload") && slices.ContainsFunc(all, func(o entry) bool { return o.name == name }) {
			e.signature = "" // that of the implementation
		}
		all = append(all, e)
	}
	return all
}

func javaNames(tree fs.FS) (all []entry, _ error) {
	files, _ := fs.Glob(tree, "sdk/java/src/pawl/*.java") // the pattern is valid
	for _, file := range files {
		code, err := fs.ReadFile(tree, file)
		if err != nil {
			return nil, err
		}
		all = append(all, javaEntries(string(code), "", false)...)
	}
	return byName(all), nil
}

// javaEntries returns the public declarations.
func javaEntries(code, indent string, inInterface bool) (all []entry) {
	for _, d := range declarations(code, indent) {
		signature := head(d.text, "{;=")
		isPublic := inInterface && !strings.HasPrefix(signature, "//") || strings.Contains(signature, "public ") || strings.HasPrefix(signature, "protected ")
		if !isPublic || strings.Contains(d.annotations, "@Override") && d.comment == "" {
			continue
		}
		typeName := submatch(`\b(?:class|interface|record|enum) (\w+)`, signature)
		e := entry{name: cmp.Or(typeName, submatch(`(\w+)\(`, signature), submatch(`(\w+)$`, signature)), signature: signature, comment: fromJavadoc(d.comment)}
		switch {
		case typeName != "" && (indent != "" || strings.Contains(signature, "enum ")) && strings.Count(d.text, "\n") < 16:
			e.signature = d.text // short enough to show with its members
		case typeName != "":
			e.members = javaEntries(d.text, "  ", strings.Contains(signature, "interface "))
		}
		all = append(all, e)
	}
	return all
}

func fromJavadoc(text string) string {
	for _, rule := range [][2]string{
		{`(?s)<pre>\{@code\n(.*?)\n *\}</pre>`, "\n```java\n$1\n```\n"},
		{`\{@(?:code|link)\s+#?((?:[^{}]|\{[^{}]*\})*)\}`, "`$1`"},
		{"(`\\w+)#", "$1."},
		{`</?(p|ul)>`, ""},
		{` *<li>`, "- "},
		{`(?m)^@param (\S+) `, "- `$1`: "},
		{`(?m)^@throws (\S+) `, "- throws `$1` "},
		{`(?m)^@return `, "- returns "},
	} {
		text = re(rule[0]).ReplaceAllString(text, rule[1])
	}
	return html.UnescapeString(text)
}
