#!/usr/bin/env bash
# archive.sh BUILD_FOLDER OUTPUT_FOLDER: packs the built program with all its libraries but glibc, and prints the archive's path.
# glibc stays outside because it loads the system's own modules to look up hosts and users.
set -euo pipefail
shopt -s inherit_errexit
umask 022
here=$(dirname "$(readlink -f "$0")")
build=$(realpath "$1")
output=$(realpath "$2")
work=$(realpath "$(mktemp -d)")
trap 'rm -rf "$work"' EXIT

fail() {
  echo "$1" >&2
  exit 1
}

libraries_of() { # PROGRAM: prints the path of each library, or "not" if it is not found
  env -u LD_LIBRARY_PATH ldd "$1" | awk '$2 == "=>" { print $3 }'
}

package_of() { # FILE
  local path owner
  path=$(realpath "$1")
  # Debian 12 lists some files under /lib, which is a link to /usr/lib.
  owner=$(dpkg-query -S "$path" "${path#/usr}" 2>/dev/null | grep -v '^diversion ' || true)
  [ -n "$owner" ] || fail "$1 belongs to no Debian package, so its licence and its source are unknown."
  echo "${owner%%:*}"
}

DESTDIR=$work cmake --install "$build" --prefix /opt/weir --component runtime --strip >/dev/null
stage=$work/opt/weir
licences=$stage/share/doc/weir/licences
name=weir-$("$stage/bin/weir" version | sed -n '1s/^weir //p')-linux-$(uname -m)

packages=()
for library in $(libraries_of "$stage/bin/weir"); do
  package=$(package_of "$library")
  [ "$package" != libc6 ] || continue
  install -D -m 644 -t "$stage/lib/weir" "$library"
  packages+=("$package")
done
mapfile -t packages < <(printf '%s\n' "${packages[@]}" | sort -u)

# Unlike a RUNPATH, an RPATH also applies to what the libraries load, so they can stay exactly as Debian built them.
# shellcheck disable=SC2016 # the loader expands $ORIGIN
patchelf --force-rpath --set-rpath '$ORIGIN/../lib/weir' "$stage/bin/weir"
for library in $(libraries_of "$stage/bin/weir"); do
  [[ $library == "$stage"/* || $(package_of "$library") == libc6 ]] || fail "The program still loads $library from the system."
done

"$here/licences.sh" "$licences" "${packages[@]}"
{
  cat "$here/archive-notice.txt"
  # shellcheck disable=SC2016 # dpkg-query expands the fields
  dpkg-query -W -f '${Package} ${source:Package} ${source:Version}\n' "${packages[@]}" | sort -u \
    | while read -r package source version; do
      printf '%-26s %-42s https://snapshot.debian.org/package/%s/%s/\n' "$package" "$source=$version" "$source" "${version//+/%2B}"
    done
} >"$stage/NOTICE"

mv "$stage" "$work/$name"
tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner -czf "$output/$name.tar.gz" "$name"
echo "$output/$name.tar.gz"
