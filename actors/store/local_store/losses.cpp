#include "actors/store/local_store/losses.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/replicas/data_replicas.hpp"

#include <algorithm>
#include <array>
#include <set>

namespace weir {

using records::fact;

namespace {

constexpr const char* losses_table = "lost-pieces"; // piece → ids of the contents that lost it, each with its end
constexpr char end_of_id = '\n';
constexpr std::size_t losers_per_step = 4096;

std::vector<content_id> ids_in(std::string_view names) {
  std::vector<content_id> ids;
  for (std::size_t end; (end = names.find(end_of_id)) != names.npos; names.remove_prefix(end + 1))
    ids.emplace_back(std::string{names.substr(0, end)});
  return ids;
}

} // namespace

status piece_losses::note(const cid& id, std::optional<std::string> contents) const {
  std::array row{records::local_mutation{losses_table, records::encode_key(id), std::move(contents)}};
  return records_->local_write(row, records::durability::synced);
}

/// Contents that were here by this file alone.
result<std::vector<stored<content>>> piece_losses::losers(const records::reader& state, const cid& id) const {
  std::vector<stored<content>> found;
  std::set<content_id> seen;
  WEIR_TRY(auto keys, state.keys<records::piece_contents>(id));
  for (auto& key : keys) {
    if (std::get<2>(key) == old_part || !seen.insert(std::get<1>(key)).second)
      continue;
    WEIR_TRY(auto c, state.find<content>(std::get<1>(key)));
    WEIR_TRY(const auto at, state.get<placement>({std::get<1>(key), std::get<2>(key)}));
    WEIR_TRY(const bool is_replicated, cluster::is_content_replicated(state, std::get<1>(key)));
    // A split content references its blocks while another part is offloaded, but has this part only in the file.
    if (c && c->value.local && c->value.state >= content_state::packed
        && (at.value.parts > 1 || !shelf_->ledger().holds_anything(c->value.id)) && !is_replicated)
      found.push_back(*std::move(c));
  }
  return found;
}

result<transaction_builder> piece_losses::lose(const records::reader& state, const cid& id, bool& more) const {
  transaction_builder t;
  WEIR_TRY(auto p, state.find<piece>(id));
  if (!p || !p->value.local || shelf_->has_whole(p->value))
    return t;
  shelf_->note_good(id, std::nullopt); // another file may come
  if (cluster_) {
    const auto object = cluster::piece_object(id);
    WEIR_TRY(const bool counted, is_holder(*cluster_, state, object));
    if (counted)
      WEIR_CHECK(report_lost(*cluster_, state, object, fail(errc::not_found, "The piece file is missing."), t));
    WEIR_TRY(const auto holders, holders_of(*cluster_, state, object));
    if (holders.size() > (counted ? 1 : 0))
      return t;
  }
  WEIR_TRY(auto lost, losers(state, id));
  more = lost.size() > losers_per_step;
  lost.resize(std::min(lost.size(), losers_per_step));
  WEIR_TRY(const auto earlier, records_->local_find(losses_table, records::encode_key(id)));
  std::string names;
  std::size_t count = lost.size();
  std::set<owner_id> owners;
  for (const auto& each : ids_in(earlier.value_or(""))) // from earlier steps
    if (const auto c = state.get<content>(each); c && !c->value.local) {
      names += each.value + end_of_id;
      owners.insert(c->value.owner);
      ++count;
    }
  for (auto& c : lost) {
    auto after = c.value;
    after.local = false;
    t.update(c, after);
    names += after.id.value + end_of_id;
    owners.insert(after.owner);
  }
  WEIR_CHECK(note(id, names));
  if (more)
    return t;
  auto after = p->value;
  after.local = false;
  t.update(*p, after);
  auto file = shelf_->path_of(id).string();
  auto what = shelf_->has_file(id) ? "A piece file is truncated." : "A piece file is missing.";
  t.say(event_kind::store_damaged, id.text(), owners.size() == 1 ? *owners.begin() : owner_id{},
        {fact("message", std::string{what}), fact("file", file), fact("contents", count)});
  return t;
}

/// All other pieces of the content are here.
result<bool> piece_losses::has_others(const records::reader& state, const content_id& id, const cid& but) const {
  WEIR_TRY(auto places, places_of(state, id));
  return std::ranges::all_of(places.parts, [&](const placement& at) {
    auto p = state.find<piece>(at.piece);
    return at.piece == but || (p && *p && (*p)->value.local);
  });
}

result<transaction_builder> piece_losses::regain(const records::reader& state, const cid& id, bool& more) const {
  transaction_builder t;
  WEIR_TRY(auto p, state.get<piece>(id));
  std::size_t count = 0;
  WEIR_TRY(auto names, records_->local_find(losses_table, records::encode_key(id)));
  for (auto& lost : ids_in(names ? *names : std::string{})) {
    WEIR_TRY(auto c, state.find<content>(lost));
    if (!c || c->value.local || c->value.state == content_state::removed)
      continue;
    WEIR_TRY(bool whole, has_others(state, c->value.id, id));
    if (!whole)
      continue;
    more = count++ == losers_per_step;
    if (more)
      return t;
    auto after = c->value;
    after.local = true;
    t.update(*c, after);
    t.say(event_kind::content_restored, after.id.value, after.owner, {fact("cid", after.cid)});
  }
  if (!p.value.local) {
    auto after = p.value;
    after.local = true;
    t.update(p, after);
    t.say(event_kind::piece_restored, id.text(), {}, {fact("paddedSize", after.padded_size)});
  }
  return t;
}

bool piece_losses::noted(const cid& id) const {
  auto found = records_->local_find(losses_table, records::encode_key(id));
  return found && *found;
}

bool piece_losses::has_lost_contents(const records::reader& state, const cid& id) const {
  const auto names = records_->local_find(losses_table, records::encode_key(id)).value_or({});
  return std::ranges::any_of(ids_in(names.value_or("")), [&state](const content_id& lost) {
    const auto c = state.get<content>(lost);
    return c && !c->value.local && c->value.state != content_state::removed;
  });
}

status piece_losses::forget(const cid& id) const {
  if (!noted(id))
    return {};
  return note(id, std::nullopt);
}

result<std::vector<lost_copy>> lost_copies(const records::record_store& records) {
  std::vector<lost_copy> found;
  WEIR_CHECK(records.local_scan(losses_table, {}, [&](std::string_view key, std::string_view names) {
    if (auto piece = records::decode_key<cid>(key))
      for (auto& id : ids_in(names))
        found.push_back({*piece, id});
    return true;
  }));
  return found;
}

} // namespace weir
