package rig

import (
	"archive/zip"
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// EachGolden unpacks the archive of each release in a folder, and reads it in a subtest. Unless newRelease is empty, it
// first adds an archive with that name, of the files that write makes.
func EachGolden(t *testing.T, folder, newRelease string, write func(dir string), read func(t *testing.T, dir string)) {
	if newRelease != "" {
		dir := t.TempDir()
		write(dir)
		must(t, os.MkdirAll(folder, 0o755))
		f, err := os.Create(filepath.Join(folder, newRelease+".zip"))
		must(t, err)
		z := zip.NewWriter(f)
		must(t, errors.Join(z.AddFS(os.DirFS(dir)), z.Close(), f.Close()))
	}
	files, _ := filepath.Glob(folder + "/*.zip")
	if len(files) == 0 {
		t.Fatal("there are no golden data")
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			dir := t.TempDir()
			z, err := zip.OpenReader(file)
			must(t, err)
			must(t, errors.Join(os.CopyFS(dir, z), z.Close()))
			read(t, dir)
		})
	}
}

// RemoveLocks removes the locks and sockets that a killed process has left in a data directory, so that it can be archived.
func RemoveLocks(t testing.TB, data string) {
	sockets, _ := filepath.Glob(data + "/*.sock")
	locks, _ := filepath.Glob(data + "/journal/*lock")
	for _, file := range append(sockets, locks...) {
		must(t, os.Remove(file))
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
