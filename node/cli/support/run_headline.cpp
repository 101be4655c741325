#include "node/cli/support/run_headline.hpp"

#include "node/cli/support/api_command.hpp"
#include "node/support/wall_clock.hpp"

#include <array>
#include <cctype>
#include <ctime>

namespace weir::cli {

std::string local_time_text(std::time_t time, const char* format) {
  std::tm parts{};
  ::localtime_r(&time, &parts);
  std::array<char, 64> text{};
  return {text.data(), std::strftime(text.data(), text.size(), format, &parts)};
}

std::string run_time_text(std::int64_t time, std::int64_t now) {
  const auto date = local_time_text(time, "%F"), clock = local_time_text(time, "%H:%M");
  if (date == local_time_text(now, "%F"))
    return (clock < "06:00" && local_time_text(now, "%H") >= "06" ? "last night, " : "today, ") + clock;
  if (date == local_time_text(now - 86'400, "%F"))
    return (clock >= "21:00" ? "last night, " : "yesterday, ") + clock;
  return date + " " + clock;
}

std::string run_time_text(const json::value& started) {
  return run_time_text(started.i64().value_or(0) / 1000, devnet_clock()().value / 1000);
}

bool is_backup_running(const json::value& job) {
  const auto now = std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds{1};
  const auto due = job["due"].i64().value_or(0);
  return job["noWatch"].boolean() && (job["running"].boolean() || (!job["paused"].boolean() && due != 0 && due <= now));
}

std::string run_headline(const json::value& runs) {
  if (!runs["newest"].is_object())
    return {};
  if (const auto& obstacle = runs["obstacle"].text; !obstacle.empty())
    return runs["newest"]["isBackup"].boolean() ? "No run is safe. " + obstacle : "";
  const auto& shortfall = runs["shortfall"].text;
  const auto& safe = runs[shortfall.empty() ? "safe" : "recoverable"];
  auto time = run_time_text(safe["started"]);
  const auto& holders = runs["holders"].text;
  std::string text =
      safe.is_object() ? "Safe as of " + time + (holders.empty() ? "" : ", in " + holders) + "." : "No run is safe.";
  if (!shortfall.empty()) {
    time[0] = static_cast<char>(std::toupper(time[0]));
    text = time + " can be recovered. " + shortfall;
  }
  if (const auto failed = safe["failed"].u64().value_or(0); failed > 0)
    text += " That run left out " + counted(failed, "path") + ".";
  if (const auto busy = safe["busy"].u64().value_or(0); busy > 0)
    text += " " + counted(busy, "file") + " changed while being read.";
  if (!shortfall.empty()) // its own files can be among the pending ones
    return text;
  if (const auto pending = runs["pendingFiles"].u64().value_or(0); pending > 0)
    return text + " " + counted(pending, "file") + (pending == 1 ? " is on its way." : " are on their way.");
  if (runs["awaitsCatalog"].boolean())
    return text + " The last run's files are safe, and its names wait for the catalog"
           + (runs["expected"].boolean() ? "." : ", which the operator can send with `weir catalog write`.");
  return text + (safe.is_object() && runs["laterChanges"].boolean() ? " Later changes are not safe yet." : "");
}

std::string backup_progress_text(const json::value& jobs, const json::value& collection) {
  for (const auto& job : jobs["items"].items) {
    const auto& done = job["progress"];
    if (done.is_object() && job["target"].text == collection["name"].text
        && job["owner"].text == collection["owner"].text)
      return "A backup is running: "
             + (done["scanning"].boolean()
                    ? "it is searching the folder for changes."
                    : fill("{files} of {totalFiles} new and changed files, {bytes:size} of {totalBytes:size}.", done));
  }
  return {};
}

} // namespace weir::cli
