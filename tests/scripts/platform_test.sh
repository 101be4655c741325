#!/usr/bin/env bash
# ./dev installs nothing on a system that it cannot build on, and goes on without libraries that are too old.
# shellcheck disable=SC2317 # the sourced scripts call these functions
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=/dev/null
source scripts/dev/setup.sh
source scripts/dev/platform.sh
system_root=$(mktemp -d)
trap 'rm -rf "$system_root"' EXIT
mkdir "$system_root/etc"
unset WEIR_BACKPORTS
declare -A offered=([libcaf-dev]=0.17.6-2 [libleveldb-dev]=1.23-4 [libraft-dev]=0.15.0-1
  [libngtcp2-dev]=0.12.1 [libngtcp2-crypto-gnutls-dev]=0.12.1 [libllhttp-dev]="(none)")

dpkg-query() { return 1; }
apt-cache() { echo "  Candidate: ${offered[$2]:-1.0}"; }
as_root() {
  echo "$*" >>"$system_root/output"
  [[ $* != *"${failing:-nothing fails}"* ]]
}

set_up() { # STATUS LINE_OF_OS_RELEASE...
  local status=0
  printf '%s\n' "${@:2}" >"$system_root/etc/os-release"
  : >"$system_root/output"
  (dev_setup) >>"$system_root/output" 2>&1 || status=$?
  [ "$status" = "$1" ] || fail "the status is $status"
}

fail() { echo "$1:"; cat "$system_root/etc/os-release" "$system_root/output"; exit 1; }
has() { grep -q -- "$1" "$system_root/output" || fail "'$1' is missing"; }
lacks() { ! grep -q -- "$1" "$system_root/output" || fail "'$1' is unexpected"; }

set_up 1 ID=fedora 'PRETTY_NAME="Fedora 41"'
has "cannot build Weir on Fedora 41"
lacks apt-get

set_up 0 ID=ubuntu ID_LIKE=debian VERSION_CODENAME=noble
has "apt-get install.* node-llhttp"
lacks "backports\|install.* libraft\|install.* libngtcp2"

set_up 0 ID=debian VERSION_CODENAME=bookworm
has "apt-get install.* libraft-dev/bookworm-backports"
WEIR_BACKPORTS=no set_up 0 ID=debian VERSION_CODENAME=bookworm
lacks "backports"
failing=enable-backports set_up 0 ID=debian VERSION_CODENAME=bookworm
lacks "apt-get install.* libraft"

offered+=([libraft-dev]=0.22.1-1 [libllhttp-dev]=9.2)
set_up 0 ID=debian VERSION_CODENAME=trixie
has "apt-get install.* libraft-dev$"
has "apt-get install.* libllhttp-dev"

(
  g++() { echo 12.2.0; }
  node() { return 127; }
  set_up 1 ID=debian VERSION_CODENAME=bookworm
  has "at least g++ 16 (found 12.2.0) node 26 (found none)\."
  lacks apt-get
)

offered+=([libleveldb-dev]=1.22-3 [clang-22]="(none)")
set_up 1 ID=ubuntu ID_LIKE=debian VERSION_CODENAME=jammy
has "clang-22 (none) libleveldb-dev (1.22-3)"
lacks "apt-get install"

# A mirror without backports leaves apt's sources as they were.
(
  mkdir "$system_root/sources"
  grep() { :; } # the system is Debian 12
  apt-config() { echo "parts=$system_root/sources"; }
  apt-get() {
    [[ $* != *"Codename: bookworm "* ]] || echo http://mirror.example/debian
    [ -z "$(ls "$system_root/sources")" ]
  }
  (source scripts/debian/enable-backports.sh) && fail "the update succeeded"
  rmdir "$system_root/sources"
)

# An update of the system's headers, which keep an old modification time, discards earlier precompiled headers.
# shellcheck source=/dev/null
source scripts/dev/build.sh
cd "$system_root"
mkdir -p usr/include build/dev
touch -d @1000 usr/include/pthread.h
installed=$(stat -c %Z usr/include/pthread.h)
touch -d "@$((installed - 10))" build/dev/earlier.pch
touch -d "@$((installed + 10))" build/dev/later.pch build/dev/build.ninja
root=$PWD configure dev
ls build/dev >output
has later.pch
lacks earlier.pch
