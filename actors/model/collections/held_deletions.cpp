#include "actors/model/collections/held_deletions.hpp"

#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/entry_attributes.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/verdict/verdict.hpp"
#include "storage/records/facts.hpp"

#include <algorithm>
#include <set>

namespace weir::collections {

namespace {

constexpr std::string_view unrecovered_header = "x-weir-unrecovered";

result<bool> has_provider_copies(const records::reader& state, const content& c) {
  if (c.state == content_state::active || c.state == content_state::degraded)
    return true;
  WEIR_TRY(const auto places, places_of(state, c.id));
  for (const auto& at : places.readable()) {
    WEIR_TRY(const bool lacks_deals, is_with_nobody(state, at.piece));
    if (!lacks_deals)
      return true;
  }
  return false;
}

/// One transaction deletes up to 1000 entries, and the parts of a multipart upload can take 512 KiB in each.
void drop_long_part_lists(collection_entry& entry) {
  constexpr std::size_t max_header_size = 2048, max_parts = 256;
  const auto is_long = [](const entry_header& h) { return is_internal_header(h) && h.value.size() > max_header_size; };
  if (std::erase_if(entry.headers, is_long) > 0 || entry.part_sizes.size() > max_parts)
    entry.part_sizes.clear();
}

held_deletion_content content_row_of(const held_deletion& deletion) {
  return {deletion.removed.entry.content, records::table_of<held_deletion>::encoded_key(deletion)};
}

result<std::optional<stored<held_deletion>>> first_deletion_in(const records::reader& state,
                                                               const records::scan_range& range) {
  std::optional<stored<held_deletion>> found;
  const auto take = [&found](stored<held_deletion> row) {
    found = std::move(row);
    return false;
  };
  WEIR_CHECK(state.each<held_deletion>(take, range));
  return found;
}

} // namespace

bool holds_back_deletions(const content& c) {
  return c.state != content_state::removed && c.copies > 0 && c.use == content_use::promise
         && verdict_of(c) != data_verdict::lost;
}

unix_ms time_of_write(const content& c, const collection_entry& entry, unix_ms now) {
  const auto time = std::min(c.created, entry.modified);
  return time.value > now.value + clock_reading::tolerance_ms ? unix_ms{} : time;
}

status hold_deletion(const records::reader& state, const collection& parent, entry_version removed,
                     const clock_reading& when, transaction_builder& t) {
  if (removed.delete_marker)
    return {};
  WEIR_TRY(const auto found, state.find<content>(removed.entry.content));
  if (!found || found->value.state == content_state::removed)
    return {};
  const auto& c = found->value;
  WEIR_TRY(bool matters, has_provider_copies(state, c));
  if (!matters && holds_back_deletions(c)) {
    WEIR_TRY(const auto earlier, oldest_held_deletion(state, parent.id));
    matters = earlier.has_value();
  }
  if (!matters)
    return {};
  drop_long_part_lists(removed.entry);
  const auto written = time_of_write(c, removed.entry, when.time);
  const held_deletion deletion{std::move(removed), parent.owner, when.time, when.now, written, holds_back_deletions(c)};
  t.put(deletion).put(content_row_of(deletion));
  return {};
}

status hold_deletions_of(const records::reader& state, const content_id& id, const clock_reading& when,
                         transaction_builder& t) {
  WEIR_TRY(auto removed, versions_of(state, id));
  WEIR_TRY(auto entries, entries_of(state, id));
  for (auto& entry : entries)
    removed.push_back({std::move(entry)});
  for (auto& version : removed) {
    WEIR_TRY(const auto parent, get_collection(state, version.entry.collection));
    WEIR_CHECK(hold_deletion(state, parent.value, std::move(version), when, t));
  }
  return {};
}

void erase_held_deletion(const held_deletion& deletion, transaction_builder& t) {
  t.erase(deletion).erase(content_row_of(deletion));
}

result<std::vector<placement>> places_if_removed(const records::reader& state,
                                                 const std::optional<stored<content>>& c) {
  if (!c || c->value.state != content_state::removed)
    return std::vector<placement>{};
  WEIR_TRY(auto places, places_of(state, c->value.id));
  if (places.old)
    places.parts.push_back(*places.old);
  return std::move(places.parts);
}

status release_deletions(const records::reader& state, std::span<const held_deletion> deletions,
                         transaction_builder& t) {
  std::set<cid> pieces;
  for (const auto& deletion : deletions) {
    erase_held_deletion(deletion, t);
    const auto& entry = deletion.removed.entry;
    WEIR_TRY(const auto c, state.find<content>(entry.content));
    WEIR_TRY(const auto places, places_if_removed(state, c));
    for (const auto& at : places)
      if (pieces.insert(at.piece).second)
        t.say(event_kind::deletion_released, entry.collection.value, deletion.owner,
              {records::fact("piece", at.piece)});
  }
  return {};
}

result<transaction_builder> erase_held_deletions_of(const records::reader& state, const owner_id& owner) {
  constexpr std::size_t max_erased = 500;
  transaction_builder t;
  WEIR_TRY(const auto all, oldest_held_deletions(state));
  const auto own = std::ranges::find(all, owner, &held_deletion::owner);
  std::vector<held_deletion> found;
  const auto take = [&found](stored<held_deletion> row) {
    found.push_back(std::move(row.value));
    return found.size() < max_erased;
  };
  if (own != all.end())
    WEIR_CHECK(state.each<held_deletion>(take, {records::encode_prefix(own->removed.entry.collection), {}}));
  WEIR_CHECK(release_deletions(state, found, t));
  return t;
}

result<std::optional<stored<held_deletion>>> oldest_held_deletion(const records::reader& state,
                                                                  const collection_id& id) {
  return first_deletion_in(state, {records::encode_prefix(id), {}});
}

result<std::vector<held_deletion>> oldest_held_deletions(const records::reader& state) {
  std::vector<held_deletion> found;
  for (records::scan_range range;;) {
    WEIR_TRY(auto next, first_deletion_in(state, range));
    if (!next)
      return found;
    range.after = records::encode_prefix(next->value.removed.entry.collection, std::uint64_t{UINT64_MAX});
    found.push_back(std::move(next->value));
  }
}

std::string hold_reason(const held_deletion& oldest) {
  return oldest.waits_for.empty() ? "The writes before the deletion are being checked." : oldest.waits_for;
}

result<unix_ms> first_uncounted_time(const records::reader& state, const collection_id& id, unix_ms first_missing,
                                     const std::function<result<bool>(const content_id&)>& comes_back) {
  struct removed_write {
    unix_ms deleted, written;
    content_id content;
  };
  std::vector<removed_write> writes;
  const auto add = [&](stored<held_deletion> row) {
    if (auto& d = row.value; d.holds_back && d.written < first_missing)
      writes.push_back({d.time, d.written, std::move(d.removed.entry.content)});
  };
  WEIR_CHECK(state.each<held_deletion>(add, {records::encode_prefix(id), {}}));
  auto time = first_missing;
  for (; !writes.empty() && writes.back().deleted >= time; writes.pop_back()) {
    const auto& write = writes.back();
    WEIR_TRY(const bool is_harmless, write.written >= time ? result<bool>{true} : comes_back(write.content));
    if (!is_harmless)
      time = write.written;
  }
  return time;
}

result<bool> has_held_deletion(const records::reader& state, const content_id& id) {
  bool found = false;
  const auto note = [&found](std::string_view, std::string_view, revision) { return !(found = true); };
  WEIR_CHECK(state.scan_raw(table_id::held_deletion_contents, {records::encode_prefix(id), {}}, note));
  return found;
}

result<std::uint32_t> copies_to_renew(const records::reader& state, const content& c, const cid& piece_id, epoch now) {
  WEIR_TRY(const bool is_held,
           c.state == content_state::removed && !c.terms.own ? has_held_deletion(state, c.id) : result<bool>{false});
  if (!is_held)
    return 0U;
  WEIR_TRY(const auto deals, deals_of_piece(state, piece_id));
  std::set<address> holders, lasting;
  for (const auto& d : deals) {
    if (!grade(d).is_kept(copy_stage::active) || !d.content.value.empty())
      continue;
    holders.insert(d.provider);
    if (d.end - deal_policy{}.renew_before > now)
      lasting.insert(d.provider);
  }
  const auto copies = std::min(c.copies, static_cast<std::uint32_t>(holders.size()));
  return lasting.size() < copies ? copies : 0U;
}

status stand_in_for_held_deletion(const records::reader& state, const cid& piece_id, epoch now, content& c) {
  WEIR_TRY(const auto copies, copies_to_renew(state, c, piece_id, now));
  if (copies > 0) {
    c.state = content_state::active;
    c.copies = copies;
  }
  return {};
}

void mark_as_unrecovered(collection_entry& entry) {
  if (header_of(entry.headers, unrecovered_header).empty())
    entry.headers.push_back({std::string{unrecovered_header}, "1"});
}

bool is_unrecovered(const records::reader& state, const collection_entry& entry) {
  if (header_of(entry.headers, unrecovered_header).empty())
    return false;
  const auto found = state.get<content>(entry.content);
  return found && verdict_of(found->value) == data_verdict::lost;
}

} // namespace weir::collections
