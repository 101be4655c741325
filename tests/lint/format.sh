#!/usr/bin/env bash
# Every C++ file is formatted as .clang-format says (./dev fmt does it).
set -o pipefail
cd "$(dirname "$0")/../.." || exit 1
# Starting clang-format costs more than checking a file, so each process takes many.
git ls-files -co --exclude-standard '*.hpp' '*.cpp' | sort -u | while read -r file; do [ ! -f "$file" ] || echo "$file"; done |
  xargs -d '\n' -P "$(nproc)" -n 100 clang-format-14 --dry-run -Werror --ferror-limit=1 ||
  { echo "format: run ./dev fmt"; exit 1; }
