package initcmd

import (
	"embed"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"
	"text/template"
)

// languages is in the order of the arguments of the templates' function code.
var languages = []string{"go", "typescript", "python", "java"}

//go:generate go test -run TestProgramsMatchTheTutorials -update

//go:embed generated templates
var embedded embed.FS

// files are the texts of a project, by their paths with slashes.
type files map[string]string

// projectFiles returns a project whose pages have the commands for an operating system, which goos names as runtime.GOOS does.
func projectFiles(language, goos string) (files, error) {
	project := files{}
	for _, name := range []string{"README.md", "AGENTS.md", "Dockerfile", ".dockerignore", ".gitignore"} {
		text, err := render(language, goos, strings.TrimPrefix(name, "."), nil)
		if err != nil {
			return nil, err
		}
		project[name] = text
	}
	return project, errors.Join(project.addFolder("generated/"+language), project.addFolder("templates/"+language))
}

// addFolder adds the files of an embedded folder. Their suffix .txt keeps Go from treating them as packages and modules.
func (f files) addFolder(folder string) error {
	return fs.WalkDir(embedded, folder, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := embedded.ReadFile(file)
		f[strings.TrimSuffix(strings.TrimPrefix(file, folder+"/"), ".txt")] = string(text)
		return err
	})
}

// render executes templates/NAME.tmpl with the definitions of a language. On Windows, those in the folder powershell replace the commands for a POSIX shell.
func render(language, goos, name string, data any) (string, error) {
	file := "templates/" + name + ".tmpl"
	sources := []string{file, "templates/" + language + ".tmpl", "templates/posix.tmpl"}
	if goos == "windows" {
		sources = append(sources, "templates/powershell/common.tmpl", "templates/powershell/"+language+".tmpl")
	}
	parsed, err := template.New(path.Base(file)).Funcs(template.FuncMap{
		"language": func() string { return language },
		"code":     func(spellings ...string) string { return "`" + spellings[slices.Index(languages, language)] + "`" },
		"page": func(page string) string {
			return "[" + page + "](https://github.com/pawl-go/pawl/blob/main/" + page + ")"
		},
	}).ParseFS(embedded, sources...)
	if err != nil {
		return "", err
	}
	var text strings.Builder
	err = parsed.Execute(&text, data)
	return text.String(), err
}
