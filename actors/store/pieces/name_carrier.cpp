#include "actors/store/pieces/name_carrier.hpp"

#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/store/pieces/content_names.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/version_tables.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr std::array tables_with_names{table_id::collections, table_id::collection_entries, table_id::entry_versions,
                                       table_id::contents};

/// Readers that do not know the kind skip the line, instead of giving a name to the content before it.
std::string as_carried_line(std::string_view line) {
  return R"({"carried":)" + std::string{line.substr(0, line.size() - 1)} + "}\n";
}

result<bool> has_duplicate(const records::reader& state, const cid& root) {
  int count = 0;
  WEIR_CHECK(state.scan_raw(records::cid_contents::id, {records::encode_prefix(root), {}},
                            [&count](std::string_view, std::string_view, revision) { return ++count < 2; }));
  return count > 1;
}

} // namespace

struct name_carrier::written_lines {
  std::string text;
  std::set<std::string> ids; ///< of the collections and contents that have their lines
  std::set<owner_id> owners;
};

status name_carrier::find_uncarried_ranges() {
  std::multimap<revision, revision> carried{{state_.at(), state_.at()}};
  WEIR_CHECK(state_.each<piece>([&](const stored<piece>& p) {
    const auto& names = p.value.names;
    if (p.value.state != piece_state::retired && names.lineage == lineage_)
      for (std::size_t i = 0; i + 1 < names.carried.size(); i += 2)
        carried.emplace(names.carried[i], names.carried[i + 1]);
  }));
  revision reached{};
  for (const auto& [after, through] : carried) {
    if (after > reached && after <= state_.at())
      uncarried_[after] = reached;
    reached = std::max(reached, through);
  }
  return {};
}

void name_carrier::add_change(table_id table, std::string_view key, std::string_view value, revision at) {
  const auto range = uncarried_.lower_bound(at);
  if (range == uncarried_.end() || at <= std::max(range->second, examined_) || at >= complete_before_)
    return;
  content_id id; // stays empty for a delete marker, whose transaction also writes the version that it hides
  if (table == table_id::collection_entries)
    id = records::decode<collection_entry>(value).value_or({}).content;
  else if (table == table_id::entry_versions)
    id = records::decode<entry_version>(value).value_or({}).entry.content;
  else
    id = records::decode_key<content_id>(key).value_or(content_id{});
  if (id.value.empty() || is_packed_now_(id))
    return;
  changes_.insert({at, table, std::move(id.value)});
  if (changes_.size() > max_changes)
    complete_before_ = changes_.extract(std::prev(changes_.end())).value().at;
}

status name_carrier::read_journal() {
  for (const auto& [through, start] : uncarried_) {
    for (auto after = std::max(start, examined_); after < std::min(through, complete_before_);) {
      records::log_limits limits;
      limits.count = std::min(limits.count, through.value - after.value);
      WEIR_TRY(const auto transactions, store_.read_log(after, limits));
      after = transactions.empty() ? through : transactions.back()->rev;
      for (const auto& t : transactions)
        for (const auto& m : t->mutations)
          if (m.value && std::ranges::find(tables_with_names, m.table) != tables_with_names.end())
            add_change(m.table, m.key, *m.value, t->rev);
    }
  }
  return {};
}

status name_carrier::scan_tables() {
  for (const auto table : tables_with_names)
    WEIR_CHECK(state_.scan_raw(table, {}, [this, table](std::string_view key, std::string_view value, revision at) {
      add_change(table, key, value, at);
      return true;
    }));
  return {};
}

status name_carrier::find_changes() {
  examined_ = revision{complete_before_.value - 1};
  complete_before_ = revision{state_.at().value + 1};
  // The journal has only recent changes. The revisions of the rows tell the same, but reading them all takes longer.
  return read_journal() ? status{} : scan_tables();
}

result<name_carrier::origin> name_carrier::origin_of(const content& c, const cid& piece_id) {
  origin found{c.bucket, c.state != content_state::removed && c.owner != recovery::catalog_owner};
  WEIR_TRY(const auto in, piece_id.empty() ? std::optional<stored<piece>>{} : state_.find<piece>(piece_id));
  found.is_packed = in.has_value();
  found.is_wanted = found.is_wanted && (in ? in->value.encrypted : needs_encryption(c));
  if (in && in->value.bucket == c.bucket && in->value.names.lineage == lineage_) {
    WEIR_TRY(const auto packed, state_.find<bucket>(c.bucket));
    found.listed_at = in->value.names.at;
    found.packed_at = packed ? packed->rev : state_.at();
  }
  return found;
}

result<std::optional<name_carrier::origin>> name_carrier::find_origin(const std::string& id) {
  WEIR_TRY(const auto row, state_.find_raw(table_id::contents, records::encode_key(content_id{id})));
  if (!row)
    return std::optional<origin>{};
  const auto group = records::group_of_row(row->value);
  if (const auto known = group_origins_.find(group); known != group_origins_.end())
    return std::optional{known->second};
  WEIR_TRY(const auto c, state_.get<content>(content_id{id}));
  WEIR_TRY(const auto at, state_.find<placement>({content_id{id}, 0}));
  WEIR_TRY(auto found, origin_of(c.value, at ? at->value.piece : cid{}));
  if (!group.empty())
    group_origins_.emplace(group, found);
  return std::optional{std::move(found)};
}

result<bool> name_carrier::is_unlisted(const change& changed) {
  WEIR_TRY(const auto from, find_origin(changed.id));
  if (!from || !from->is_wanted)
    return false;
  const bool is_content_row = changed.table == table_id::contents;
  if (from->listed_at != revision{} && changed.at <= (is_content_row ? from->packed_at : from->listed_at))
    return false;
  const content_id id{changed.id};
  if (is_content_row && from->listed_at != revision{}) { // a content's own name matters only if it has no path
    WEIR_TRY(const auto names, find_names(state_, {&id, 1}));
    return names[0].first.empty();
  }
  if (from->is_packed)
    return true;
  WEIR_TRY(const auto waiting, state_.get<content>(id)); // its packing lists it, unless another piece has its bytes
  return has_duplicate(state_, waiting.value.cid);
}

/// Returns false, and appends nothing, if the lines would exceed `room`.
result<bool> name_carrier::append(const change& changed, std::uint64_t room, written_lines& out) {
  if (out.ids.contains(changed.id))
    return true;
  written_lines more;
  const auto add_collection = [&](const collection_id& id) -> status {
    WEIR_TRY(const auto exists, state_.find<collection>(id));
    if (exists && !out.ids.contains(id.value) && more.ids.insert(id.value).second) {
      WEIR_TRY(const auto line, listed_collection_line(state_, id));
      more.text += as_carried_line(line);
      more.owners.insert(exists->value.owner);
    }
    return {};
  };
  if (changed.table == table_id::collections) {
    WEIR_CHECK(add_collection(collection_id{changed.id}));
  } else {
    WEIR_TRY(const bool is_needed, is_unlisted(changed));
    if (!is_needed)
      return true;
    const content_id id{changed.id};
    WEIR_TRY(const auto c, state_.get<content>(id));
    WEIR_TRY(const auto names, find_names(state_, {&id, 1}));
    WEIR_TRY(const auto own,
             encrypted::name_list_line(encrypted::listed_content{.record = c.value, .root = c.value.cid}));
    more.text = as_carried_line(own);
    more.ids.insert(changed.id);
    more.owners.insert(c.value.owner);
    WEIR_CHECK(each_name_of(state_, id, names[0], [&](const encrypted::listed_name& name) -> result<bool> {
      WEIR_CHECK(add_collection(name.entry.collection));
      if (const auto line = encrypted::name_list_line(name, c.value))
        more.text += as_carried_line(*line);
      return more.text.size() <= encrypted::max_name_list_line;
    }));
    if (more.text.size() > encrypted::max_name_list_line) // it would hold up all later changes
      return true;
  }
  if (out.text.size() + more.text.size() > room)
    return false;
  out.text += more.text;
  out.ids.merge(more.ids);
  out.owners.merge(more.owners);
  return true;
}

result<carried_names> name_carrier::take(std::uint64_t room) {
  if (!std::exchange(is_prepared_, true))
    WEIR_CHECK(find_uncarried_ranges());
  written_lines written;
  for (int rounds = 0; !changes_.empty() || (complete_before_ <= state_.at() && rounds++ < max_rounds);) {
    if (changes_.empty()) {
      WEIR_CHECK(find_changes());
      continue;
    }
    WEIR_TRY(const bool fits, append(*changes_.begin(), std::min(room, max_size), written));
    if (!fits)
      break;
    changes_.erase(changes_.begin());
  }
  const revision done{std::min(complete_before_, changes_.empty() ? complete_before_ : changes_.begin()->at).value - 1};
  carried_names taken{std::move(written.text), {}, std::move(written.owners)};
  while (!uncarried_.empty() && uncarried_.begin()->second < done && taken.ranges.size() < 2 * max_ranges) {
    auto& [through, after] = *uncarried_.begin();
    taken.ranges.insert(taken.ranges.end(), {after, std::min(through, done)});
    after = done;
    if (through <= done)
      uncarried_.erase(uncarried_.begin());
  }
  return taken;
}

} // namespace weir
