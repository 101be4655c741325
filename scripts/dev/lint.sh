## lint [quick|all]: the rules in tests/lint, and if they pass clang-tidy on what changed; quick: without clang-tidy; all: on every file, and the slow_… rules
dev_lint() {
  local kind=${1:-} failed=0 rule
  case $kind in
    "" | quick | all) ;;
    *) echo "usage: ./dev lint [quick|all]" >&2 && return 2 ;;
  esac
  dev_setup
  install_missing shellcheck
  for rule in tests/lint/*.py tests/lint/*.sh; do
    case $rule in
      */common.py | */clang_tidy.py | */slow_*) ;;
      *) run_lint_rule "$rule" ;;
    esac
  done
  if [ "$kind" != quick ] && [ $failed -eq 0 ]; then
    install_missing clang-tidy-22
    configure release
    cmake --build --preset release --target weir_wire >/dev/null # clang-tidy needs the generated schema header
    if [ "$kind" = all ]; then
      run_lint_rule tests/lint/clang_tidy.py --all
      for rule in tests/lint/slow_*; do run_lint_rule "$rule"; done
    else
      run_lint_rule tests/lint/clang_tidy.py
    fi
  fi
  [ $failed -eq 0 ] && echo "lint${kind:+ $kind}: all rules passed"
  return $failed
}

run_lint_rule() { # RULE [ARGUMENT...]; counts a failure in the caller's `failed`
  case $1 in
    *.py) python3 "$@" ;;
    *) bash "$@" ;;
  esac || { failed=$((failed + 1)); echo "lint: $(basename "$1") failed"; }
}
