## asan [TEST...]: build with AddressSanitizer and UndefinedBehaviorSanitizer, and run the unit tests
dev_asan() {
  dev_setup
  install_missing libclang-rt-22-dev llvm-22 age zstd # llvm-22 names the functions in a report
  configure asan
  require_all_features asan
  [ $# -gt 0 ] || set -- {types,messages,storage,actors,adapters,libp2p,node,rpc,webui}_test
  cmake --build --preset asan --parallel "$(compilers asan)" --target "$@"
  UBSAN_OPTIONS=halt_on_error=1:print_stacktrace=1 ctest --test-dir build/asan --output-on-failure --no-tests=error \
    -j"$(available_cores)" --tests-regex "^($(IFS='|' && echo "$*"))(_[0-9]+)?\$"
}
