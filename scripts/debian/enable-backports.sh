#!/usr/bin/env bash
# Adds bookworm-backports, which has libraft 0.22 and ngtcp2 1.11, on the Debian mirror that this machine uses. Run it as root.
# apt takes a package from there only on request, or if Debian 12 lacks it. On other releases it only updates the lists.
set -euo pipefail

mirror_of() { # SUITE
  # shellcheck disable=SC2016 # apt expands the field
  apt-get indextargets --format '$(REPO_URI)' "Codename: $1" 'Identifier: Packages' 'Component: main' | sed -n 1p
}

apt-get update -qq
grep -qx 'VERSION_CODENAME=bookworm' /etc/os-release || exit 0
[ -z "$(mirror_of bookworm-backports)" ] || exit 0
mirror=$(mirror_of bookworm)
[ -n "$mirror" ] || { echo "apt has no source for bookworm. Add one for bookworm-backports yourself." >&2; exit 1; }
parts=
eval "$(apt-config shell parts Dir::Etc::SourceParts/d)"
cat >"$parts/weir-backports.sources" <<SOURCE
Types: deb
URIs: $mirror
Suites: bookworm-backports
Components: main
Signed-By: /usr/share/keyrings/debian-archive-keyring.gpg
SOURCE
# A source that the mirror lacks would fail every later update.
apt-get update -qq || { rm "$parts/weir-backports.sources"; exit 1; }
