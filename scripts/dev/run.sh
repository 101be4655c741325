## run [PATH] [--once] [--cluster]: build, then run `weir demo`: store PATH on a devnet, retrieve it and keep the dashboard open
dev_run() {
  check_system
  print_expected_build_time
  dev_build weir
  cd "$dev_caller" # relative paths are the caller's
  exec "$root/build/release/weir" demo "$@"
}

# The range is the CPU time of a first build on a fast and on a slow machine (docs/performance.md).
print_expected_build_time() {
  local fast_seconds=570 slow_seconds=1560 cores jobs
  cores=$(available_cores) jobs=$(compilers)
  local used=$((jobs < cores ? jobs : cores))
  local fast=$((fast_seconds / used / 60 + 1)) slow=$((slow_seconds / used / 60 + 2))
  if [ -x build/release/weir ] && ! compiler_changes; then
    echo "Rebuilding what has changed takes from a few seconds to $slow minutes. The demo then starts."
  else
    echo "The first build takes about $fast to $slow minutes here, once the packages are installed. The demo then starts."
  fi
  [ "$used" = "$cores" ] || echo "The $(available_memory) MiB of available memory limit the build to $used of $cores cores."
}
