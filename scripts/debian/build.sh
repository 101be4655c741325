#!/usr/bin/env bash
# build.sh BUILD_FOLDER OUTPUT_FOLDER: packs the built program as a .deb and prints the package's path.
set -euo pipefail
umask 022
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=/dev/null
source "$here/gcc-runtime.sh"
build=$(realpath "$1")
output=$(realpath "$2")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
stage=$work/debian/weir

DESTDIR=$stage cmake --install "$build" --prefix /usr --component runtime --strip >/dev/null
mv "$stage/usr/share/zsh/site-functions" "$stage/usr/share/zsh/vendor-completions" # where Debian's zsh looks
mv "$stage/usr/lib" "$stage/lib"                                                   # Debian 12 keeps units in /lib
gzip -9n "$stage"/usr/share/man/man*/*
install -D -m 644 "$stage/usr/share/weir/weir.toml" "$stage/etc/weir.toml"
cp "$stage/usr/share/doc/weir/LICENSE" "$stage/usr/share/doc/weir/copyright"
"$here/licences.sh" "$stage/usr/share/doc/weir/licences"
add_gcc_licence "$stage/usr/share/doc/weir/licences"
install -D -m 644 -t "$stage/usr/lib/weir" "$(ldd "$stage/usr/bin/weir" | awk '$1 == "libstdc++.so.6" { print $3 }')"
# shellcheck disable=SC2016 # the loader expands $ORIGIN
patchelf --set-rpath '$ORIGIN/../lib/weir' "$stage/usr/bin/weir"
install -D -m 755 -t "$stage/DEBIAN" "$here"/{postinst,prerm,postrm}
echo /etc/weir.toml >"$stage/DEBIAN/conffiles"
(cd "$stage" && find lib usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)

echo "Source: weir" >"$work/debian/control" # dpkg-shlibdeps requires the file
libraries=$(cd "$work" && dpkg-shlibdeps -O "-l/usr/lib/$(uname -m)-linux-gnu" "$stage/usr/bin/weir" | sed 's/^shlibs:Depends=//')
version=$("$build/weir" version | sed -n '1s/^weir //p')
architecture=$(dpkg --print-architecture)
cat >"$stage/DEBIAN/control" <<CONTROL
Package: weir
Version: $version
Architecture: $architecture
Maintainer: ${DEBFULLNAME:-Local build} <${DEBEMAIL:-root@localhost}>
Installed-Size: $(du -sk "$stage" | cut -f1)
Depends: $libraries, adduser, ca-certificates
Section: net
Priority: optional
Description: long-term storage node for IPFS formats and Filecoin
 Weir stores files as IPFS blocks, places them with Filecoin storage providers,
 replaces lost copies and verifies the bytes that it retrieves.
CONTROL

package=$output/weir_${version}_$architecture.deb
dpkg-deb --root-owner-group -Zgzip --build "$stage" "$package" >/dev/null
echo "$package"
