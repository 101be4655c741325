## bench [NAME] [--json]: benchmarks, as ratios within one run; http: against nginx; node: a whole node; rpc: the remote API; ffs: jobs and watchers over it; kubo: against Kubo; ipfs: bitswap and the gateway; swarm: against Kubo among 30 peers; cluster: against ipfs-cluster; growth: cost at size n and 10 n; s3: against MinIO; files: many small files, against restic and MinIO; datasets: preparation; sealing: a data set without stored CARs through a small disk; retrieval: offloaded small files, against curl; recovery: 100,000 entries from the catalog; link: a slow link, against restic; prices: padding, upload and the estimate; changes: the bytes and the rent of changing files, against restic; home: 300,000 files and 10 GiB from the first night to a restore, against restic; vault: a backup to a vault, filling, restoring and pruning it, or with --reads reading it without a node, against restic
dev_bench() {
  case "${1:-}" in
    http)
      dev_build http_bench_server
      bash tests/bench/http/vs_nginx.sh build/release "${@:2}"
      ;;
    node)
      dev_build weir fill_records
      WEIR_BINARY=$root/build/release/weir python3 tests/bench/node_bench.py "${@:2}"
      ;;
    rpc)
      dev_build weir rpc_bench
      WEIR_BINARY=$root/build/release/weir python3 tests/bench/rpc_bench.py "${@:2}"
      ;;
    ffs)
      dev_build weir rpc_bench ffs_bench
      WEIR_BINARY=$root/build/release/weir python3 tests/bench/ffs_bench.py "${@:2}"
      ;;
    datasets)
      [ -n "${WEIR_BINARY:-}" ] || dev_build weir
      python3 tests/bench/datasets_bench.py "${@:2}"
      ;;
    sealing)
      [ -n "${WEIR_BINARY:-}" ] || dev_build weir
      python3 tests/bench/sealing_bench.py "${@:2}"
      ;;
    recovery)
      [ -n "${WEIR_BINARY:-}" ] || dev_build weir
      python3 tests/bench/recovery_bench.py "${@:2}"
      ;;
    link)
      install_missing iproute2 restic
      [ -n "${WEIR_BINARY:-}" ] || dev_build weir
      python3 tests/bench/link_bench.py "${@:2}"
      ;;
    changes)
      install_missing e2fsprogs
      [ -n "${WEIR_BINARY:-}" ] || dev_build weir
      python3 tests/bench/changes_bench.py "${@:2}"
      ;;
    home)
      [ -n "${WEIR_BINARY:-}" ] || dev_build weir
      python3 tests/bench/home_bench.py "${@:2}"
      ;;
    vault)
      [ -n "${WEIR_BINARY:-}" ] || dev_build weir
      python3 tests/bench/vault_bench.py "${@:2}"
      ;;
    prices)
      [ -n "${WEIR_BINARY:-}" ] || dev_build weir
      python3 tests/bench/prices_bench.py "${@:2}"
      ;;
    retrieval)
      [ -n "${WEIR_BINARY:-}" ] || dev_build weir
      python3 tests/bench/retrieval_bench.py "${@:2}"
      ;;
    growth)
      [ -n "${WEIR_BINARY:-}" ] || dev_build weir
      python3 tests/bench/growth_bench.py "${@:2}"
      ;;
    ipfs)
      install_missing nginx-light wrk
      [ -n "${WEIR_BINARY:-}" ] || dev_build weir
      python3 tests/bench/ipfs_bench.py "${@:2}"
      ;;
    swarm)
      [ -n "${WEIR_BINARY:-}" ] || dev_build weir
      python3 tests/bench/swarm_bench.py "${@:2}"
      ;;
    cluster)
      install_missing wrk
      [ -n "${WEIR_BINARY:-}" ] || dev_build weir
      python3 tests/bench/cluster_bench.py "${@:2}"
      ;;
    s3)
      install_missing wrk iproute2
      [ -n "${WEIR_BINARY:-}" ] || dev_build weir
      python3 tests/bench/s3_bench.py "${@:2}"
      ;;
    files)
      install_missing wrk iproute2 restic
      [ -n "${WEIR_BINARY:-}" ] || dev_build weir
      python3 tests/bench/files_bench.py "${@:2}"
      ;;
    kubo)
      dev_build weir
      bash tests/bench/kubo/vs_kubo.sh build/release "${@:2}"
      ;;
    *)
      dev_build weir_bench
      build/release/weir_bench "$@"
      ;;
  esac
}
