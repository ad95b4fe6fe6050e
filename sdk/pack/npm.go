package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

func (s system) npmName() string { return "@pawl-go/" + s.os + "-" + s.cpu }

func (p *packer) npmEngine(s system, program []byte) error {
	return p.tarball(files{s.program(): program}, map[string]any{
		"name": s.npmName(), "description": "The engine of the package pawl", "license": "Apache-2.0",
		"os": []string{s.os}, "cpu": []string{s.cpu}, "preferUnplugged": true,
	})
}

// compileTypeScript writes sdk/typescript/dist: modules, and in cjs the same for Jest, and for other tools that cannot require a module.
func (p *packer) compileTypeScript(ctx context.Context) error {
	defer step("compiling the package for TypeScript")()
	if err := os.Setenv("npm_config_include", "dev"); err != nil { // also below npm install --omit=dev
		return err
	}
	dir, err := spawn.TypeScript(ctx)
	if err == nil {
		err = p.command(ctx, "sdk/typescript", nil, "npm", "run", "--silent", "build:cjs")
	}
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, "dist", "cjs", "package.json"), []byte(`{"type": "commonjs"}`+"\n"), 0o644)
}

// npmInPlace adds to the checkout the files that its package.json lists.
func (p *packer) npmInPlace(ctx context.Context, s system, program []byte) error {
	bin := filepath.Join(p.root, "sdk", "typescript", "bin")
	return errors.Join(p.compileTypeScript(ctx), os.MkdirAll(bin, 0o755), os.WriteFile(filepath.Join(bin, s.program()), program, mode(s.program())))
}

// npmWhole writes the package pawl with the engine of one system inside.
func (p *packer) npmWhole(ctx context.Context, s system, program []byte) error {
	return p.npmSDK(ctx, files{"bin/" + s.program(): program}, map[string]any{"os": []string{s.os}, "cpu": []string{s.cpu}})
}

// npmSDK writes the package pawl, with further files and further members of its manifest.
func (p *packer) npmSDK(ctx context.Context, all files, manifest map[string]any) error {
	if err := p.compileTypeScript(ctx); err != nil {
		return err
	}
	err := errors.Join(p.addTree(all, "dist/", "sdk/typescript/dist", ".js", ".ts", ".json"),
		p.add(all, "", "sdk/typescript/README.md", "sdk/typescript/package.json"))
	if err != nil {
		return err
	}
	var members map[string]json.RawMessage // the order of the conditions in exports counts
	if err := json.Unmarshal(all["package.json"], &members); err != nil {
		return err
	}
	for name, value := range members {
		manifest[name] = value
	}
	manifest["name"] = "pawl"
	delete(manifest, "devDependencies")
	delete(manifest, "scripts")
	return p.tarball(all, manifest)
}

func (p *packer) tarball(all files, manifest map[string]any) (err error) {
	manifest["version"] = p.version
	all["package.json"], err = json.MarshalIndent(manifest, "", "  ")
	errs := []error{err, p.add(all, "", "LICENSE", "NOTICE")}
	var archive bytes.Buffer
	zipped := gzip.NewWriter(&archive)
	w := tar.NewWriter(zipped)
	for _, path := range slices.Sorted(maps.Keys(all)) {
		errs = append(errs, w.WriteHeader(&tar.Header{Name: "package/" + path, Mode: int64(mode(path)), Size: int64(len(all[path]))}))
		_, err := w.Write(all[path])
		errs = append(errs, err)
	}
	if err := errors.Join(append(errs, w.Close(), zipped.Close())...); err != nil {
		return err
	}
	return p.write(strings.NewReplacer("@", "", "/", "-").Replace(fmt.Sprintf("%s-%s.tgz", manifest["name"], p.version)), archive.Bytes())
}
