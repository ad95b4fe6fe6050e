package main

import (
	"archive/zip"
	"io"
	"path/filepath"
	"testing"
)

func TestWheelHasNoDataDescriptors(t *testing.T) {
	p := packer{root: "../..", out: t.TempDir(), version: "0.0.0"}
	if err := p.wheel(systems["windows/amd64"], []byte("engine")); err != nil {
		t.Fatal(err)
	}
	wheel, err := zip.OpenReader(filepath.Join(p.out, "pawl_sdk-0.0.0-py3-none-win_amd64.whl"))
	if err != nil {
		t.Fatal(err)
	}
	defer wheel.Close()
	for _, f := range wheel.File {
		r, err := f.Open()
		if err == nil {
			_, err = io.Copy(io.Discard, r) // compares the checksum
		}
		if err != nil || f.Flags&8 != 0 || f.Modified.Year() != 2000 {
			t.Errorf("%s: flags %#x, %v, %v", f.Name, f.Flags, f.Modified, err)
		}
	}
}
