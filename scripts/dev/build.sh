## build [TARGET...]: build the release configuration (shared by run and test)
use_ccache() {
  export CCACHE_BASEDIR=$root CCACHE_NOHASHDIR=1 CCACHE_DEPEND=1 # a miss does not preprocess the source first
  export CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime
}

configure() { # PRESET
  use_ccache
  [ -f "build/$1/build.ninja" ] || cmake --preset "$1" >"build-$1.log" 2>&1 || { cat "build-$1.log"; return 1; }
  rm -f "build-$1.log"
}

# As many compilers as keep the cores busy and fit into memory: each takes up to 1.8 GB.
compilers() {
  local busy=$(($(nproc) + 1)) fit
  fit=$(awk '/^MemAvailable/ {print int($2 / 1800000)}' /proc/meminfo)
  [ "$fit" -lt "$busy" ] && busy=$fit
  [ "$busy" -lt 1 ] && busy=1
  echo "$busy"
}

dev_build() {
  dev_setup
  configure release
  cmake --build --preset release --parallel "$(compilers)" ${1:+--target "$@"}
}
