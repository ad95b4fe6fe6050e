package spawn

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// ErrNoHistory is matched when git does not have a released commit, as in a shallow clone or an archive of the source.
var ErrNoHistory = errors.New("the history of the repository is missing: run git fetch --unshallow")

// Released returns the path of the command pawl of a released commit. It builds the command from the
// history of the repository, once for each machine.
func Released(ctx context.Context, commit string) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(cache, "pawl", "released")
	name := filepath.Join(dir, "pawl-"+commit)
	if _, err := os.Stat(name); err == nil {
		return name, nil
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	source, err := os.MkdirTemp(dir, "source-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(source) }() // a remainder only takes room in the cache
	if err := checkOut(ctx, commit, source); err != nil {
		return "", err
	}
	built := filepath.Join(source, "built")
	if err := run(ctx, source, "go", "build", "-buildvcs=false", "-ldflags=-w", "-o", built, "./cmd/pawl"); err != nil {
		return "", err
	}
	return name, os.Rename(built, name)
}

// BuildReleased builds a command of the working tree, named from its root, with the packages of a released commit. It works in the
// empty directory dir, and returns the path of the program.
func BuildReleased(ctx context.Context, commit, pkg, dir string) (string, error) {
	root, err := Root()
	if err != nil {
		return "", err
	}
	if err := checkOut(ctx, commit, dir); err != nil {
		return "", err
	}
	if err := os.CopyFS(filepath.Join(dir, "guest"), os.DirFS(filepath.Join(root, pkg))); err != nil {
		return "", err
	}
	built := filepath.Join(dir, "built")
	return built, run(ctx, dir, "go", "build", "-buildvcs=false", "-trimpath", "-ldflags=-w", "-o", built, "./guest")
}

// checkOut writes the files of a commit into a directory.
func checkOut(ctx context.Context, commit, dir string) error {
	root, err := Root()
	if err != nil {
		return err
	}
	archive := filepath.Join(dir, "source.zip")
	if err := run(ctx, root, "git", "archive", "-0", "-o", archive, commit); err != nil {
		return fmt.Errorf("%w: %w", ErrNoHistory, err)
	}
	z, err := zip.OpenReader(archive)
	if err != nil {
		return err
	}
	return errors.Join(os.CopyFS(dir, z), z.Close())
}
