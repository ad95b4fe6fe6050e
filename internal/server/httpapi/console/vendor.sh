#!/usr/bin/env bash
# Copies the console's libraries and fonts from their packages into web/lib, with their licences and
# checksums. The versions are in testdata/package.json. Only an upgrade needs this script, and npm.
set -euo pipefail
cd "$(dirname "$0")"
(cd testdata && npm install --ignore-scripts)

from=testdata/node_modules
rm -rf web/lib && mkdir web/lib
take() { # PACKAGE FILE...
  local package=$1 version
  version=$(node -p "require('./$from/$package/package.json').version")
  shift
  { echo "=== $package $version"; echo; cat "$from/$package/LICENSE"; echo; } >>web/lib/LICENSES.txt
  for file; do
    cp "$from/$package/$file" web/lib/
    (cd $from && sha256sum "$package/$file") >>web/lib/CHECKSUMS.txt
  done
}
take preact dist/preact.mjs hooks/dist/hooks.mjs
take @preact/signals dist/signals.mjs
take @preact/signals-core dist/signals-core.mjs
take htm dist/htm.mjs
take uplot dist/uPlot.iife.min.js dist/uPlot.min.css
take @fontsource-variable/inter files/inter-latin-wght-normal.woff2
take @fontsource-variable/jetbrains-mono files/jetbrains-mono-latin-wght-normal.woff2
