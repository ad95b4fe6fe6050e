package main

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
)

const metadata = `Metadata-Version: 2.1
Name: pawl-sdk
Version: %s
Summary: Objects that survive crashes: durable actors with plain fields, typed calls and no server to set up
Project-URL: Source, https://github.com/pawl-go/pawl
License: Apache-2.0
Classifier: Programming Language :: Python :: 3.15
Classifier: Typing :: Typed
Requires-Python: >=3.15
Description-Content-Type: text/markdown

%s`

func (p *packer) wheel(s system, program []byte) error {
	name := "pawl_sdk-" + p.version
	info := name + ".dist-info/"
	all, readme := files{
		"pawl/bin/" + s.program(): program,
		info + "entry_points.txt": []byte("[console_scripts]\npawl = pawl.__main__:main\n"),
		info + "WHEEL": fmt.Appendf(nil, "Wheel-Version: 1.0\nGenerator: pawl\nRoot-Is-Purelib: false\nTag: py3-none-%s\n",
			strings.ReplaceAll(s.wheel, ".", "\nTag: py3-none-")),
	}, files{}
	err := errors.Join(p.addTree(all, "pawl/", "sdk/python/pawl", ".py", ".typed"),
		p.add(all, info, "LICENSE", "NOTICE"), p.add(readme, "", "sdk/python/README.md"))
	if err != nil {
		return err
	}
	all[info+"METADATA"] = fmt.Appendf(nil, metadata, p.version, readme["README.md"])
	paths, record := slices.Sorted(maps.Keys(all)), info+"RECORD"
	for _, path := range paths {
		sum := sha256.Sum256(all[path])
		all[record] = fmt.Appendf(all[record], "%s,sha256=%s,%d\n", path, base64.RawURLEncoding.EncodeToString(sum[:]), len(all[path]))
	}
	all[record] = append(all[record], record+",,\n"...)
	archive, err := all.zip(append(paths, record))
	if err != nil {
		return err
	}
	return p.write(name+"-py3-none-"+s.wheel+".whl", archive)
}

// zip returns an archive of the files, in the order of paths. The sizes stand in the headers, since
// PyPI refuses the data descriptors that zip.Writer.Create writes.
func (f files) zip(paths []string) ([]byte, error) {
	const version, firstOf2000 = 20, (2000-1980)<<9 | 1<<5 | 1 // in the formats of ZIP
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	for _, path := range paths {
		var packed bytes.Buffer
		deflate, _ := flate.NewWriter(&packed, flate.DefaultCompression) // the level is valid
		_, err := deflate.Write(f[path])
		if err = errors.Join(err, deflate.Close()); err != nil {
			return nil, err
		}
		h := &zip.FileHeader{
			Name: path, Method: zip.Deflate, CreatorVersion: version, ReaderVersion: version,
			ModifiedDate: firstOf2000, //nolint:staticcheck // CreateRaw ignores Modified
			CRC32:        crc32.ChecksumIEEE(f[path]), CompressedSize64: uint64(packed.Len()), UncompressedSize64: uint64(len(f[path])),
		}
		h.SetMode(mode(path))
		file, err := w.CreateRaw(h)
		if err == nil {
			_, err = packed.WriteTo(file)
		}
		if err != nil {
			return nil, err
		}
	}
	err := w.Close()
	return archive.Bytes(), err
}
