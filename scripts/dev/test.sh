## test [quick|long|interop|fresh]: all tests of a change; or every kill, foreign programs, a bare Debian
dev_test() {
  local kind=${1:-quick}
  [ $# -gt 0 ] && shift
  if ! declare -F "dev_test_$kind" >/dev/null; then
    echo "usage: ./dev test [quick|long|interop|fresh]" >&2
    return 2
  fi
  "dev_test_$kind" "$@"
}

# The dashboard's tests open a window for each case, which costs the headless shell far less than the full browser.
install_browser() {
  [ -n "${CHROMIUM:-}" ] || install_missing chromium-headless-shell fonts-dejavu-core
}

dev_test_quick() {
  install_browser
  install_missing clang-19 # lists the functions of the installed headers
  install_missing age # decrypts what Weir encrypts, and the reverse
  install_missing curl jq # the commands of the manual
  install_missing groff-base # renders the man pages
  install_missing python3-venv # holds the Python client of Cap'n Proto
  install_missing iproute2 # sets up network namespaces
  dev_build
  local status=0
  # The end-to-end tests wait for their nodes more than half of the time, so three for each core keep the cores busy.
  ctest --test-dir build/release --output-on-failure -j"$((3 * $(nproc) > 8 ? 8 : 3 * $(nproc)))" "$@" || status=$?
  report_skipped build/release/Testing/Temporary/LastTest.log
  return $status
}

# CTest knows only whole programs. This names the single cases that a program skipped, with their reasons.
report_skipped() {
  awk '/: Skipped$/ { place = $1; getline; print "skipped: " place " " $0 }
       sub(/^(SKIP|skipped:) /, "") { print "skipped: " $0 }' "$1"
}
