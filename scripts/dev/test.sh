## test [quick|full|rest|long|interop|fresh]: unit tests and one pass through each system; full: all tests of CI; rest: full without quick; or every kill, foreign programs, a bare Debian
dev_test() {
  local kind=${1:-quick}
  [ $# -gt 0 ] && shift
  if ! declare -F "dev_test_$kind" >/dev/null; then
    echo "usage: ./dev test [quick|full|rest|long|interop|fresh|package]" >&2
    return 2
  fi
  if [ "$kind" != fresh ]; then
    dev_setup
    configure release
    require_all_features release
  fi
  "dev_test_$kind" "$@"
}

# The dashboard's tests open a window for each case, which costs the headless shell far less than the full browser.
install_browser() {
  [ -n "${CHROMIUM:-}" ] || install_missing chromium-headless-shell fonts-dejavu-core
}

install_test_tools() {
  install_browser
  install_missing age zstd python3-cryptography # they read what Weir encrypts and compresses, and the reverse
  install_missing curl jq # the commands of the manual
  install_missing groff-base # renders the man pages
  install_missing btrfs-progs # a real disk with subvolumes and snapshots
  install_missing exfat-fuse exfatprogs # a real disk without links, modes or case
  install_missing iproute2 # sets up network namespaces
}

build_and_test() { # TARGET [CTEST_OPTION...]
  install_test_tools
  dev_build "$1"
  # The end-to-end tests wait for their nodes more than half of the time, so three for each core keep the cores busy.
  local jobs=$((3 * $(available_cores)))
  test_status=0
  ctest --test-dir build/release --output-on-failure -j"$((jobs > 8 ? 8 : jobs))" "${@:2}" || test_status=$?
  report_skipped build/release/Testing/Temporary/LastTest.log
}

dev_test_quick() { # [CTEST_OPTION...]
  case " $* " in # options that select tests select among all of them
    *" -"[RLI]* | *" --tests-"* | *" --label-"* | *" --rerun-failed "*)
      dev_test_full "$@"
      return
      ;;
  esac
  build_and_test quick_tests --label-regex quick "$@"
  report_left_out
  return "$test_status"
}

dev_test_full() { # [CTEST_OPTION...]
  build_and_test all "$@"
  return "$test_status"
}

dev_test_rest() { dev_test_full --label-exclude quick "$@"; }

report_left_out() {
  # Listing the tests in build/release itself would overwrite the log of this run.
  ctest --test-dir build/release/tests --show-only --label-exclude quick | awk '
    $1 == "Test" { split($NF, words, "_"); count[words[1]]++ }
    END {
      print "Left out: " count["e2e"] " end-to-end test programs, the corpora of " count["fuzz"] " fuzzers, and most tests of the dashboard."
      print "`./dev test full` runs everything, and `./dev test rest` only what was left out."
    }'
}

# CTest knows only whole programs. This names the single cases that a program skipped, with their reasons.
report_skipped() {
  awk '/: Skipped$/ { place = $1; getline; print "skipped: " place " " $0 }
       sub(/^(SKIP|skipped:) /, "") { print "skipped: " $0 }' "$1"
}
