// Package sdk holds the packages for other languages, and the tests that run them: typescript,
// python and java; conform, the transcripts that every SDK must pass; and pack, which builds the files
// for npm, PyPI and Maven. The engine's side is internal/server/lines, and the protocol docs/reference/protocol.md.
//
// The packages for TypeScript and Python have six layers, each a folder that imports only those before it: wire,
// values, running (the method that runs), calls, app, agents (the adapters for agent frameworks) and django.
//
// The tests use node, ruby, a JDK with Maven, python3, and the other versions of Python from 3.15 on that pyenv or the
// system has. PAWL_NODES lists further programs node, in the form of PATH.
package sdk
