#include "node/operations/resolve/candidate_search.hpp"

#include "actors/collections/entries.hpp"
#include "actors/model/credentials/grants.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/ffs/disowned.hpp"
#include "actors/store/holdings/pins.hpp"
#include "storage/hash/cid_names.hpp"
#include "storage/records/content_order.hpp"

#include <algorithm>

namespace weir::api {

namespace {

constexpr std::size_t max_same_name = 100'000, max_prefix_matches = 1000;
constexpr std::size_t min_name_prefix = 4;

name_candidate content_candidate(const content& c) {
  return {"content", c.id.value, c.name, c.owner, c.cid, c.created};
}

name_candidate collection_candidate(const collection& c) {
  return {"collection", c.id.value, c.name, c.owner, {}, c.created};
}

name_candidate pin_candidate(const pin& p) {
  return {"pin", p.cid.text(), p.name, p.owner, p.cid, unix_ms{p.created}};
}

name_candidate ffs_candidate(const ffs::cid_entry& e) {
  return {"ffs", e.cid.text(), {}, ffs::owner_of(e.instance), e.cid, e.pushed};
}

/// The place of a name in the alphabetical index, which ignores case and the end of a long name.
std::string alphabetical_place(const std::string& name) {
  content probe;
  probe.name = name;
  for (const auto& [table, key] : records::index_of(probe))
    if (table == records::content_order::id)
      if (const auto parts = records::decode_key<records::content_order::key_type>(key);
          parts && std::get<0>(*parts) == "name")
        return std::get<1>(*parts);
  return {};
}

} // namespace

name_candidate candidate_of(const dataset& set) {
  return {"dataset", set.id, set.name, set.owner, set.index, set.created};
}

result<bool> candidate_search::reaches(const collection& target) const {
  WEIR_TRY(const auto through, credentials::caller_with_usable_grant(c_.who, state_, target.id.value));
  return through.sees(target.owner);
}

result<name_candidates> candidate_search::by_id(const std::string& id) const {
  WEIR_TRY(const auto stored_content, state_.find<content>(content_id{id}));
  if (stored_content && c_.who.sees(stored_content->value.owner))
    return name_candidates{content_candidate(stored_content->value)};
  WEIR_TRY(const auto stored_collection, state_.find<collection>(collection_id{id}));
  WEIR_TRY(const bool is_reached, stored_collection ? reaches(stored_collection->value) : result<bool>{false});
  if (is_reached)
    return name_candidates{collection_candidate(stored_collection->value)};
  WEIR_TRY(const auto set, state_.find<dataset>(id));
  if (set && c_.who.sees(set->value.owner) && set->value.state != dataset_state::removed)
    return name_candidates{candidate_of(set->value)};
  return name_candidates{};
}

result<name_candidates> candidate_search::by_cid(const cid& root) const {
  const auto versions = names_of(root);
  name_candidates found;
  for (const auto& searched : {*this, candidate_search{c_, state_, owner_, !foreign_}}) {
    for (const auto& version : versions) {
      WEIR_TRY(const auto keys, state_.keys<records::cid_contents>(version));
      for (const auto& key : keys)
        WEIR_CHECK(searched.add_content(std::get<1>(key), found));
    }
    if (!found.empty())
      return found;
  }
  for (const auto& version : versions) {
    WEIR_TRY(found, ffs_entry_of(version));
    if (!found.empty())
      return found;
    if (c_.node->vault) // it has no pins
      continue;
    WEIR_TRY(const auto pinned, find_pin(*c_.node->commits.records, pins_as(c_.who.owner), version));
    if (pinned)
      return name_candidates{pin_candidate(*pinned)};
  }
  return name_candidates{{"cid", root.text(), {}, {}, root, {}}};
}

result<name_candidates> candidate_search::ffs_entry_of(const cid& root) const {
  std::vector<instance_id> instances;
  if (c_.who.admin)
    WEIR_CHECK(state_.each<ffs::instance>([&](const stored<ffs::instance>& i) { instances.push_back(i.value.id); }));
  else if (!c_.who.instance.value.empty())
    instances.push_back(c_.who.instance);
  for (const auto& id : instances) {
    WEIR_TRY(const auto entry, state_.find<ffs::cid_entry>({id, root}));
    if (entry && !ffs::is_disowned(entry->value))
      return name_candidates{ffs_candidate(entry->value)};
  }
  return name_candidates{};
}

result<name_candidates> candidate_search::by_name(const std::string& name) const {
  name_candidates found;
  WEIR_TRY(const auto named, collections::find_by_name(state_, owner_, name));
  if (!named || !c_.node->vault) // a vault's reader would first have to index all contents
    WEIR_CHECK(add_named_contents(name, found));
  if (found.empty())
    WEIR_CHECK(add_pins([&](const pin& p) { return p.name == name; }, found));
  WEIR_TRY(const bool is_reached, named && !foreign_ ? reaches(*named) : result<bool>{false});
  if (is_reached)
    found.push_back(collection_candidate(*named));
  const auto set = datasets::find_dataset(state_, name);
  if (!set && set.error().code != errc::not_found)
    return set.error();
  if (set && in_scope(set->value.owner))
    found.push_back(candidate_of(set->value));
  return found;
}

result<name_candidates> candidate_search::by_prefix(const std::string& prefix) const {
  name_candidates found;
  if (prefix.size() < min_name_prefix)
    return found;
  const auto add_by_id = [&](const stored<content>& each) {
    if (!each.value.id.value.starts_with(prefix))
      return false;
    if (each.value.state != content_state::removed && in_scope(each.value.owner))
      found.push_back(content_candidate(each.value));
    return found.size() < max_prefix_matches;
  };
  WEIR_CHECK(state_.each<content>(add_by_id, {{}, records::encode_key(content_id{prefix})}));
  if (!prefix.starts_with("ba") && !prefix.starts_with("Qm")) // the text of every CID does
    return found;
  WEIR_CHECK(add_contents_by_cid_prefix(prefix, found));
  if (!found.empty())
    return found;
  WEIR_CHECK(add_pins([&](const pin& p) { return p.cid.text().starts_with(prefix); }, found));
  if (!found.empty() || !in_scope(owner_) || ffs::instance_of(owner_).value.empty())
    return found;
  const auto add_entry = [&](const stored<ffs::cid_entry>& entry) {
    if (!ffs::is_disowned(entry.value) && entry.value.cid.text().starts_with(prefix))
      found.push_back(ffs_candidate(entry.value));
    return found.size() < max_prefix_matches;
  };
  WEIR_CHECK(state_.each<ffs::cid_entry>(add_entry, {records::encode_prefix(ffs::instance_of(owner_)), {}}));
  return found;
}

status candidate_search::add_content(const content_id& id, name_candidates& found) const {
  WEIR_TRY(const auto record, state_.find<content>(id));
  if (record && record->value.state != content_state::removed && in_scope(record->value.owner))
    found.push_back(content_candidate(record->value));
  return {};
}

status candidate_search::add_named_contents(const std::string& name, name_candidates& found) const {
  const std::string order{"name"}, place = alphabetical_place(name);
  const auto prefix = foreign_ ? records::encode_prefix(order, place) : records::encode_prefix(order, place, owner_);
  status added;
  const auto visit = [&](std::string_view key, std::string_view, revision) {
    if (const auto parts = records::decode_key<records::content_order::key_type>(key))
      added = add_content(std::get<3>(*parts), found);
    if (!found.empty() && found.back().name != name)
      found.pop_back();
    if (found.size() > max_same_name)
      added =
          fail(errc::too_large, "Too many contents have this name. Give the id.", name, std::to_string(max_same_name));
    return added.ok();
  };
  WEIR_CHECK(state_.scan_raw(records::content_order::id, {prefix, {}}, visit));
  return added;
}

status candidate_search::add_contents_by_cid_prefix(const std::string& prefix, name_candidates& found) const {
  status added;
  const auto visit = [&](std::string_view key, std::string_view, revision) {
    const auto parts = records::decode_key<records::cid_contents::key_type>(key);
    if (parts && std::get<0>(*parts).text().starts_with(prefix))
      added = add_content(std::get<1>(*parts), found);
    return added.ok() && found.size() < max_prefix_matches;
  };
  WEIR_CHECK(state_.scan_raw(records::cid_contents::id, {}, visit));
  return added;
}

status candidate_search::add_pins(const std::function<bool(const pin&)>& matches, name_candidates& found) const {
  if (c_.node->vault || (foreign_ ? !c_.who.admin : !c_.who.sees(owner_)))
    return {};
  list_pins wanted{foreign_ ? owner_id{} : pins_as(owner_), {}, {}, 1000};
  while (found.size() < max_prefix_matches) {
    WEIR_TRY(const auto some, pins_in(*c_.node->commits.records, wanted));
    for (const auto& p : some)
      if (matches(p))
        found.push_back(pin_candidate(p));
    if (some.size() < wanted.limit)
      break;
    wanted.after = some.back().cid;
    wanted.after_owner = some.back().owner;
  }
  return {};
}

} // namespace weir::api
