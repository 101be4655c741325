# shellcheck shell=bash

## docs: regenerate docs/reference and the other files that are derived from the program
dev_docs() {
  dev_build weir
  build/release/weir reference .
}
