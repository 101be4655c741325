# `./dev test long`: crash points, random kills, 10,000 random steps of FFS, three years of a node.

dev_test_long() {
  dev_build weir actors_test node_test
  # Ten rounds on new nodes: every 14th step is a restart, which reads all records, and all steps use the same five
  # CIDs, so the cost of one round grows with the square of its length.
  local seed
  for seed in {1..10}; do
    WEIR_SEED=$seed WEIR_OPERATIONS=1000 build/release/actors_test --gtest_filter='ffs_random.*'
  done
  python3 tests/e2e/kill_test.py --all --random 200 "$@"
  python3 tests/e2e/ffs_kill_test.py --all --random 200 "$@"
  WEIR_CLUSTER_SEEDS=1000 build/release/node_test --gtest_filter='cluster_simulation.*'
  python3 tests/e2e/cluster_partitions.py 1 24 3 || [ $? = 77 ]
  python3 tests/e2e/cluster_partitions.py 2 12 5 || [ $? = 77 ]
  WEIR_E2E_DEADLINE=900 python3 tests/e2e/years_test.py
}
