# `./dev test fresh [CODENAME...]`: the two commands, the Debian package and the archive, in a bare Debian 12 and 13.
#
# For each release, debootstrap makes a minimal system in a temporary folder; a clone of HEAD is
# put in it, and `./dev run --once` and `./dev test full` run there as root, with
# nothing of this machine but its way to the package registries, micromamba, and ccache's
# folder: the same compiler makes the same objects, in a tenth of the time.
# The package and the archive built there are then tried in untouched copies of the minimal systems.

fresh_package() { # CODENAME PACKAGE
  local system=$systems/package-$1
  new_system "$1" "$system"
  fresh_registry_access "$system"
  cp "$2" "$system/tmp/weir.deb"
  cp scripts/debian/enable-backports.sh "$system/tmp"
  in_system "$system" 'bash /tmp/enable-backports.sh
    apt-get install -y -qq --no-install-recommends /tmp/weir.deb >/dev/null
    test "$(stat -c %U:%a /var/lib/weir)" = weir:700
    useradd --create-home visitor
    su --login visitor --command "weir demo --once"
    apt-get purge -y -qq weir >/dev/null
    test ! -e /usr/bin/weir -a -d /var/lib/weir'
  echo "fresh: the package installed in a bare $1, and weir demo passed there as an ordinary user"
}

fresh_registry_access() { # ROOT: certificates and settings that a registry may need here
  local bundle=${NODE_EXTRA_CA_CERTS:-${SSL_CERT_FILE:-}}
  mkdir -p "$1/usr/local/share/weir"
  if [ -n "$bundle" ] && [ -f "$bundle" ]; then
    cp -L "$bundle" "$1/usr/local/share/weir/authorities.crt"
    echo "NODE_EXTRA_CA_CERTS=/usr/local/share/weir/authorities.crt" >>"$1/etc/environment"
    echo "MAMBA_SSL_VERIFY=/usr/local/share/weir/authorities.crt" >>"$1/etc/environment"
  fi
  cp -L /etc/resolv.conf "$1/etc/resolv.conf" 2>/dev/null || true
  cp -L /etc/hosts "$1/etc/hosts" 2>/dev/null || true
  [ -f "$HOME/.npmrc" ] && grep -v '^nodedir' "$HOME/.npmrc" >"$1$system_home/.npmrc" || true
}

fresh_release() { # CODENAME
  local system=$systems/source-$1 inside="set -a; . /etc/environment; set +a; cd /srv/weir" cache=() archive_releases=("$1")
  new_system "$1" "$system"
  fresh_registry_access "$system"
  if command -v ccache >/dev/null; then
    cache=("$(ccache --get-config cache_dir)" "$system_home/.cache/ccache")
    mkdir -p "${cache[0]}"
  fi
  git clone -q "$root" "$system/srv/weir"
  cp -L "$(command -v micromamba)" "$system/usr/local/bin"
  in_system "$system" "$inside; scripts/debian/install-toolchain.sh"
  in_system "$system" "$inside; ./dev run --once; ./dev package" "${cache[@]}"
  fresh_package "$1" "$system"/srv/weir/build/weir_*.deb
  # An archive from Debian 13 needs a later glibc than Debian 12 has.
  [ "$1" != bookworm ] || archive_releases+=(trixie)
  scripts/debian/test-archive.sh "$system"/srv/weir/build/weir-*.tar.gz "${archive_releases[@]}"
  in_system "$system" "$inside; ./dev test full" "${cache[@]}"
  echo "fresh: ./dev run --once and ./dev test full passed in a bare $1"
}

dev_test_fresh() {
  [ "$(id -u)" = 0 ] || { echo "./dev test fresh needs root (debootstrap, chroot)" >&2; return 1; }
  command -v micromamba >/dev/null || { echo "./dev test fresh needs micromamba, which installs the toolchain" >&2; return 1; }
  install_missing debootstrap
  source scripts/debian/bare-system.sh
  [ $# -gt 0 ] || set -- bookworm trixie
  local codename
  for codename in "$@"; do fresh_release "$codename"; done
}
