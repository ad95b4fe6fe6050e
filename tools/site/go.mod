// The generator of the site: make site
module github.com/pawl-go/pawl/tools/site

go 1.27.0

require (
	github.com/alecthomas/chroma/v2 v2.27.0
	github.com/pawl-go/pawl v0.0.0
	github.com/yuin/goldmark v1.8.8
)

require (
	github.com/dlclark/regexp2/v2 v2.2.1 // indirect
	golang.org/x/sys v0.51.0 // indirect
)

replace github.com/pawl-go/pawl => ../..
