package spawn

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// TypeScript compiles the package for TypeScript if its sources have changed, and returns its
// directory. Programs in the directories of projects can then import "pawl".
func TypeScript(ctx context.Context, projects ...string) (string, error) {
	root, err := Root()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(root, "sdk", "typescript")
	if err := NPM(ctx, dir); err != nil {
		return "", err
	}
	for _, project := range projects {
		link := filepath.Join(project, "node_modules", "pawl")
		if _, err := os.Stat(link); err != nil {
			_ = os.Remove(link) // that of a checkout that has moved
		}
		if err := errors.Join(os.MkdirAll(filepath.Dir(link), 0o755), os.Symlink(dir, link)); err != nil && !errors.Is(err, fs.ErrExist) {
			return "", err
		}
	}
	entries, _ := filepath.Glob(filepath.Join(dir, "src", "*.ts"))
	layers, _ := filepath.Glob(filepath.Join(dir, "src", "*", "*.ts"))
	return dir, remake(ctx, dir, append(entries, layers...), "dist", "npm", "run", "build")
}

// PythonPath returns the variable of the environment with which Python can import pawl.
func PythonPath(root string) string { return "PYTHONPATH=" + filepath.Join(root, "sdk", "python") }
