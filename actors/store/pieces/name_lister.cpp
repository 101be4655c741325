#include "actors/store/pieces/name_lister.hpp"

#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/warm/tables.hpp"

#include <algorithm>
#include <set>

namespace weir {

namespace {

using encrypted::listed_name;
using encrypted::name_list_line;

/// What the number and the root of a part can add to a content's line.
constexpr std::uint64_t listed_part_size = 256;
/// What a content's line gains if some of its names are left out.
constexpr std::uint64_t truncation_flag_size = std::string_view{R"("allNames":false,)"}.size();

status write_list_line(const result<std::string>& line, const byte_sink& out) {
  return line ? out(as_bytes(*line)) : status{line.error()};
}

} // namespace

result<name_lister> name_lister::create(const domain& d, const bucket_id& bucket, std::filesystem::path spool) {
  // The mark is read first, because it is cleared after the new generation is committed.
  WEIR_TRY(const bool is_restored, recovery::has_restored_mark(*d.commits.records));
  name_lister made{std::move(spool)};
  made.state_ = d.look();
  const auto& state = *made.state_;
  made.header_ = {.at = state.at(), .time = d.world.wall(), .height = d.clock->now(), .bucket = bucket};
  WEIR_TRY(const auto account, state.find<warm::account_record>(warm::account_record::key));
  if (account)
    made.header_.node = account->value.tag;
  WEIR_TRY(const auto history, state.find<catalog_state>(catalog_state::key));
  if (history && !is_restored)
    made.header_.lineage = history->value.lineage;
  WEIR_TRY(const auto settings, effective_archive_settings(state, d.archive.get()));
  if (settings.has_catalog())
    made.header_.generation = history ? history->value.generation : 1;
  made.carrier_ = std::make_unique<name_carrier>(
      *d.commits.records, state, made.header_.lineage,
      [added = made.added_](const content_id& id) { return std::ranges::binary_search(*added, id); });
  return made;
}

result<std::string> name_lister::add(content_blocks& planned, const content* c, const indexed_names& names,
                                     std::uint64_t room) {
  starts_.push_back(spool_.size());
  std::string first_path;
  if (c == nullptr || c->state == content_state::removed || planned.blocks.empty())
    return first_path;
  added_->push_back(c->id);
  WEIR_TRY(const auto own_line, name_list_line(encrypted::listed_content{.record = *c, .root = planned.blocks[0].id}));
  WEIR_CHECK(spool_.append(own_line));
  planned.names = own_line.size() + truncation_flag_size + (planned.blocks.size() == 1 ? 0 : listed_part_size);
  std::set<const std::string*> counted;
  WEIR_CHECK(each_name_of(*state_, c->id, names, [&](const listed_name& name) -> result<bool> {
    if (first_path.empty())
      first_path = records::encode_prefix(name.entry.collection, name.entry.path);
    auto& [reference, parent] = *collection_lines_.try_emplace('#' + name.entry.collection.value + '\n').first;
    if (parent.empty()) {
      WEIR_TRY(parent, listed_collection_line(*state_, name.entry.collection));
    }
    const auto line = name_list_line(name, *c);
    const auto parent_size = counted.insert(&parent).second ? parent.size() : 0;
    if (!line || planned.names + parent_size + line->size() > room) {
      truncated_.insert(planned.number);
      return false;
    }
    planned.names += parent_size + line->size();
    if (parent_size != 0)
      WEIR_CHECK(spool_.append(reference));
    WEIR_CHECK(spool_.append(*line));
    return true;
  }));
  return first_path;
}

/// The spooled line is that of a content in one part, with all its names.
status name_lister::write_content_line(const planned_part& part, std::string_view spooled, const byte_sink& out) const {
  const bool has_all_names = !truncated_.contains(part.number);
  if (part.parts == 1 && has_all_names)
    return out(as_bytes(spooled));
  WEIR_TRY(auto c, state_->get<content>(part.content));
  encrypted::listed_content item{std::move(c.value), part.part, part.parts, part.root, has_all_names};
  if (const auto reused = reused_.find(part.content); reused != reused_.end())
    for (const auto& at : reused->second)
      item.reused.push_back({at.piece, at.root, at.length});
  return write_list_line(name_list_line(item), out);
}

status name_lister::write(const planned_segment& car, const byte_sink& out) const {
  WEIR_CHECK(write_list_line(name_list_line(header_), out));
  std::set<const std::string*> written;
  for (const auto& part : car.contents) {
    const auto end = part.number + 1 < starts_.size() ? starts_[part.number + 1] : spool_.size();
    bool is_first = true;
    WEIR_CHECK(spool_.each_line(starts_.at(part.number), end, [&](std::string_view line) {
      if (std::exchange(is_first, false))
        return write_content_line(part, line, out);
      const auto parent = collection_lines_.find(line);
      if (parent == collection_lines_.end())
        return out(as_bytes(line));
      return written.insert(&parent->second).second ? out(as_bytes(parent->second)) : status{};
    }));
  }
  return {};
}

carried_names name_lister::carry(const planned_segment& car, std::uint64_t room) {
  if (!carrier_ || !origin_of(car).exists()) // its record could not say what it has carried
    return {};
  std::ranges::sort(*added_);
  auto taken = carrier_->take(room);
  if (taken)
    return *std::move(taken);
  // An unreadable record of another content must not keep this piece from its providers. The next packing tries again.
  spdlog::warn("The names of contents in earlier pieces could not be read: {}", to_string(taken.error()));
  carrier_.reset();
  return {};
}

listed_names name_lister::origin_of(const planned_segment& car) const {
  const auto is_truncated = [this](const planned_part& part) { return truncated_.contains(part.number); };
  if (std::ranges::any_of(car.contents, is_truncated))
    return {};
  return {header_.lineage, header_.at};
}

} // namespace weir
