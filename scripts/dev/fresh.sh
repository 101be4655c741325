# The two commands and the Debian package, proved in a bare Debian 12: `./dev test fresh`.
#
# debootstrap makes a minimal system in a temporary folder; a clone of HEAD is
# put in it, and `./dev run --once` and `./dev test` run there as root, with
# nothing of this machine but its way to the package registries, and ccache's
# folder: the same compiler makes the same objects, in a tenth of the time.
# The package built there is then installed in a second, untouched copy of the minimal system.

fresh_home=/srv/home

fresh_bind() { mount --bind "$1" "$2/$1" && fresh_mounts+=("$2/$1"); }

fresh_clean() {
  local mount
  for mount in "${fresh_mounts[@]}"; do umount -l "$mount" 2>/dev/null || true; done
  rm -rf --one-file-system "$fresh_top"
}

fresh_run() { # ROOT COMMAND
  chroot "$1" /usr/bin/env -i HOME=$fresh_home PATH=/usr/sbin:/usr/bin:/sbin:/bin LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive \
    bash -ec "$2"
}

fresh_package() { # ROOT PACKAGE
  cp "$2" "$1/tmp/weir.deb"
  cp scripts/debian/enable-backports.sh "$1/tmp"
  fresh_run "$1" 'bash /tmp/enable-backports.sh
    apt-get install -y -qq --no-install-recommends /tmp/weir.deb >/dev/null
    test "$(stat -c %U:%a /var/lib/weir)" = weir:700
    useradd --create-home visitor
    su --login visitor --command "weir demo --once"
    apt-get purge -y -qq weir >/dev/null
    test ! -e /usr/bin/weir -a -d /var/lib/weir'
}

fresh_registry_access() { # ROOT: certificates and settings that a registry may need here
  local bundle=${NODE_EXTRA_CA_CERTS:-${SSL_CERT_FILE:-}}
  mkdir -p "$1/usr/local/share/weir" "$1$fresh_home"
  if [ -n "$bundle" ] && [ -f "$bundle" ]; then
    cp -L "$bundle" "$1/usr/local/share/weir/authorities.crt"
    echo "NODE_EXTRA_CA_CERTS=/usr/local/share/weir/authorities.crt" >>"$1/etc/environment"
  fi
  cp -L /etc/resolv.conf "$1/etc/resolv.conf" 2>/dev/null || true
  cp -L /etc/hosts "$1/etc/hosts" 2>/dev/null || true
  [ -f "$HOME/.npmrc" ] && grep -v '^nodedir' "$HOME/.npmrc" >"$1$fresh_home/.npmrc" || true
}

fresh_compile_cache() { # ROOT
  command -v ccache >/dev/null || return 0
  local cache inside=$1$fresh_home/.cache/ccache
  cache=$(ccache --get-config cache_dir)
  mkdir -p "$cache" "$inside"
  mount --bind "$cache" "$inside" && fresh_mounts+=("$inside")
}

dev_test_fresh() {
  [ "$(id -u)" = 0 ] || { echo "./dev test fresh needs root (debootstrap, chroot)" >&2; return 1; }
  install_missing debootstrap
  fresh_mounts=()
  fresh_top=$(mktemp -d "${TMPDIR:-/tmp}/weir-fresh-XXXXXX")
  trap fresh_clean EXIT
  local source=$fresh_top/source bare=$fresh_top/bare mount
  debootstrap --variant=minbase bookworm "$source" >/dev/null
  fresh_registry_access "$source"
  cp -a "$source" "$bare"
  for mount in /proc /dev /sys; do
    fresh_bind $mount "$source"
    fresh_bind $mount "$bare"
  done
  fresh_compile_cache "$source"
  git clone -q "$root" "$source/srv/weir"
  local inside="set -a; . /etc/environment; set +a; cd /srv/weir"
  fresh_run "$source" "$inside; ./dev run --once; ./dev package"
  fresh_package "$bare" "$source"/srv/weir/build/weir_*.deb
  echo "fresh: the package installed in a bare Debian 12, and weir demo passed there as an ordinary user"
  fresh_run "$source" "$inside; ./dev test"
  echo "fresh: ./dev run --once and ./dev test passed in a bare Debian 12"
}
