#include "node/cli/recovery/recovery_report.hpp"

#include "adapters/json/writer.hpp"
#include "messages/types/times.hpp"
#include "messages/types/units.hpp"
#include "node/cli/accounts/operator_credentials.hpp"
#include "node/cli/support/shared.hpp"
#include "node/config/recovered_settings.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::cli {

namespace {

template <class Item, class Text>
void print_findings(context& c, const std::string& title, const std::vector<Item>& items, Text text) {
  constexpr std::size_t max_printed = 20;
  if (items.empty())
    return;
  c.line("");
  c.line(title);
  for (std::size_t i = 0; i < std::min(items.size(), max_printed); ++i)
    c.line("  " + text(items[i]));
  if (items.size() > max_printed)
    c.line("  … more with --json");
}

std::string report_time(unix_ms time) {
  return time_text(std::int64_t{time.value / 1000});
}

void write_time_member(json::writer& w, std::string_view name, unix_ms time) {
  w.key(name);
  time.value != 0 ? w.value(time.value) : w.null();
}

void write_content_list(json::writer& w, std::string_view name, const std::vector<recovery::lost_content>& contents) {
  w.key(name).begin_array();
  for (const auto& each : contents) {
    w.begin_object().member("id", each.id.value).member("owner", each.owner.value);
    w.member("name", each.name).end_object();
  }
  w.end_array();
}

void write_histories(json::writer& w, const std::vector<recovery::history_summary>& histories) {
  w.key("histories").begin_array();
  for (const auto& h : histories) {
    w.begin_object().member("id", h.id).member("generation", h.generation);
    write_time_member(w, "began", h.began);
    write_time_member(w, "written", h.written);
    write_time_member(w, "changed", h.changed);
    w.member("chosen", h.is_chosen).member("hasOtherChanges", h.has_other_changes).end_object();
  }
  w.end_array();
}

std::string listed_content_text(const recovery::lost_content& listed) {
  return listed.name + "  (" + listed.owner.value + ")";
}

} // namespace

std::string history_text(const recovery::history_summary& history) {
  return history.id + "  last change by a user "
         + (history.changed.value != 0 ? report_time(history.changed) : "unknown") + ", written from "
         + report_time(history.began) + " to " + report_time(history.written);
}

std::string recovery_json(const recovery::report& found) {
  json::writer w;
  w.begin_object().key("asOf");
  found.newest.exists() ? w.value(found.newest.time.value) : w.null();
  w.member("readOnly", found.is_read_only)
      .member("generation", found.generation)
      .member("parts", found.parts)
      .member("contents", found.contents);
  w.member("bytes", found.bytes).member("entries", found.entries).member("pieces", found.pieces);
  w.member("deals", found.deals).member("fetchedBytes", found.fetched_bytes).member("lostCount", found.lost_count);
  write_content_list(w, "lost", found.lost);
  w.member("undeletedCount", found.undeleted_count);
  write_content_list(w, "undeleted", found.undeleted);
  w.member("unreadableCount", found.unreadable_count);
  write_content_list(w, "unreadable", found.unreadable);
  write_time_member(w, "keptUntil", found.kept_until_time);
  write_histories(w, found.histories);
  w.member("listedPieces", found.listed.pieces).member("listedContents", found.listed.contents);
  write_time_member(w, "listedAsOf", found.listed.newest.time);
  w.key("rebuiltDatasets").begin_array();
  for (const auto& name : found.rebuilt_datasets)
    w.value(name);
  w.end_array();
  w.key("runs").begin_array();
  for (const auto& run : found.runs) {
    w.begin_object().member("owner", run.owner.value).member("collection", run.collection);
    write_time_member(w, "wholeRunEnded", run.ended);
    w.member("mixed", run.is_mixed).end_object();
  }
  w.end_array();
  w.key("operatorCredentials").raw(to_json(found.of_operator).dump());
  w.key("limits").begin_object();
  for (const auto& [name, value] : found.limits)
    w.member(name, shown_setting(name, value));
  w.end_object().key("unknownPieces").begin_array();
  for (const auto& p : found.unknown)
    w.begin_object()
        .member("piece", p.piece.text())
        .member("contents", p.contents)
        .member("problem", p.problem)
        .end_object();
  w.end_array().key("missingParts").begin_array();
  for (const auto& id : found.missing_parts)
    w.value(id.text());
  w.end_array().key("missingKeys").begin_array();
  for (const auto& key : found.missing_keys)
    w.value(filecoin::to_text(key));
  w.end_array().key("warnings").begin_array();
  for (const auto& warning : found.warnings)
    w.begin_object().member("code", warning.code).member("message", warning.message).end_object();
  return w.end_array().end_object().take();
}

void print_recovery(context& c, const recovery::report& found) {
  c.line("as of     "
         + (found.newest.exists() ? time_text(std::int64_t{found.newest.time.value / 1000}) : "no catalog"));
  c.line("contents  " + std::to_string(found.contents) + ", " + size_text(found.bytes) + "; "
         + counted(found.entries, "path") + " in collections");
  if (found.listed.contents > 0)
    c.line("          " + std::to_string(found.listed.contents) + " of them from name lists, as of "
           + report_time(found.listed.newest.time));
  c.line(found.network.empty() && found.deals == 0
             ? "pieces    " + std::to_string(found.pieces)
             : "deals     " + std::to_string(found.deals) + " for " + counted(found.pieces, "piece"));
  if (found.kept_until != no_epoch)
    c.line("kept      until " + report_time(found.kept_until_time) + " without further payments");
  for (const auto& limit : found.limits)
    c.line("setting   " + limit.first + " = " + shown_setting(limit.first, limit.second));
  print_findings(c, "The newest whole runs:", found.runs, [](const recovery::recovered_run& run) {
    return run.collection + (run.ended.value == 0 ? "  none" : "@whole  " + report_time(run.ended)) + "  ("
           + run.owner.value + ")";
  });
  print_findings(c, "Histories:", found.histories, [](const recovery::history_summary& h) {
    return history_text(h) + (h.is_chosen ? "  (taken)" : h.has_other_changes ? "  (has other changes)" : "");
  });
  print_findings(c, "Unreadable, although they have active copies: " + counted(found.unreadable_count, "content"),
                 found.unreadable, listed_content_text);
  print_findings(c, "Lost, because no provider has them: " + counted(found.lost_count, "content"), found.lost,
                 listed_content_text);
  print_findings(c, "Back, although they were deleted or overwritten: " + counted(found.undeleted_count, "file"),
                 found.undeleted, listed_content_text);
  print_findings(c, "Pieces with contents that the catalog does not know, now named by their CIDs:", found.unknown,
                 [](const recovery::unknown_piece& p) {
                   return p.piece.text() + "  " + (p.problem.empty() ? counted(p.contents, "content") : p.problem);
                 });
  print_findings(c, "Addresses whose keys do not derive from the words. Import them with `weir wallet import`:",
                 found.missing_keys, [](const address& key) { return filecoin::to_text(key); });
  if (!found.of_operator.empty()) {
    c.line("");
    c.line("These have the operator's rights on the recovered node too:");
    print_operator_credentials(c, to_json(found.of_operator), true);
  }
  for (const auto& warning : found.warnings)
    c.note("warning: " + warning.message);
}

} // namespace weir::cli
