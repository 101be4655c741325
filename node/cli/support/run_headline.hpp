#pragma once
// The sentences about a collection's newest safe run and its running backup.
#include "node/cli/support/resolved_name.hpp"

#include <ctime>

namespace weir::cli {

/// Formats a time in the user's time zone as strftime does.
std::string local_time_text(std::time_t time, const char* format);
/// "last night, 02:00", "today, 14:30" or "2026-03-01 02:00", in the local time zone. Both are seconds since 1970.
std::string run_time_text(std::int64_t time, std::int64_t now);
/// The same for the member `started` of a run.
std::string run_time_text(const json::value& started);

/// "Safe as of last night, 02:00. 14 files are on their way.", or "Last night, 02:00 can be recovered. One of two
/// copies is being replaced." `runs` is a RunSafety. Empty if there is no run, or only runs of `weir sync` on a node
/// that can make none safe.
std::string run_headline(const json::value& runs);

/// How far the folder job is that writes to the collection. Empty if none of `jobs` does so now.
std::string backup_progress_text(const json::value& jobs, const json::value& collection);

/// Whether a job that does not watch its folder is storing it, or is about to.
bool is_backup_running(const json::value& job);

} // namespace weir::cli
