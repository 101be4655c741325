#!/usr/bin/env bash
# ./dev starts no more compilers than fit into a container's memory and CPU quota.
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=/dev/null
source scripts/dev/build.sh
source scripts/dev/limits.sh
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
export OMP_NUM_THREADS=16 CXX=clang++-22 # nproc prints the first
gib=$((1 << 30))

write() { # PATH LINE...
  mkdir -p "$(dirname "$system_root/$1")"
  printf '%s\n' "${@:2}" >"$system_root/$1"
}

host_with_64_gib() { # NAME LINE_OF_PROC_SELF_CGROUP...
  system_root=$scratch/$1
  write proc/meminfo "MemAvailable:   67108864 kB"
  write proc/self/cgroup "${@:2}"
}

expect() { # "MEMORY CORES COMPILERS"
  local found
  found="$(available_memory) $(available_cores) $(compilers)"
  [ "$found" = "$1" ] || { echo "${system_root##*/}: expected $1, found $found"; exit 1; }
}

host_with_64_gib no_limit 0::/user.slice
write sys/fs/cgroup/user.slice/memory.max max
write sys/fs/cgroup/user.slice/cpu.max "max 100000"
expect "65536 16 17"

host_with_64_gib container 0::/
write sys/fs/cgroup/memory.max $((4 * gib))
write sys/fs/cgroup/memory.stat "anon $gib" "file $((2 * gib))"
expect "3072 16 2"
CXX=g++ expect "3072 16 1"

host_with_64_gib limit_of_an_ancestor 0::/pod/build
write sys/fs/cgroup/pod/build/memory.max $((8 * gib))
write sys/fs/cgroup/pod/memory.max $((gib / 2))
expect "512 16 1"

host_with_64_gib cpu_quota 0::/
write sys/fs/cgroup/cpu.max "150000 100000"
expect "65536 2 3"

host_with_64_gib v1_container 4:memory:/docker/id 3:cpu,cpuacct:/docker/id 0::/
write sys/fs/cgroup/memory/memory.limit_in_bytes $((2 * gib))
write sys/fs/cgroup/cpu/cpu.cfs_quota_us 400000
write sys/fs/cgroup/cpu/cpu.cfs_period_us 100000
expect "2048 4 1"

host_with_64_gib v1_no_limit 4:memory:/ 3:cpu:/
write sys/fs/cgroup/memory/memory.limit_in_bytes 9223372036854771712
write sys/fs/cgroup/cpu/cpu.cfs_quota_us -1
write sys/fs/cgroup/cpu/cpu.cfs_period_us 100000
expect "65536 16 17"
