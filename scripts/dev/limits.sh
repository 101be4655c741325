# shellcheck shell=bash
# The memory and the cores that a build may use. /proc and nproc show those of the host, even inside a container.
# Tests set system_root to a folder with their own proc/ and sys/.

# Prints the folder of this process's cgroup and of each ancestor, for cgroup v2 and for a controller of v1.
# Some do not exist in a container, which sees its own cgroup as the root.
cgroup_folders() { # CONTROLLER
  local base=${system_root:-}/sys/fs/cgroup controllers path mount
  [ -r "${system_root:-}/proc/self/cgroup" ] || return 0
  while IFS=: read -r _ controllers path; do
    case ,$controllers, in
      ,,) mount=$base ;;
      *,"$1",*) mount=$base/$1 ;;
      *) continue ;;
    esac
    while [[ $path == /?* ]]; do
      echo "$mount$path"
      path=${path%/*}
    done
    echo "$mount"
  done <"${system_root:-}/proc/self/cgroup"
}

# In MiB. The page cache counts as available.
available_memory() {
  local available folder limit used
  available=$(awk '/^MemAvailable/ { print int($2 / 1024) }' "${system_root:-}/proc/meminfo")
  while read -r folder; do
    limit=$(cat "$folder/memory.max" "$folder/memory.limit_in_bytes" 2>/dev/null || true)
    [[ $limit =~ ^[0-9]+$ ]] || continue
    used=$(awk '$1 == "anon" || $1 == "total_rss" { print $2 }' "$folder/memory.stat" 2>/dev/null || true)
    limit=$(((limit - ${used:-0}) / 1048576))
    available=$((limit < available ? limit : available))
  done < <(cgroup_folders memory)
  echo "$available"
}

available_cores() {
  local cores folder quota period
  cores=$(nproc)
  while read -r folder; do
    read -r quota period < <(cat "$folder"/cpu.{max,cfs_quota_us,cfs_period_us} 2>/dev/null | xargs)
    [[ $quota =~ ^[0-9]+$ ]] || continue
    quota=$(((quota + period - 1) / period))
    cores=$((quota < cores ? quota : cores))
  done < <(cgroup_folders cpu)
  echo "$cores"
}
