package spawn

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// QuickJVM holds the options of a JVM that lives for seconds. They save most of its processor time.
var QuickJVM = []string{"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"}

// Classes is the directory beside the sources into which Java compiles them.
const Classes = ".classes"

// Java compiles the package for Java and then the sources below dir, if they have changed. It
// returns the class path of both and of the libraries, which come from Maven.
func Java(ctx context.Context, dir string, libraries ...string) (string, error) {
	root, err := Root()
	if err != nil {
		return "", err
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return "", err
	}
	sdk := filepath.Join(root, "sdk", "java", "src")
	if err := javac(ctx, sdk, nil); err != nil {
		return "", err
	}
	path := strings.Join(append([]string{filepath.Join(dir, Classes), filepath.Join(sdk, Classes)}, libraries...), string(os.PathListSeparator))
	flags := []string{"-cp", path, "-parameters"}
	if len(libraries) > 0 {
		flags = append(flags, "-proc:full") // Spring's processor describes the properties of the starter
	}
	return path, javac(ctx, dir, []string{filepath.Join(sdk, Classes, stampFile)}, flags...)
}

// JavaCommand compiles as Java does, and returns the command of a quick JVM without its main class.
func JavaCommand(ctx context.Context, dir string, libraries ...string) ([]string, error) {
	path, err := Java(ctx, dir, libraries...)
	return slices.Clip(slices.Concat([]string{"java"}, QuickJVM, []string{"-cp", path})), err
}

// javac compiles the sources below dir if they, or further files, have changed. It leaves out the projects of Maven below dir.
func javac(ctx context.Context, dir string, further []string, flags ...string) error {
	var sources []string
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, _ error) error { // other processes install there; javac reports missing sources
		if path != dir && entry.IsDir() {
			if _, err := os.Stat(filepath.Join(path, "pom.xml")); err == nil {
				return fs.SkipDir
			}
		}
		if filepath.Ext(path) == ".java" {
			sources = append(sources, path)
		}
		return nil
	})
	for _, option := range QuickJVM {
		flags = append(flags, "-J"+option)
	}
	flags = append(flags, "--release", "25", "-encoding", "UTF-8", "-g", "-d", Classes)
	if err := remake(ctx, dir, append(further, sources...), Classes, "javac", append(flags, sources...)...); err != nil {
		return fmt.Errorf("compile %s with a JDK 25 or newer: %w", dir, err)
	}
	return nil
}

// Maven makes sure that the dependencies of dir/pom.xml are installed, and returns them as a part of a class path.
func Maven(ctx context.Context, dir string) (string, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	return filepath.Join(dir, ".packages", "*"), install(ctx, dir, "pom.xml", ".packages", "mvn", "-q", "-B", "dependency:copy-dependencies", "-DoutputDirectory=.packages")
}
