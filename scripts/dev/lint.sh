## lint [all]: the rules in tests/lint, including clang-tidy, ruff, mypy and shellcheck; "all" adds the slow_… rules
dev_lint() {
  dev_setup
  install_missing clang-tidy-22 clang-22 shellcheck python3-venv
  configure release
  cmake --build --preset release --target weir_wire >/dev/null # clang-tidy needs the generated schema header
  local failed=0 rule
  for rule in tests/lint/*.py tests/lint/*.sh; do
    case $rule in
      tests/lint/common.py) continue ;;
      tests/lint/slow_*) [ "${1:-}" = all ] || continue ;;
    esac
    case $rule in
      *.py) python3 "$rule" ;;
      *) bash "$rule" ;;
    esac || { failed=$((failed + 1)); echo "lint: $(basename "$rule") failed"; }
  done
  [ $failed -eq 0 ] && echo "lint: all rules passed"
  return $failed
}
