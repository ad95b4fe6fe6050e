// What makes a release, apart from the module and the other tools: make release VERSION=v0.1.0
module github.com/pawl-go/pawl/tools/release

go 1.27.0

require (
	github.com/google/rpmpack v0.7.1
	golang.org/x/mod v0.44.0
)

require (
	github.com/cavaliergopher/cpio v1.0.1 // indirect
	github.com/klauspost/compress v1.18.0 // indirect
	github.com/klauspost/pgzip v1.2.6 // indirect
	github.com/ulikunitz/xz v0.5.12 // indirect
)
