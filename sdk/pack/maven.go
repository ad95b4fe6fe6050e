package main

import (
	"bytes"
	"context"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"text/template"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

//go:embed pom.xml.tmpl
var pomTemplate string

const (
	starter = "pawl-spring-boot-starter"
	fixture = "pawl-test"
)

func classifier(system string) string { return strings.ReplaceAll(system, "/", "-") }

// engineJar writes the jar of one system. Main.java unpacks the program into a directory that is named by its sum.
func (p *packer) engineJar(ctx context.Context, name string, program []byte) error {
	dir := "META-INF/pawl/" + classifier(name) + "/"
	return p.jar(ctx, "pawl-engine", "-"+classifier(name), "", files{dir + systems[name].program(): program, dir + "sha256": fmt.Appendf(nil, "%x", sha256.Sum256(program))})
}

// javaSDK writes the jars that all systems share, and the POMs. Maven adds the engine of the system on which it runs.
func (p *packer) javaSDK(ctx context.Context, names []string) error {
	defer step("compiling the jars and their documentation")()
	spring := filepath.Join(p.root, "sdk", "java", "spring")
	libraries, err := spawn.Maven(ctx, spring)
	if err != nil {
		return err
	}
	for _, dir := range []string{"spring", "fixture"} {
		if _, err := spawn.Java(ctx, filepath.Join(p.root, "sdk", "java", dir, "src"), libraries); err != nil {
			return err
		}
	}
	listeners := files{}
	resources := files{"META-INF/spring/org.springframework.boot.autoconfigure.AutoConfiguration.imports": []byte("pawl.spring.PawlAutoConfiguration\n")}
	return errors.Join(
		p.library(ctx, "pawl", "sdk/java/src", "pawl", libraries, files{}),
		p.add(resources, "META-INF/", path.Join("sdk/java/spring/src", spawn.Classes, "META-INF/*.json")),
		p.library(ctx, starter, "sdk/java/spring/src", "pawl/spring", libraries, resources),
		p.add(listeners, "META-INF/", "sdk/java/fixture/resources/META-INF/spring.factories"),
		p.add(listeners, "META-INF/services/", "sdk/java/fixture/resources/META-INF/services/*"),
		p.library(ctx, fixture, "sdk/java/fixture/src", "pawl/test", libraries, listeners),
		p.pom(ctx, "pawl", names), p.pom(ctx, "pawl-engine", nil), p.pom(ctx, starter, nil), p.pom(ctx, fixture, nil))
}

// library writes the classes of a package with its resources, its sources and its documentation.
func (p *packer) library(ctx context.Context, artifact, dir, pkg, libraries string, all files) error {
	sources := files{}
	if err := errors.Join(p.add(all, pkg+"/", path.Join(dir, spawn.Classes, pkg, "*.class")), p.add(sources, pkg+"/", path.Join(dir, pkg, "*.java"))); err != nil {
		return err
	}
	pages, err := p.javadoc(ctx, dir, pkg, libraries)
	if err != nil {
		return err
	}
	module := "Automatic-Module-Name: " + strings.ReplaceAll(pkg, "/", ".") + "\n"
	return errors.Join(p.jar(ctx, artifact, "", module, all), p.jar(ctx, artifact, "-sources", "", sources), p.jar(ctx, artifact, "-javadoc", "", pages))
}

func (p *packer) javadoc(ctx context.Context, dir, pkg, libraries string) (files, error) {
	out, err := os.MkdirTemp("", "pawl-javadoc")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(out) }() // it is temporary
	classes := filepath.Join(p.root, "sdk", "java", "src", spawn.Classes) + string(os.PathListSeparator) + libraries
	err = p.command(ctx, dir, nil, "javadoc", "-quiet", "-notimestamp", "-Xdoclint:none", "-encoding", "UTF-8",
		"-classpath", classes, "-sourcepath", ".", "-d", out, strings.ReplaceAll(pkg, "/", "."))
	if err != nil {
		return nil, err
	}
	pages, tree := files{}, os.DirFS(out)
	return pages, fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			pages[name], err = fs.ReadFile(tree, name)
		}
		return err
	})
}

func (p *packer) jar(ctx context.Context, artifact, suffix, attributes string, all files) error {
	const manifest = "META-INF/MANIFEST.MF"
	if err := p.add(all, "META-INF/", "LICENSE", "NOTICE"); err != nil {
		return err
	}
	paths := append([]string{manifest}, slices.Sorted(maps.Keys(all))...)
	all[manifest] = []byte("Manifest-Version: 1.0\nImplementation-Version: " + p.version + "\n" + attributes)
	archive, err := all.zip(paths)
	if err != nil {
		return err
	}
	return p.publish(ctx, artifact, suffix+".jar", archive)
}

func (p *packer) pom(ctx context.Context, artifact string, names []string) error {
	var engines []map[string]string
	for _, name := range names {
		engines = append(engines, map[string]string{"Classifier": classifier(name), "Activation": systems[name].maven})
	}
	var pom bytes.Buffer
	if err := template.Must(template.New("").Parse(pomTemplate)).Execute(&pom, map[string]any{"Artifact": artifact, "Version": p.version, "Engines": engines}); err != nil {
		return err
	}
	return p.publish(ctx, artifact, ".pom", pom.Bytes())
}

// publish writes a file of the repository, with the checksums and the signature that Maven Central asks for.
func (p *packer) publish(ctx context.Context, artifact, suffix string, content []byte) error {
	name := filepath.Join("maven", "io", "github", "pawl-go", artifact, p.version, artifact+"-"+p.version+suffix)
	file, err := filepath.Abs(filepath.Join(p.out, name))
	if err != nil {
		return err
	}
	err = errors.Join(p.write(name, content),
		os.WriteFile(file+".sha1", fmt.Appendf(nil, "%x", sha1.Sum(content)), 0o644),
		os.WriteFile(file+".md5", fmt.Appendf(nil, "%x", md5.Sum(content)), 0o644))
	if err != nil || p.key == "" {
		return err
	}
	return p.command(ctx, "", nil, "gpg", "--yes", "--armor", "--local-user", p.key, "--detach-sign", file)
}
