## setup: check the system, and install the packages that are missing; WEIR_BACKPORTS=no leaves out Debian 12's backports
apt_packages="libc6-dev clang-22 ninja-build ccache lld make file curl xz-utils pkg-config ca-certificates git
  libcaf-dev libuv1-dev libcapnp-dev capnproto libleveldb-dev libsnappy-dev libssl-dev nlohmann-json3-dev
  libspdlog-dev libsecp256k1-dev libb2-dev libgtest-dev libgmock-dev libcurl4-openssl-dev zlib1g-dev libxxhash-dev
  libjemalloc-dev libtomlplusplus-dev libpugixml-dev libprotozero-dev nettle-dev libargon2-dev libfuse3-dev libutf8proc-dev
  libminiupnpc-dev libnatpmp-dev libgnutls28-dev librust-blake3-dev libzstd-dev libpsl-dev"

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi
}

apt_install() { # PACKAGE...
  echo "installing: $*"
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null
}

install_missing() { # PACKAGE...
  local missing=()
  for package in "$@"; do
    dpkg-query -W -f='${Status}' "$package" 2>/dev/null | grep -q 'install ok installed' || missing+=("$package")
  done
  [ ${#missing[@]} -eq 0 ] && return 0
  update_package_lists
  apt_install "${missing[@]}"
}

# Debian 12 has libraft and ngtcp2 in its backports, and Debian 13 has them itself. The build can do without them.
install_optional() { # PACKAGE...
  is_suitable "${!#}" "$(installed_version "${!#}")" && return 0
  local install_from
  if is_suitable "$1" "$(candidate_version "$1")"; then
    install_from=
  elif [ "$(os_field VERSION_CODENAME)" = bookworm ] && [ "${WEIR_BACKPORTS:-}" != no ] && as_root scripts/debian/enable-backports.sh; then
    install_from=/bookworm-backports
  else
    return 0
  fi
  apt_install "${@/%/$install_from}" || echo "$1 cannot be installed. The build goes on without it." >&2
}

# Older systems ship only the sources of llhttp.
llhttp_package() {
  if [ -n "$(installed_version libllhttp-dev)" ]; then
    echo libllhttp-dev
  elif [ -n "$(installed_version node-llhttp)" ] && [ -e /usr/share/llhttp/llhttp.c ]; then
    echo node-llhttp
  else
    update_package_lists >&2
    if [ -n "$(candidate_version libllhttp-dev)" ]; then echo libllhttp-dev; else echo node-llhttp; fi
  fi
}

dev_setup() {
  check_system || return
  local packages
  # shellcheck disable=SC2206
  packages=($apt_packages)
  if [ "$(os_field VERSION_CODENAME)" = bookworm ]; then
    packages+=(node-llhttp clang-format-14) # only `./dev fmt` and `./dev lint` need the second
  else
    packages+=("$(llhttp_package)")
  fi
  check_packages "${packages[@]}" || return
  install_missing "${packages[@]}"
  install_optional libraft-dev
  install_optional libngtcp2-dev libngtcp2-crypto-gnutls-dev
}
