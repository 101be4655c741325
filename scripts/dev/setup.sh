## setup: install the Debian packages that are missing
apt_packages="g++ clang-19 cmake ninja-build ccache lld make file curl xz-utils pkg-config python3 ca-certificates git
  libcaf-dev libuv1-dev libcapnp-dev capnproto libleveldb-dev libsnappy-dev libssl-dev nlohmann-json3-dev
  libspdlog-dev libsecp256k1-dev libb2-dev libgtest-dev libgmock-dev libcurl4-openssl-dev zlib1g-dev libxxhash-dev
  libjemalloc-dev libtomlplusplus-dev libpugixml-dev libprotozero-dev nettle-dev libargon2-dev libfuse3-dev libutf8proc-dev
  libminiupnpc-dev libnatpmp-dev libgnutls28-dev librust-blake3-dev libzstd-dev"

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi
}

install_missing() { # PACKAGE...
  local missing=()
  for package in "$@"; do
    dpkg-query -W -f='${Status}' "$package" 2>/dev/null | grep -q 'install ok installed' || missing+=("$package")
  done
  [ ${#missing[@]} -eq 0 ] && return 0
  echo "installing: ${missing[*]}"
  as_root apt-get update -qq
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
}

# Debian 12 has libraft 0.22 in its backports, and Debian 13 has it itself.
install_libraft() {
  [[ $(dpkg-query -W -f='${Status} ${Version}' libraft-dev 2>/dev/null) == 'install ok installed 0.22.'* ]] && return 0
  local package=libraft-dev
  grep -qx 'VERSION_CODENAME=bookworm' /etc/os-release && package=libraft-dev/bookworm-backports
  echo "installing: $package"
  as_root scripts/debian/enable-backports.sh
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$package" >/dev/null
}

# The same holds for ngtcp2 1.11. Debian 12's own version has another API.
install_ngtcp2() {
  pkg-config --exists 'libngtcp2 >= 1.11' 'libngtcp2_crypto_gnutls >= 1.11' && return 0
  local packages=(libngtcp2-dev libngtcp2-crypto-gnutls-dev)
  grep -qx 'VERSION_CODENAME=bookworm' /etc/os-release && packages=("${packages[@]/%//bookworm-backports}")
  echo "installing: ${packages[*]}"
  as_root scripts/debian/enable-backports.sh
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${packages[@]}" >/dev/null
}

dev_setup() {
  # shellcheck disable=SC2086
  install_missing $apt_packages
  if grep -qx 'VERSION_CODENAME=bookworm' /etc/os-release; then
    install_missing node-llhttp clang-format-14
  else # Debian 13 has llhttp as a library. It lacks clang-format 14, which only `./dev fmt` and `./dev lint` need.
    install_missing libllhttp-dev
  fi
  install_libraft
  install_ngtcp2
  # A nodejs that is not Debian's conflicts with Debian's npm package.
  command -v node >/dev/null && command -v npm >/dev/null || install_missing nodejs npm
}
