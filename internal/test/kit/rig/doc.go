// Package rig is package spawn for tests: real processes, the command pawl, built once for
// each test binary, applications in other languages that it runs, and a witness to which
// they report events. All that a process prints is logged if the test fails.
//
// [NPM] and [PIP] install packages once, next to the file that lists them. Where there is no npm, no pip,
// or no registry, tests fail and say so; PAWL_SKIP_NODE=1, PAWL_SKIP_PIP=1, PAWL_SKIP_JAVA=1 and PAWL_SKIP_KAFKA=1 skip
// them instead, which continuous integration (CI=true) does not accept.
package rig
