#include "node/cli/backup/backup_watch.hpp"

#include "actors/health/signals/notify_send.hpp"
#include "messages/types/safe_text.hpp"
#include "node/cli/setup/time_marks.hpp"

#include <algorithm>

namespace weir::cli {

namespace backup_watch {

using namespace std::chrono_literals;

constexpr auto max_outage = 72h;
/// The daily run does not end at the same minute each day.
constexpr auto repeat_after = 20h;

bool concerns_backup(const json::value& condition, const std::string& collection) {
  if (condition["severity"].text == "notice" || condition["muted"].boolean())
    return false;
  const auto& kind = condition["kind"].text;
  if (kind == "collection")
    return condition["subject"].text == collection;
  return kind != "replication" && (condition["code"].text.starts_with("data-") || kind == "chain");
}

std::optional<health::notification> find_trouble(context& c, const watched_backup& backup, const status& failure,
                                                 bool is_outage, time_marks& marks) {
  const auto of = [&backup](const std::string& text, bool is_urgent) {
    return health::notification{"Weir: Your backup needs attention.", backup.source + ": " + text, is_urgent};
  };
  if (is_outage) {
    if (marks.time_of("outage").value_or(unix_ms{INT64_MAX}) > marks.now())
      marks.set("outage");
    if (marks.is_within("outage", max_outage))
      return std::nullopt;
    return of("No run has reached the node for three days. " + redact_secrets(failure.error().message), true);
  }
  marks.clear({"outage"});
  const auto listed = c.node().get("/conditions");
  const auto items = listed.value_or({})["items"].items;
  const auto found =
      std::ranges::find_if(items, [&](const auto& each) { return concerns_backup(each, backup.collection); });
  if (found != items.end())
    return of((*found)["problem"]["message"].text + " " + (*found)["remedy"].text,
              (*found)["severity"].text == "serious");
  // The node knows nothing of a run that has no login or no collection. It judges the other failures itself.
  const auto code = failure ? errc::none : failure.error().code;
  if (code == errc::unauthenticated || code == errc::forbidden || code == errc::not_found)
    return of("The run was refused. " + redact_secrets(failure.error().message), true);
  return std::nullopt;
}

} // namespace backup_watch

void report_backup_trouble(context& c, const watched_backup& backup, const status& failure, bool is_outage) {
  time_marks marks{backup.marks};
  const auto trouble = backup_watch::find_trouble(c, backup, failure, is_outage, marks);
  if (!trouble)
    return marks.clear({"told"});
  c.note("warning: " + printable(trouble->body));
  if (!marks.is_within("told", backup_watch::repeat_after) && health::run_notify_send(*trouble))
    marks.set("told");
}

} // namespace weir::cli
