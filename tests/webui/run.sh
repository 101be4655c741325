#!/usr/bin/env bash
# The dashboard's tests: words without a browser, then pages in a real headless
# Chromium over a mock of the API, then over a real node where one is built.
# run.sh [BUILD_FOLDER [quick|rest]]: quick is the words and one pass over a real node, and rest is all others.
# Exit status 77 says that a part was skipped: there is no Chromium here, or no weir.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")"
root=$(cd ../.. && pwd)
build=${1:-$root/build/release}
part=${2:-all}
node_tests=()
[ "$part" = rest ] || node_tests+=(node.test.mjs)
[ "$part" = quick ] || node_tests+=(node?*.test.mjs)

[ -d "$root/webui/node_modules" ] || (cd "$root/webui" && npm ci --silent --no-audit --no-fund)
[ "$part" = rest ] || node --test words.test.mjs

if ! { [ -n "${CHROMIUM:-}" ] || command -v chromium-headless-shell chromium chromium-browser google-chrome >/dev/null; }; then
  echo "skipped: there is no Chromium here (apt-get install chromium-headless-shell fonts-dejavu-core)"
  exit 77
fi
{ [ -d node_modules/playwright-core ] && [ -d node_modules/axe-core ]; } || npm ci --silent --no-audit --no-fund
[ "$part" = quick ] || node --test pages.mjs
if [ -x "$build/weir" ]; then
  WEIR="$build/weir" node --test "${node_tests[@]}"
else
  echo "skipped: no weir is built in $build, so no real node was looked at"
  exit 77
fi
