# shellcheck shell=bash disable=SC2154 # ./dev sets root and dev_caller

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

pack_archive_and_image() { # PRESET ARCHITECTURE
  local archive
  archive=$(scripts/debian/archive.sh "build/$1" build)
  echo "$archive"
  scripts/debian/image.sh "$archive" "$2"
}

write_checksums() (
  cd build || return
  shopt -s nullglob
  sha256sum weir_*.deb weir-*.tar.gz weir-*.image.tar >SHA256SUMS
  echo "$PWD/SHA256SUMS"
)

## package: build a Debian package, an archive, a container image and their checksums in build/
dev_package() {
  install_missing dpkg-dev patchelf libbsd0
  dev_build weir
  "$root/scripts/debian/build.sh" build/release build
  pack_archive_and_image release "$(dpkg --print-architecture)"
  write_checksums
}

run_package_test() { # ARCHITECTURE NAME
  WEIR_ARCHITECTURE=$1 PYTHONPATH=tests/e2e:tests/interop WEIR_E2E_DEADLINE=${WEIR_E2E_DEADLINE:-900} python3 "tests/package/$2_test.py"
}

## test package: build the packages and test them
dev_test_package() {
  [ "$(id -u)" = 0 ] || { echo "./dev test package needs root (chroot)" >&2; return 1; }
  install_missing openssl procps skopeo umoci shellcheck
  dev_package
  local name
  for name in image archive workflow; do run_package_test "$(dpkg --print-architecture)" "$name"; done
}
