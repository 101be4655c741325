#!/usr/bin/env bash
# compile_with_pch.sh COMPILER ARGUMENT...: ccache for targets with a
# precompiled header.
#
# Such a header is another file each time that it is made, so whatever includes
# it would be compiled again in each checkout. So ccache is shown, in place of
# the file, the checksum of the text that it was made of: what differs in a
# letter or a macro anywhere in it, in a header of the system or in ours, is another object.
set -euo pipefail

output=
text=()
while_output=
for word in "$@"; do
  if [ -n "$while_output" ]; then output=$word while_output=; continue; fi
  case $word in
    -o) while_output=1 ;;
    -c | -MD | -MT | -MF) ;;
    *.[gp]ch | *.[gp]ch.d) ;; # names of what is written
    -emit-pch) unset 'text[-1]' ;; # with its -Xclang
    *) text+=("$word") ;;
  esac
done
if [[ $output != *.[gp]ch ]]; then
  export CCACHE_PCH_EXTSUM=1
  # ccache 4.7 would hash the absolute path of the header that Clang includes.
  arguments=()
  for word in "$@"; do
    [[ $word != */cmake_pch.hxx ]] || word=${word#"$PWD"/}
    arguments+=("$word")
  done
  exec ccache "${arguments[@]}"
fi
rm -f "$output" # or it would be taken for the text
# -dD: macros are part of it, but for the kernel's version: each update of its headers has another one.
# An assertion in a header says in which file it is: by its whole path, which is another one in each checkout.
checkout=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
"${text[@]}" -E -P -dD | sed -e '/^#define LINUX_VERSION_/d' -e "s|$checkout/||g" | sha256sum >"$output.sum"
exec "$@"
