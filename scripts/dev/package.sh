# shellcheck shell=bash disable=SC2154 # ./dev sets dev_caller and apt_packages

## install [PREFIX]: build and install the program, its support files and the libraries (default: /usr/local)
dev_install() {
  local prefix parent
  prefix=$(cd "$dev_caller" && realpath -m "${1:-/usr/local}")
  dev_build weir weir_client weir_ipfs
  parent=${DESTDIR:-}$prefix
  until [ -e "$parent" ]; do parent=$(dirname "$parent"); done
  local command=(env "DESTDIR=${DESTDIR:-}" cmake --install build/release --prefix "$prefix")
  if [ -w "$parent" ]; then "${command[@]}"; else as_root "${command[@]}"; fi >/dev/null
  echo "installed ${DESTDIR:-}$prefix/bin/weir"
}

# Puts GCC's headers and libraries for arm64 into the sysroot, in place of Debian's older ones.
add_arm64_gcc() { # SYSROOT
  local gcc=$root/build/gcc-arm64
  command -v micromamba >/dev/null || { echo "The cross build for arm64 needs micromamba, which fetches GCC's libraries." >&2; return 1; }
  [ -d "$gcc" ] || CONDA_OVERRIDE_GLIBC=2.34 micromamba create --quiet --yes --no-deps --prefix "$gcc" --platform linux-aarch64 \
    --override-channels --channel conda-forge {libstdcxx,libgcc}{,-devel_linux-aarch64}=16
  [ ! -d "$1/gcc" ] || return 0
  cp -P --remove-destination "$gcc"/lib/libstdc++.so* "$1/usr/lib/aarch64-linux-gnu"
  cp -a "$gcc" "$1/gcc"
}

build_for_arm64() { # TARGET...
  local package packages=(libstdc++-12-dev libbsd0 {libraft-dev,libngtcp2-dev,libngtcp2-crypto-gnutls-dev}/bookworm-backports)
  dev_setup
  if [ -z "$(apt-get indextargets 'Codename: bookworm-backports')" ]; then
    echo "The cross build for arm64 needs bookworm-backports. Run scripts/debian/enable-backports.sh as root." >&2
    return 1
  fi
  install_missing qemu-user binutils-aarch64-linux-gnu
  for package in $apt_packages; do
    [[ $package != *-dev || $package == librust-* ]] || packages+=("$package")
  done
  scripts/debian/sysroot.sh arm64 build/sysroot-arm64 "${packages[@]}"
  add_arm64_gcc build/sysroot-arm64
  configure arm64
  cmake --build --preset arm64 --parallel "$(compilers arm64)" --target "$@"
}

check_architectures() { # ARCHITECTURE...
  local architecture native
  native=$(dpkg --print-architecture)
  for architecture in "$@"; do
    [ "$architecture" != "$native" ] || continue
    [ "$architecture" = arm64 ] || { echo "The architecture must be $native or arm64, not '$architecture'." >&2; return 2; }
    grep -qx 'VERSION_CODENAME=bookworm' /etc/os-release || { echo "The cross build for arm64 needs Debian 12." >&2; return 1; }
  done
}

pack_archive_and_image() { # PRESET ARCHITECTURE [SYSROOT]
  local archive
  archive=$(scripts/debian/archive.sh "build/$1" build "${@:3}")
  echo "$archive"
  scripts/debian/image.sh "$archive" "$2"
}

write_checksums() (
  cd build || return
  shopt -s nullglob
  sha256sum weir_*.deb weir-*.tar.gz weir-*.image.tar >SHA256SUMS
  echo "$PWD/SHA256SUMS"
)

## package [amd64] [arm64]: build an archive, a container image, this machine's Debian package and their checksums in build/
dev_package() {
  check_system
  local architecture native
  native=$(dpkg --print-architecture)
  check_architectures "$@"
  install_missing dpkg-dev patchelf libbsd0
  for architecture in "${@:-$native}"; do
    if [ "$architecture" = "$native" ]; then
      dev_build weir
      scripts/debian/build.sh build/release build
      pack_archive_and_image release "$native"
    else
      build_for_arm64 weir
      pack_archive_and_image arm64 arm64 build/sysroot-arm64
    fi
  done
  write_checksums
}

run_package_test() { # ARCHITECTURE NAME
  WEIR_ARCHITECTURE=$1 PYTHONPATH=tests/e2e:tests/interop WEIR_E2E_DEADLINE=${WEIR_E2E_DEADLINE:-1800} python3 "tests/package/$2_test.py"
}

## test package [amd64] [arm64]: build the packages and test them
dev_test_package() {
  [ "$(id -u)" = 0 ] || { echo "./dev test package needs root (chroot)" >&2; return 1; }
  install_missing age openssl procps skopeo umoci shellcheck
  dev_package "$@"
  dev_build weir # the tests' server, which also writes the folder for arm64
  local architecture native name names
  native=$(dpkg --print-architecture)
  for architecture in "${@:-$native}"; do
    names=(image archive)
    if [ "$architecture" != "$native" ]; then
      build_for_arm64 storage_test
      # A static emulator runs in any root. Installing its package would register it for the whole machine.
      scripts/debian/sysroot.sh "$native" build/qemu qemu-user-static
      names+=(emulated)
    fi
    for name in "${names[@]}"; do run_package_test "$architecture" "$name"; done
  done
  run_package_test "$native" workflow
}
