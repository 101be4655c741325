# `./dev test interop`: against programs that nobody here wrote. Exit status 77: none failed, but some were skipped.

# Unpacks Debian's builds under build/, because installing a server would start it as a service of the system.
unpack_servers() { # PACKAGE...
  local place=build/interop/debian package
  mkdir -p "$place"
  for package in "$@"; do
    [ -e "$place/$package.unpacked" ] && continue
    echo "unpacking: $package"
    (cd "$place" && { apt-get download -qq "$package" || { as_root apt-get update -qq && apt-get download -qq "$package"; }; })
    dpkg-deb --extract "$place/$package"_*.deb "$place"
    rm "$place/$package"_*.deb
    touch "$place/$package.unpacked"
  done
}

dev_test_interop() {
  install_missing restic rclone iproute2 nftables curl openssl
  install_browser
  unpack_servers nginx caddy
  dev_build weir weir_client adapters_test storage_test libp2p_peer warm_driver
  local failed=() skipped=() status test
  for test in age_vectors_test kubo_test libp2p_test ipfs_node_test nat_test ipfs_tools_test routing_test autonat_test flatfs_test import_kubo_test peers_test provider_test helia_test remote_test clients_test hot_test cluster_ctl_test s3_test restic_prune_test team_test team_cluster_test promtool_test schemathesis_test datasets_test vault_test ethereum_test synapse_test estuary_test; do
    status=0
    python3 "tests/interop/$test.py" || status=$?
    if [ $status -eq 77 ]; then
      skipped+=("$test")
    elif [ $status -ne 0 ]; then
      failed+=("$test")
    fi
  done
  echo "interop: failed: ${failed[*]:-none}; skipped in whole or in part: ${skipped[*]:-none}"
  [ ${#failed[@]} -eq 0 ] || return 1
  [ ${#skipped[@]} -eq 0 ] || return 77
}
