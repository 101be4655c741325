#!/usr/bin/env bash
# sysroot.sh ARCHITECTURE FOLDER PACKAGE...: unpacks Debian packages and their dependencies into FOLDER.
# It uses this machine's apt sources with a state of its own, so it needs no root and installs nothing. No package's script runs.
# `dpkg-query --admindir FOLDER/var/lib/dpkg` describes the result. FOLDER is replaced only when a package has changed.
set -euo pipefail
shopt -s inherit_errexit
umask 022
architecture=$1
folder=$(realpath -m "$2")
shift 2
state=$folder.apt
mkdir -p "$state"/{lists,archives}/partial "$state/empty/partial"
touch "$state/status"

private_apt() {
  apt-get -qq -y --no-install-recommends -o "APT::Architecture=$architecture" -o "APT::Architectures=$architecture" \
    -o "Dir::State=$state" -o "Dir::State::status=$state/status" -o "Dir::Cache=$state" -o "APT::Sandbox::User=$(id -un)" \
    -c <(printf '#clear APT::Update::%s;\n' Pre-Invoke Post-Invoke Post-Invoke-Success) "$@"
}

unpack() { # DEB ROOT
  local database=$2/var/lib/dpkg name=${1##*/}
  dpkg-deb --vextract "$1" "$2" | sed -e 's|^\.||' -e '\|/$|d' >"$database/info/${name%%_*}.list"
  dpkg-deb --field "$1" Package Source Version Architecture Maintainer Description >>"$database/status"
  printf 'Status: install ok installed\n\n' >>"$database/status"
}

private_apt update
# apt lists only the files that its cache lacks.
files=$(private_apt -o "Dir::Cache::archives=$state/empty" --print-uris install "$@" | awk '{ print $2 }' | sort)
[ "$files" != "$(cat "$folder/packages.txt" 2>/dev/null)" ] || exit 0
private_apt --download-only install "$@"

rm -rf "$folder.part"
mkdir -p "$folder.part/var/lib/dpkg/info"
for file in $files; do unpack "$state/archives/$file" "$folder.part"; done
[ -e "$folder.part/lib" ] || ln -s usr/lib "$folder.part/lib"
# An absolute link would lead to a file of this machine.
find "$folder.part" -type l -lname '/*' | while read -r link; do
  ln -sfn "$(realpath -ms --relative-to "${link%/*}" "$folder.part$(readlink "$link")")" "$link"
done
echo "$files" >"$folder.part/packages.txt"
rm -rf "$folder"
mv "$folder.part" "$folder"
