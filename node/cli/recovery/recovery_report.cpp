#include "node/cli/recovery/recovery_report.hpp"

#include "adapters/json/writer.hpp"
#include "messages/types/times.hpp"
#include "messages/types/units.hpp"
#include "node/cli/commands/shared.hpp"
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

} // namespace

std::string recovery_json(const recovery::report& found) {
  json::writer w;
  w.begin_object().key("asOf");
  found.newest.exists() ? w.value(found.newest.time.value) : w.null();
  w.member("generation", found.generation).member("parts", found.parts).member("contents", found.contents);
  w.member("bytes", found.bytes).member("entries", found.entries).member("pieces", found.pieces);
  w.member("deals", found.deals).member("fetchedBytes", found.fetched_bytes).member("lostCount", found.lost_count);
  w.key("lost").begin_array();
  for (const auto& lost : found.lost)
    w.begin_object()
        .member("id", lost.id.value)
        .member("owner", lost.owner.value)
        .member("name", lost.name)
        .end_object();
  w.end_array().key("unknownPieces").begin_array();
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
  c.line("deals     " + std::to_string(found.deals) + " for " + counted(found.pieces, "piece"));
  print_findings(c, "Lost, because no provider has them: " + counted(found.lost_count, "content"), found.lost,
                 [](const recovery::lost_content& lost) { return lost.name + "  (" + lost.owner.value + ")"; });
  print_findings(c, "Pieces with contents that the catalog does not know, now named by their CIDs:", found.unknown,
                 [](const recovery::unknown_piece& p) {
                   return p.piece.text() + "  " + (p.problem.empty() ? counted(p.contents, "content") : p.problem);
                 });
  print_findings(c, "Addresses whose keys do not derive from the words. Import them with `weir wallet import`:",
                 found.missing_keys, [](const address& key) { return filecoin::to_text(key); });
  for (const auto& warning : found.warnings)
    c.note("warning: " + warning.message);
}

} // namespace weir::cli
