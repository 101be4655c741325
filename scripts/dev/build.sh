## build [TARGET...]: build the release configuration (shared by run and test)
use_ccache() {
  export CCACHE_BASEDIR=$root CCACHE_NOHASHDIR=1 CCACHE_DEPEND=1 # a miss does not preprocess the source first
  export CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime
}

configured_compiler() { # PRESET
  sed -n 's/^CMAKE_CXX_COMPILER:[A-Z]*=//p' "build/$1/CMakeCache.txt" 2>/dev/null || true
}

# Succeeds if build/release has another compiler than CXX names. Without CXX, the folder keeps its compiler, unless that
# is one that earlier releases took by default.
compiler_changes() {
  local current
  current=$(configured_compiler release)
  if [ -n "$current" ] && [ -n "${CXX:-}" ]; then
    [ "$(command -v "$CXX")" != "$(command -v "$current")" ]
  else
    [[ ${current##*/} == @(c++|clang++-19) ]]
  fi
}

lacks_features() { # PRESET
  grep -qsE "^WEIR_HAS_(CLUSTERS|QUIC):INTERNAL=OFF" "build/$1/CMakeCache.txt"
}

require_all_features() { # PRESET
  lacks_features "$1" || return 0
  echo "The tests need a build with clusters and QUIC: Debian 13, or Debian 12 with its backports." >&2
  return 1
}

# apt gives a header the modification time of its package, so Ninja misses an update, and Clang then refuses to compile.
remove_stale_precompiled_headers() { # FOLDER
  local file
  [ -d "$1" ] || return 0
  while read -r file; do
    [ -z "$(find "${system_root:-}/usr/include" -type f -newercm "$file" -print -quit)" ] || rm "$file"
  done < <(find "$1" -name '*.[gp]ch')
}

configure() { # PRESET
  use_ccache
  remove_stale_precompiled_headers "build/$1"
  local options=()
  if [ "$1" = release ] && [ -n "${CXX:-}" ]; then
    command -v "$CXX" >/dev/null || { echo "CXX must name an installed compiler, and '$CXX' is none." >&2; return 1; }
    options=("-DCMAKE_CXX_COMPILER=$CXX" "-DCMAKE_C_COMPILER=${CC:-cc}")
  fi
  if [ "$1" = release ] && compiler_changes; then
    echo "build/release was built with $(configured_compiler release), and is rebuilt with ${CXX:-Clang}."
    rm -rf build/release/*
  fi
  if [ ! -f "build/$1/build.ninja" ]; then
    cmake --preset "$1" "${options[@]}" >"build-$1.log" 2>&1 || { cat "build-$1.log"; return 1; }
  elif lacks_features "$1"; then # the library may have been installed since
    cmake "build/$1" >"build-$1.log" 2>&1 || { cat "build-$1.log"; return 1; }
  fi
  [ ! -f "build-$1.log" ] || sed -n 's/^-- \(Building without\)/\1/p' "build-$1.log"
  rm -f "build-$1.log"
}

# As many compilers as keep the cores busy and fit into memory.
compilers() { # [PRESET]
  local busy=$(($(available_cores) + 1)) compiler=${CXX:-$(configured_compiler "${1:-release}")} mib_each=1800 fit
  [[ ${1:-release} != release || ${compiler:-clang} != *clang* ]] || mib_each=1200
  fit=$(($(available_memory) / mib_each))
  [ "$fit" -lt "$busy" ] && busy=$fit
  [ "$busy" -lt 1 ] && busy=1
  echo "$busy"
}

dev_build() {
  dev_setup
  configure release
  cmake --build --preset release --parallel "$(compilers)" ${1:+--target "$@"}
}
