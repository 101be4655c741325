# shellcheck shell=bash
# What this system can build. Nothing here installs a package. Tests set system_root to a folder with their own etc/.

os_field() { # NAME
  sed -n "s/^$1=//p" "${system_root:-}/etc/os-release" 2>/dev/null | tr -d '"' || true
}

installed_version() { # PACKAGE
  dpkg-query -W -f='${Status} ${Version}\n' "$1" 2>/dev/null | sed -n '1s/^.* ok installed //p' || true
}

# The version that apt would install or keep; nothing if it has none.
candidate_version() { # PACKAGE
  LC_ALL=C apt-cache policy "$1" | sed -n 's/^  Candidate: \([0-9].*\)/\1/p' | sed -n 1p
}

is_suitable() { # PACKAGE VERSION
  case $1 in
    libcaf-dev) [[ $2 == 0.17.6* ]] ;;
    libleveldb-dev) [[ $2 == 1.23* ]] ;;
    libraft-dev) [[ $2 == 0.22.1* ]] ;;
    libngtcp2*) dpkg --compare-versions "${2:-0}" ge 1.11 ;;
    *) [ -n "$2" ] ;;
  esac
}

refuse_platform() { # REASON
  echo "./dev cannot build Weir on $(os_field PRETTY_NAME | grep . || uname -s): $1" >&2
  echo "Nothing was installed. Run ./dev package on Debian 12 and use its archive here (docs/reference/installation.md)." >&2
  return 1
}

check_system() {
  if [[ " $(os_field ID) $(os_field ID_LIKE) " != *" debian "* && $(os_field ID_LIKE) != *ubuntu* ]]; then
    refuse_platform "it installs its libraries with apt, and needs Debian 12 or later, or a system that is based on it."
  elif [[ $(dpkg --print-architecture) != @(amd64|arm64) ]]; then
    refuse_platform "the system must be amd64 or arm64, and is $(dpkg --print-architecture)."
  else
    check_toolchain
  fi
}

# Debian's own are too old, so these are not installed with apt.
check_toolchain() {
  local tool name least option version old=()
  for tool in "g++ 16 -dumpfullversion" "cmake 4.4 --version" "python3 $(cat .python-version) --version" "node 26 --version"; do
    read -r name least option <<<"$tool"
    version=$("$name" "$option" 2>/dev/null | grep -oE '[0-9]+(\.[0-9]+)+' | sed -n 1p) || true
    dpkg --compare-versions "${version:-0}" ge "$least" || old+=("$name $least (found ${version:-none})")
  done
  [ ${#old[@]} -eq 0 ] || refuse_platform "it needs at least ${old[*]}. scripts/debian/install-toolchain.sh installs them."
}

update_package_lists() {
  [ -n "${has_updated_lists:-}" ] || as_root apt-get update -qq
  has_updated_lists=1
}

check_packages() { # PACKAGE...
  local package version unsuitable=()
  for package in "$@"; do
    version=$(installed_version "$package")
    if [ -z "$version" ]; then
      update_package_lists
      version=$(candidate_version "$package")
    fi
    is_suitable "$package" "$version" || unsuitable+=("$package (${version:-none})")
  done
  [ ${#unsuitable[@]} -eq 0 ] || refuse_platform "it has no suitable version of ${unsuitable[*]}."
}
