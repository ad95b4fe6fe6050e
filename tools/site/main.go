// Command site turns the guides of a checkout into plain HTML, with a search and llms.txt. The
// result works from any directory of a web server, and from the disk.
//
// It begins with README.md and the pages that docs/README.md lists, which are its menu, and follows
// their links: each text, source file and directory that they reach becomes a page. It adds references that it
// generates from the doc comments of the four SDKs and from the help of the command pawl. It needs npm, for the
// declarations of TypeScript and for two libraries that run in the browser: Mermaid draws the diagrams, and MiniSearch
// searches, with the synonyms of the glossary.
//
//	make site
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
)

func main() {
	root := flag.String("root", "../..", "directory of the checkout")
	out := flag.String("out", "../../dist/site", "directory for the site")
	flag.Parse()
	log.SetFlags(0)
	dir, err := filepath.Abs(*out)
	if err != nil {
		log.Fatal("site: ", err)
	}
	s, err := buildCheckout(context.Background(), *root)
	if err == nil {
		err = s.write(dir)
	}
	if err != nil {
		log.Fatal("site: ", err)
	}
	for _, p := range s.pages {
		for _, link := range s.brokenLinks(p) {
			log.Printf("%s: the link to %s leads nowhere", p.Source, link)
		}
		for _, line := range p.sketches {
			log.Printf("%s: not compiled: %s", p.Source, line)
		}
	}
	fmt.Printf("%d pages: open %s\n", len(s.pages), filepath.Join(dir, "index.html"))
}

// buildCheckout builds the site of a checkout, which it makes the working directory.
func buildCheckout(ctx context.Context, root string) (*site, error) {
	if err := os.Chdir(root); err != nil {
		return nil, err
	}
	references, err := generate(ctx)
	if err != nil {
		return nil, err
	}
	return build(os.DirFS("."), references...)
}

func (s *site) write(dir string) error {
	for name, content := range s.files {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(file, content, 0o644); err != nil {
			return err
		}
	}
	return nil
}
