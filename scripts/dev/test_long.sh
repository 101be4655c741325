# `./dev test long`: the slow cases, the simulator, the model test, crash points, random kills, disk damage, 10,000 random steps of FFS, a rolling upgrade, three years of a node,
# the ordinary year, the home and institute rehearsals.

# The release from which a cluster is upgraded. WEIR_PREVIOUS_BINARY names a program that is already built.
previous_release=9e816da6

build_previous_release() { # prints the program's path
  local folder=$root/build/previous-$previous_release
  if [ ! -x "$folder/build/release/weir" ]; then
    mkdir -p "$folder"
    git archive $previous_release | tar -x -C "$folder"
    (
      set -e
      install_missing clang-19 # the compiler of its preset
      cd "$folder"
      use_ccache
      cmake --preset release
      cmake --build --preset release --parallel "$(CXX=g++ compilers)" --target weir
    ) >&2
  fi
  echo "$folder/build/release/weir"
}

long_ffs_steps() {
  # Ten rounds on new nodes: every 14th step is a restart, which reads all records, and all steps use the same five
  # CIDs, so the cost of one round grows with the square of its length.
  local seed
  for seed in {1..10}; do
    WEIR_SEED=$seed WEIR_OPERATIONS=1000 build/release/actors_test --gtest_filter='ffs_random.*' || return
  done
}

long_slow_cases() {
  local program name status=0
  while read -r program name; do
    case $program in
      e2e_*) python3 "$(find tests/e2e -name "${program#e2e_}.py")" "$name" ;;
      webui_browser) ;; # its cases build on one another, so the part `dashboard` runs them all
      # GoogleTest also succeeds when the filter matches nothing.
      *) "build/release/$program" --gtest_filter="$name" | awk '{ print } /^\[  PASSED  \] 1 test/ { passed = 1 } END { exit !passed }' ;;
    esac </dev/null || status=1
  done < <(grep -v '^#' tests/slow_cases.txt)
  return $status
}

# Draws COUNT new seeds, unless WEIR_MODEL_SEEDS=FIRST-LAST names some.
# Each core gets two processes, because they often wait. Each has three seeds, as model_test.py adds cases for every third.
run_seeds() { # COUNT PROGRAM
  local drawn=$((SRANDOM % 1000000000 + 1))
  local seeds=${WEIR_MODEL_SEEDS:-$drawn-$((drawn + $1 - 1))}
  local first=${seeds%-*} last=${seeds#*-}
  echo "long: $2 has the seeds $seeds. To replay, run this part with WEIR_MODEL_SEEDS=$seeds."
  for (( ; first <= last; first += 3)); do echo "$first-$((first + 2 < last ? first + 2 : last))"; done |
    xargs -P "$((2 * $(nproc)))" -I {} env WEIR_MODEL_SEEDS={} python3 "tests/e2e/model/$2"
}

# Clang is the default compiler, so nothing else shows that GCC still builds the program and the libraries.
long_gcc() {
  configure gcc && cmake --build --preset gcc --parallel "$(compilers gcc)" --target weir weir_client weir_ipfs &&
    build/gcc/weir demo --once
}

# Each process builds a template folder, so there are few of them. WEIR_DAMAGE_SEEDS=FROM-TO chooses the trials.
long_disk_damage() {
  local seeds=${WEIR_DAMAGE_SEEDS:-1-300} processes=$((2 * $(nproc)))
  local first=${seeds%-*} last=${seeds#*-}
  local share=$(((last - first) / processes + 1))
  seq "$first" "$share" "$last" | awk -v share="$share" -v last="$last" '{ print $1 "-" ($1 + share > last ? last : $1 + share - 1) }' |
    xargs -P "$processes" -I {} env WEIR_DAMAGE_SEEDS={} python3 tests/e2e/disk/disk_damage_test.py
}

# Each core gets one range of new seeds. WEIR_SIM_SEEDS=FIRST-LAST names others.
long_sim() {
  local drawn=$((SRANDOM % 1000000000 + 1))
  local seeds=${WEIR_SIM_SEEDS:-$drawn-$((drawn + 199))}
  local first=${seeds%-*} last=${seeds#*-}
  local share=$(((last - first) / $(nproc) + 1))
  echo "long: the simulator has the seeds $seeds. \`./dev sim SEED\` replays one."
  seq "$first" "$share" "$last" | awk -v share="$share" -v last="$last" '{ print $1 "-" ($1 + share > last ? last : $1 + share - 1) }' |
    xargs -P "$(nproc)" -n 1 build/release/weir_sim "$@"
}

long_sim_vaults() { long_sim --vaults; }

long_dashboard() { tests/webui/run.sh; }
long_model() { run_seeds 200 model_test.py; }
long_model_names() { run_seeds 50 model_names_test.py; }
long_model_network() { run_seeds 30 model_network_test.py; }
long_model_home() { WEIR_MODEL_KIND=home run_seeds 60 model_progress_test.py; }
long_cluster_model_home() { WEIR_MODEL_KIND=home WEIR_MODEL_MEMBERS=3 run_seeds 5 model_progress_test.py; }
long_recover() { WEIR_RECOVER_ALL=1 python3 tests/e2e/recovery/recover_test.py; }
long_kills() { python3 tests/e2e/model/kill_test.py --all --random 200; }
long_ffs_kills() { python3 tests/e2e/ffs/ffs_kill_test.py --all --random 200; }
long_cluster_simulation() { WEIR_CLUSTER_SEEDS=1000 build/release/node_test --gtest_filter='cluster_simulation.*'; }
long_partitions() { python3 tests/e2e/cluster/cluster_partitions.py 1 24 3 && python3 tests/e2e/cluster/cluster_partitions.py 2 12 5; }
long_upgrade() { python3 tests/e2e/cluster/cluster_upgrade.py "${WEIR_PREVIOUS_BINARY:-$(build_previous_release)}"; }
long_cluster_model() { run_seeds 50 model_cluster.py; }
long_model_years() { WEIR_MODEL_YEARS=5 run_seeds 100 model_years_test.py; }
long_cluster_model_years() { WEIR_MODEL_YEARS=5 WEIR_MODEL_MEMBERS=3 run_seeds 20 model_years_test.py; }
long_cluster_model_progress() { WEIR_MODEL_KIND=seed WEIR_MODEL_YEARS=5 WEIR_MODEL_MEMBERS=3 run_seeds 10 model_progress_test.py; }
long_years() { WEIR_E2E_DEADLINE=900 python3 tests/e2e/model/years_test.py; }
long_home() { install_missing iproute2 && WEIR_REHEARSAL=full python3 tests/e2e/backup/home_rehearsal_test.py; }
long_institute() { install_missing iproute2 && WEIR_REHEARSAL=full python3 tests/e2e/datasets/institute_rehearsal_test.py; }
long_ordinary_year() { WEIR_YEAR=full python3 tests/e2e/backup/ordinary_year_test.py; }
long_warm_year() { python3 tests/e2e/filecoin/warm_year.py --days "${WEIR_WARM_DAYS:-365}"; }

# A failed part does not stop the others, because the whole run takes hours.
dev_test_long() { # [PART...]
  local all=(ffs_steps slow_cases dashboard sim sim_vaults model model_names model_network model_home recover kills ffs_kills disk_damage cluster_simulation partitions
    upgrade cluster_model cluster_model_home model_years cluster_model_years cluster_model_progress years warm_year
    ordinary_year home institute gcc)
  local part failed=() skipped=() status started
  [ $# -gt 0 ] || set -- "${all[@]}"
  for part in "$@"; do
    declare -F "long_$part" >/dev/null || { echo "usage: ./dev test long [PART...], where a part is one of: ${all[*]}" >&2; return 2; }
  done
  install_browser
  dev_build
  for part in "$@"; do
    status=0 started=$SECONDS
    "long_$part" || status=$?
    echo "long: $part took $((SECONDS - started)) s, exit status $status"
    case $status in
      0) ;;
      77) skipped+=("$part") ;;
      *) failed+=("$part") ;;
    esac
  done
  echo "long: failed: ${failed[*]:-none}; skipped: ${skipped[*]:-none}"
  [ ${#failed[@]} -eq 0 ]
}
