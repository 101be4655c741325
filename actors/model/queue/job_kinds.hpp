#pragma once
// The rules of each kind of job. actors/job_runners.hpp has the code that runs it.
#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

namespace weir::queue {

/// Where a job of a cluster runs.
enum class job_placement : std::uint8_t { leader, every_member, one_member };

struct job_kind {
  std::string_view name;
  std::string_view settings{}; ///< those that it takes besides the schedule, separated by spaces
  job_placement placement = job_placement::leader;
  bool is_built_in = false; ///< every node has a job with the kind's name
  bool is_for_users = false;
};

inline constexpr std::array job_kinds{
    job_kind{.name = "gc", .placement = job_placement::every_member, .is_built_in = true},
    job_kind{.name = "check", .settings = "repair", .placement = job_placement::every_member, .is_built_in = true},
    job_kind{.name = "backup", .settings = "target keep", .is_built_in = true},
    job_kind{.name = "offload", .settings = "olderThan minSize", .is_for_users = true},
    job_kind{.name = "pin", .settings = "source keep", .is_for_users = true},
    job_kind{.name = "folder",
             .settings = "source target exclude delete deleteExcluded allowEmpty expectEvery excludeCaches "
                         "oneFileSystem noWatch ignoreCtime",
             .placement = job_placement::one_member},
    job_kind{.name = "rescan", .settings = "source exclude delete deleteExcluded allowEmpty expectEvery maxWait"},
};

/// Returns a kind without a name if this version does not know `name`.
constexpr job_kind find_job_kind(std::string_view name) {
  const auto* found = std::ranges::find(job_kinds, name, &job_kind::name);
  return found == job_kinds.end() ? job_kind{} : *found;
}

} // namespace weir::queue
