# shellcheck shell=bash
# Functions that make minimal Debian systems in a temporary folder and run commands in them. They need root and debootstrap.

system_home=/srv/home
systems=$(mktemp -d "${TMPDIR:-/tmp}/weir-fresh-XXXXXX")
trap 'rm -rf --one-file-system "$systems"' EXIT
# Holds one untouched system of each release. Scripts that this one starts use the same folder.
export WEIR_BARE_SYSTEMS=${WEIR_BARE_SYSTEMS:-$systems}

new_system() { # CODENAME ROOT
  local original=$WEIR_BARE_SYSTEMS/$1
  if [ ! -d "$original" ]; then
    debootstrap --variant=minbase "$1" "$original.part" >/dev/null
    # Every installed Debian has this source, and Clang 22 comes from it.
    sed -n "1s|/debian/\\? $1 |/debian-security $1-security |p" "$original.part/etc/apt/sources.list" \
      >"$original.part/etc/apt/sources.list.d/security.list"
    mv "$original.part" "$original"
  fi
  cp -a "$original" "$2"
  mkdir -p "$2$system_home"
}

# Each FOLDER of this machine appears at its TARGET in the system. The mounts end with the command.
in_system() { # ROOT COMMAND [FOLDER TARGET]...
  # shellcheck disable=SC2016 # the inner shell expands the variables
  unshare --mount bash -ec '
    home=$1 root=$2 command=$3
    shift 3
    while [ $# -gt 0 ]; do
      mkdir -p "$root$2"
      mount --rbind "$1" "$root$2"
      shift 2
    done
    exec chroot "$root" /usr/bin/env -i HOME="$home" PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LANG=C.UTF-8 \
      DEBIAN_FRONTEND=noninteractive bash -ec "$command"' bash "$system_home" "$@" /proc /proc /dev /dev /sys /sys
}
