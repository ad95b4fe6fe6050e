// Package test deploys the files of a release as the guides say. Its machines are namespaces with a
// real systemd (boot.sh), which need Debian or a relative, and root.
//
//	go test -v .                       builds a release of the last commit first
//	go test -v . -release DIR          takes the files of make release
//
// The tests run the blocks of the released guide, since procedures go stale unless they are run, and the sandbox of a unit shows its
// faults only under systemd. They cannot count on a container engine, so the containers of the compose file and the chart run as
// units. Helm is used as a program, since its module takes minutes to compile. Images, Grafana and Kubernetes are not run.
package test
