#pragma once
// The jobs of the configuration file:
//
//   [jobs.nightly]
//   kind = "backup"
//   every = "1d"
#include "messages/types/queue.hpp"
#include "messages/types/result.hpp"

#include <map>

namespace weir {

/// Checks one setting and adds it. `path` is "NAME.KEY".
status apply_job(std::map<std::string, std::string>& into, std::string_view path, const std::string& value);
/// Also checks that each job is complete.
result<std::vector<queue::queue_job>> jobs_of(const std::map<std::string, std::string>& settings);

} // namespace weir
