# shellcheck shell=bash
## sim SEED|FIRST-LAST [OPTION...]: simulate half a year of one node for each seed; a failure replays
dev_sim() {
  dev_build weir_sim >build-sim.log 2>&1 || { cat build-sim.log; rm build-sim.log; return 1; } >&2
  rm build-sim.log
  build/release/weir_sim "$@"
}
