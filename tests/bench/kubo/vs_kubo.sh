#!/usr/bin/env bash
# The command line against Kubo and go-fil-commp-hashhash, in turns within one
# run, best of the rounds: a large file to CAR and piece CID by the clock, commP
# alone by processor time, and folders of small files by both.
# Usage: vs_kubo.sh BUILD_FOLDER [MIB] [ROUNDS] [FOLDERS of 1,000 files]. Exit status
# 1 when a goal is missed, 77 without Kubo (see tests/interop/installed.py) or
# without a Go that can build commp/. KUBO and STREAM_COMMP name binaries that exist.
set -euo pipefail
build=$(readlink -f "${1:?a build folder}")
size=${2:-1024} rounds=${3:-2} folders=${4:-100}
here=$(dirname "$(readlink -f "$0")") peers=$(dirname "$build")/interop
weir=$build/weir commp=${STREAM_COMMP:-$peers/stream-commp}
kubo=${KUBO:-$(python3 "$here/../../interop/installed.py")}

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
export IPFS_PATH=$dir/repo

make_peer() { # BINARY MODULE_FOLDER PACKAGE
  [ -x "$1" ] && return 0
  PATH=$PATH:/usr/local/go/bin command -v go >/dev/null || { echo "skipped: no Go here"; exit 77; }
  mkdir -p "$(dirname "$1")"
  cp -r "$2" "$dir/module"
  (cd "$dir/module" && PATH=$PATH:/usr/local/go/bin GOTOOLCHAIN=auto GOFLAGS=-mod=mod go build -o "$1" "$3") >"$dir/log" 2>&1 \
    || { echo "skipped: $3 does not build here"; tail -3 "$dir/log"; exit 77; }
  rm -r "$dir/module"
}
make_peer "$commp" "$here/commp" .

timed() { # NAME COMMAND...: adds a line of its wall and processor seconds to NAME.times; its output is in NAME
  local name=$dir/$1 TIMEFORMAT='%R %U %S'
  shift
  sync # what the other left unwritten is not this one's work
  { time "$@" >"$name" 2>"$dir/log" || { cat "$dir/log" >&3; exit 1; }; } 3>&2 2>"$dir/time"
  awk '{ print $1, $2 + $3 }' "$dir/time" >>"$name.times"
}

missed=0
compare() { # WHAT OURS THEIRS wall|processor GOAL
  local column=1 ours theirs
  [ "$4" = wall ] || column=2
  ours=$(cut -d' ' -f$column "$dir/$2.times" | sort -g | head -1)
  theirs=$(cut -d' ' -f$column "$dir/$3.times" | sort -g | head -1)
  awk -v what="$1, $4 time" -v a="$ours" -v b="$theirs" -v goal="$5" 'BEGIN {
    printf "%s: %.2f s against %.2f s, %.1f times as fast; at least %g: %s\n", what, a, b, b / a, goal, (b / a >= goal ? "yes" : "NO")
    exit b / a < goal }' || missed=1
}

expect_same() { # WHAT A B
  [ -n "$2" ] && [ "$2" = "$3" ] || { echo "the $1 differ: $2 and $3"; exit 1; }
}
word() { awk -v n="$2" '{ print $n }' "$dir/$1"; } # NAME N

warm() { find "$1" -type f -exec cat {} + >/dev/null; } # both find it in memory
begin_anew() {
  rm -rf "$IPFS_PATH" "$dir/pieces" "$dir/kubo.car"
  "$kubo" init --profile unixfs-v1-2025 >/dev/null
}
by_hand() {
  local root
  root=$("$kubo" add --offline -Q "$dir/file")
  "$kubo" dag export --offline --progress=false "$root" >"$dir/kubo.car"
  "$commp" <"$dir/kubo.car" >/dev/null
  echo "$root"
}

head -c "${size}M" /dev/urandom >"$dir/file"
for ((i = 0; i < rounds; ++i)); do
  begin_anew
  timed large-theirs by_hand
  timed large-ours "$weir" car create "$dir/file" -o "$dir/pieces/"
  # The one pass puts leaves before what links to them, the export after it: two CARs of one DAG.
  piece=$(word large-ours 3)
  warm "$piece"
  timed commp-theirs "$commp" <"$piece"
  warm "$piece"
  timed commp-ours "$weir" commp "$piece"
done
expect_same roots "$(word large-ours 1)" "$(word large-theirs 1)"
expect_same "piece CIDs" "$(word large-ours 2)" "$(word commp-theirs 1)"
expect_same "piece CIDs" "$(word commp-ours 1)" "$(word commp-theirs 1)"
compare "$size MiB to CAR and piece CID against Kubo's add and export and the Go commP" large-ours large-theirs wall 5
compare "commP of that CAR against go-fil-commp-hashhash" commp-ours commp-theirs processor 4.5

for ((i = 0; i < folders; ++i)); do
  mkdir -p "$dir/small/$i"
  head -c $((1000 * 4096)) /dev/urandom | split -b 4096 -a 3 -d - "$dir/small/$i/"
done
for ((i = 0; i < rounds; ++i)); do
  begin_anew
  warm "$dir/small"
  timed small-theirs "$kubo" add --offline -Q -r "$dir/small"
  warm "$dir/small"
  timed small-ours "$weir" car create "$dir/small" -o "$dir/pieces/"
done
expect_same roots "$(word small-ours 1)" "$(word small-theirs 1)"
for clock in wall processor; do
  compare "$((folders * 1000)) files of 4 KiB into a piece against ipfs add" small-ours small-theirs $clock 15
done
exit $missed
