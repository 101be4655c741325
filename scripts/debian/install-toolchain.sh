#!/usr/bin/env bash
# Installs GCC, CMake, Python and Node.js from conda-forge into /opt/weir-toolchain, and makes them the defaults of this system
# through /usr/local/bin. It needs root and micromamba, and is meant for a container or another system that only builds Weir.
set -euo pipefail
prefix=/opt/weir-toolchain
python=$(cat "$(dirname "$(readlink -f "$0")")/../../.python-version")
machine=$(uname -m)
platform=linux-${machine/x86_64/64}

create() { # NAME PACKAGE...
  micromamba create --quiet --yes --prefix "$prefix/$1" --override-channels --channel conda-forge "${@:2}"
}

# The compiler has a folder of its own, because the loader must find its libraries, but not the OpenSSL of the other tools.
create gcc "gxx_impl_$platform=16"
create tools cmake=4.4 "python=$python" nodejs=26
echo "$prefix/gcc/lib" >/etc/ld.so.conf.d/00-weir-toolchain.conf
ldconfig

# The compiler would otherwise use its own glibc, and not see Debian's libraries.
rm -rf "$prefix/gcc/$machine-conda-linux-gnu/sysroot"
for name in gcc g++ cc c++; do
  printf '#!/bin/sh\nexec %s --sysroot=/ -B/usr/lib/%s -idirafter /usr/include/%s "$@"\n' \
    "$prefix/gcc/bin/$machine-conda-linux-gnu-$name" "$machine-linux-gnu" "$machine-linux-gnu" |
    install -m 755 /dev/stdin "/usr/local/bin/$name"
done
ln -sf "$prefix"/tools/bin/{cmake,ctest,python3,node,npm,npx} /usr/local/bin
