## run [PATH] [--once] [--cluster]: build, then run `weir demo`: store PATH on a devnet, retrieve it and keep the dashboard open
dev_run() {
  dev_build weir
  cd "$dev_caller" # relative paths are the caller's
  exec "$root/build/release/weir" demo "$@"
}
