#!/usr/bin/env bash
# The dashboard's tests: words without a browser, then pages in a real headless
# Chromium over a mock of the API, then over a real node where one is built.
# run.sh [BUILD_FOLDER]; exit status 77 says that a part was skipped: there is no Chromium here, or no weir.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")"
root=$(cd ../.. && pwd)
build=${1:-$root/build/release}

[ -d "$root/webui/node_modules" ] || (cd "$root/webui" && npm ci --silent --no-audit --no-fund)
node --test words.test.mjs

if ! { [ -n "${CHROMIUM:-}" ] || command -v chromium-headless-shell chromium chromium-browser google-chrome >/dev/null; }; then
  echo "skipped: there is no Chromium here (apt-get install chromium-headless-shell fonts-dejavu-core)"
  exit 77
fi
{ [ -d node_modules/playwright-core ] && [ -d node_modules/axe-core ]; } || npm ci --silent --no-audit --no-fund
node --test pages.mjs
if [ -x "$build/weir" ]; then
  WEIR="$build/weir" node --test node.test.mjs nodeffs.test.mjs nodesafety.test.mjs nodewarm.test.mjs nodeipfs.test.mjs nodecluster.test.mjs nodecollections.test.mjs nodefolders.test.mjs nodedatasets.test.mjs nodebrowser.test.mjs
else
  echo "skipped: no weir is built in $build, so no real node was looked at"
  exit 77
fi
