#!/usr/bin/env bash
# archive.sh BUILD_FOLDER OUTPUT_FOLDER [SYSROOT]: packs the built program with all its libraries but glibc and libgcc, and
# prints the archive's path. With the SYSROOT of a cross build for arm64, the libraries come from there.
# glibc stays outside because it loads the system's own modules to look up hosts and users. Each glibc comes with a
# libgcc that was built for it.
set -euo pipefail
shopt -s inherit_errexit
umask 022
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=/dev/null
source "$here/gcc-runtime.sh"
build=$(realpath "$1")
output=$(realpath "$2")
machine=$(uname -m)
sysroot=
emulator=()
list_libraries=(ldd)
if [ $# -gt 2 ]; then
  machine=aarch64
  sysroot=$(realpath "$3")
  emulator=(qemu-aarch64 -L "$sysroot")
  list_libraries=("${emulator[@]}" "$sysroot/lib/ld-linux-aarch64.so.1" --list)
fi
work=$(realpath "$(mktemp -d)")
trap 'rm -rf "$work"' EXIT

fail() {
  echo "$1" >&2
  exit 1
}

libraries_of() { # PROGRAM: prints the path of each library, or "not" if it is not found
  env -u LD_LIBRARY_PATH "${list_libraries[@]}" "$1" | awk '$2 == "=>" && $1 !~ /ld-linux/ { print $3 }'
}

package_of() { # FILE
  local path owner
  path=$(realpath "$sysroot$1")
  path=${path#"$sysroot"}
  # Debian 12 lists some files under /lib, which is a link to /usr/lib.
  owner=$(dpkg-query --admindir "$sysroot/var/lib/dpkg" -S "$path" "${path#/usr}" 2>/dev/null | grep -v '^diversion ' || true)
  [ -n "$owner" ] || fail "$1 belongs to no Debian package, so its licence and its source are unknown."
  echo "${owner%%:*}"
}

is_of_system() { [[ $1 == */libgcc_s.so.1 ]] || { ! is_gcc_runtime "$1" && [ "$(package_of "$1")" = libc6 ]; }; } # LIBRARY

bundle() { # LIBRARY
  ! is_of_system "$1" || return 0
  install -D -m 644 -t "$stage/lib/weir" "$sysroot$1"
  is_gcc_runtime "$1" || packages+=("$(package_of "$1")")
}

bundle_libraries_of() { # PROGRAM
  local library
  for library in $(libraries_of "$1"); do bundle "$library"; done
}

newest_glibc_of() { # FILE
  { echo GLIBC_2.34; readelf --wide --version-info "$1"; } | grep -oE 'GLIBC_[A-Z0-9_.]+' | sort -V | tail -1
}

# A libstdc++ that was built on Debian 12 needs glibc 2.36 only for arc4random, which std::random_device uses. This lets it take
# the function from libbsd where glibc lacks it.
support_glibc_2_34() {
  local libstdcxx=$stage/lib/weir/libstdc++.so.6 libbsd=/usr/lib/$machine-linux-gnu/libbsd.so.0 file needed
  if [ "$(newest_glibc_of "$libstdcxx")" = GLIBC_2.36 ]; then
    bundle "$libbsd"
    bundle_libraries_of "$libbsd"
    patchelf --clear-symbol-version arc4random "$libstdcxx"
    patchelf --add-needed libbsd.so.0 "$libstdcxx"
    "$here/lower_glibc_requirement.py" "$libstdcxx" GLIBC_2.36 GLIBC_2.34
  fi
  for file in "$stage/bin/weir" "$stage"/lib/weir/*; do
    needed=$(newest_glibc_of "$file")
    [ "$needed" = GLIBC_2.34 ] || fail "${file##*/} needs $needed, but the archive must run on glibc 2.34."
  done
}

DESTDIR=$work cmake --install "$build" --prefix /opt/weir --component runtime --strip >/dev/null
stage=$work/opt/weir
licences=$stage/share/doc/weir/licences
name=weir-$("${emulator[@]}" "$stage/bin/weir" version | sed -n '1s/^weir //p')-linux-$machine

packages=()
bundle_libraries_of "$stage/bin/weir"
if grep -qx 'VERSION_CODENAME=bookworm' /etc/os-release; then support_glibc_2_34; fi
mapfile -t packages < <(printf '%s\n' "${packages[@]}" | sort -u)

# Unlike a RUNPATH, an RPATH also applies to what the libraries load, so they need no path of their own.
# shellcheck disable=SC2016 # the loader expands $ORIGIN
patchelf --force-rpath --set-rpath '$ORIGIN/../lib/weir' "$stage/bin/weir"
for library in $(libraries_of "$stage/bin/weir"); do
  [[ $library == "$stage"/* ]] || is_of_system "$library" || fail "The program still loads $library from the system."
done

"$here/licences.sh" "$licences" "$sysroot/" "${packages[@]}"
add_gcc_licence "$licences"
{
  cat "$here/archive-notice.txt"
  "$here/sources.sh" "$sysroot/" "${packages[@]}"
} >"$stage/NOTICE"

mv "$stage" "$work/$name"
tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner -czf "$output/$name.tar.gz" "$name"
echo "$output/$name.tar.gz"
