package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
)

// binaries builds the command line for each system from the module that was just
// written: the files are the same as those of go install.
func (r *release) binaries() error {
	sum, err := r.git("show", "HEAD:go.sum")
	if err != nil {
		return err
	}
	for name, text := range map[string]string{
		"go.mod": "module release\n\ngo 1.27.0\n\nrequire " + modulePath + " " + r.version + "\n",
		"go.sum": sum + "\n",
	} {
		if err := os.WriteFile(filepath.Join(r.work, name), []byte(text), 0o644); err != nil {
			return err
		}
	}
	own, err := r.build(target{runtime.GOOS, runtime.GOARCH})
	if err != nil {
		return err
	}
	shared, err := r.shared(own)
	if err != nil {
		return err
	}
	if err := r.contents(own); err != nil {
		return err
	}
	for _, t := range r.targets {
		binary, err := r.build(t)
		if err != nil {
			return err
		}
		if err := r.pack(t, binary, shared); err != nil {
			return err
		}
	}
	return nil
}

// build returns the file of the binary for a system.
func (r *release) build(t target) (string, error) {
	file := filepath.Join(r.work, t.os+"-"+t.arch, "pawl")
	if _, err := os.Stat(file); err == nil {
		return file, nil
	}
	fmt.Println("    ", t)
	known, err := exec.Command("go", "env", "GOMODCACHE", "GOPROXY").Output()
	if err != nil {
		return "", fmt.Errorf("go env: %w", err)
	}
	cache, proxy, _ := strings.Cut(strings.TrimSpace(string(known)), "\n")
	cmd := exec.Command("go", "build", "-mod=mod", "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-o", file, modulePath+"/cmd/pawl")
	cmd.Dir, cmd.Stderr = r.work, os.Stderr
	// A separate cache is used, since the version may have been built before from
	// another commit.
	cmd.Env = append(os.Environ(), "GOOS="+t.os, "GOARCH="+t.arch, "CGO_ENABLED=0", "GOWORK=off", "GOFLAGS=-modcacherw",
		"GOMODCACHE="+filepath.Join(r.work, "modules"), "GONOSUMDB="+modulePath,
		"GOPROXY=file://"+filepath.ToSlash(filepath.Join(r.out, "go"))+",file://"+filepath.ToSlash(filepath.Join(cache, "cache", "download"))+","+proxy)
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("build for %s: %w", t, err)
	}
	return file, nil
}

// shared returns the files in every archive, by name: licences, shell completions, the
// manual page, the guides, the files for deployment, and an example application.
func (r *release) shared(own string) (map[string][]byte, error) {
	files := map[string][]byte{}
	sources, err := r.sources()
	if err != nil {
		return nil, err
	}
	for name, from := range sources {
		text, err := r.git("show", "HEAD:"+from)
		if err != nil {
			return nil, err
		}
		files[name] = []byte(text + "\n")
	}
	const chart = "deploy/helm/pawl/Chart.yaml"
	files[chart] = bytes.ReplaceAll(files[chart], []byte("0.0.0"), []byte(strings.TrimPrefix(r.version, "v")))
	for name, args := range map[string][]string{
		"pawl.1": {"manual"}, "completions/pawl.bash": {"completion", "bash"},
		"completions/_pawl": {"completion", "zsh"}, "completions/pawl.fish": {"completion", "fish"},
	} {
		out, err := exec.Command(own, args...).Output()
		if err != nil {
			return nil, fmt.Errorf("pawl %s: %w", strings.Join(args, " "), err)
		}
		files[name] = out
	}
	return files, nil
}

// sources returns the texts of the checkout that an archive contains, by their names there.
func (r *release) sources() (map[string]string, error) {
	list, err := r.git("ls-tree", "-r", "--name-only", "HEAD", "LICENSE", "NOTICE", "README.md", "SECURITY.md", "docs",
		"deploy/helm", "deploy/monitoring", "deploy/systemd", "examples/python", "sdk/python/pawl")
	example := strings.NewReplacer("examples/python/", "example/", "sdk/python/", "example/") // it needs no installation
	sources := map[string]string{}
	for from := range strings.FieldsSeq(list) {
		if !strings.HasPrefix(from, "docs/") || strings.HasSuffix(from, ".md") {
			sources[example.Replace(from)] = from
		}
	}
	return sources, err
}
