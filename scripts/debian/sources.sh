#!/usr/bin/env bash
# sources.sh ROOT PACKAGE...: prints a table of where the sources are, for these packages of the system in ROOT.
set -euo pipefail
printf '%-26s %-42s %s\n' PACKAGE SOURCE=VERSION ADDRESS
# shellcheck disable=SC2016 # dpkg-query expands the fields
dpkg-query --admindir "$1/var/lib/dpkg" -W -f '${Package} ${source:Package} ${source:Version}\n' "${@:2}" | sort -u \
  | while read -r package source version; do
    printf '%-26s %-42s https://snapshot.debian.org/package/%s/%s/\n' "$package" "$source=$version" "$source" "${version//+/%2B}"
  done
