#!/usr/bin/env bash
# test-archive.sh ARCHIVE [CODENAME...]: an ordinary user unpacks the archive in a bare Debian and runs `weir demo --once`.
# The default releases are Debian 12 and 13. Run it as root.
set -euo pipefail
# shellcheck source=scripts/debian/bare-system.sh
source "$(dirname "$(readlink -f "$0")")/bare-system.sh"
archive=$1
shift
[ $# -gt 0 ] || set -- bookworm trixie

for codename in "$@"; do
  system=$systems/archive-$codename
  new_system "$codename" "$system"
  install -m 644 "$archive" "$system/tmp/weir.tar.gz"
  in_system "$system" 'useradd --create-home visitor
    su --login visitor --command "tar -xzf /tmp/weir.tar.gz && ln -s weir-*/bin/weir && ./weir version && ./weir demo --once"'
  echo "fresh: weir demo passed from the archive in a bare Debian $(cat "$system/etc/debian_version") as an ordinary user"
done
