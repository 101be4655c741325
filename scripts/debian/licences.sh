#!/usr/bin/env bash
# licences.sh FOLDER [SYSTEM PACKAGE...]: collects the licences of the code that is compiled into `weir`, and of these Debian packages
# in the root folder SYSTEM.
set -euo pipefail
root=$(dirname "$(readlink -f "$0")")/../..
folder=$1
compiled_in=(librust-blake3-dev nlohmann-json3-dev libprotozero-dev)
[ ! -d /usr/share/llhttp ] || compiled_in+=(node-llhttp) # Debian 13 has a shared library instead of these sources

for package in "${compiled_in[@]}"; do
  install -D -m 644 "/usr/share/doc/$package/copyright" "$folder/$package.txt"
done
for package in "${@:3}"; do
  install -D -m 644 "$2/usr/share/doc/$package/copyright" "$folder/$package.txt"
done
cp -RL /usr/share/common-licenses "$folder" # Debian's copyright files refer to these texts
install -m 644 "$root/cmake/packaging/LICENSE-BIP39" "$folder/bip39.txt"

modules=$(cd "$root/webui" && npm ls --omit=dev --all --parseable | grep /node_modules/)
while read -r module; do
  name=${module##*/node_modules/}
  install -D -m 644 "$module/LICENSE" "$folder/dashboard/$name.txt"
done <<<"$modules"
