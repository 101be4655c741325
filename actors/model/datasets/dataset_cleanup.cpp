#include "actors/model/datasets/dataset_cleanup.hpp"

#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/dataset_options.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/datasets/piece_lists.hpp"
#include "actors/model/datasets/replaced_contents.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace weir::datasets {

result<std::vector<content>> indexes_of(const records::reader& state, const std::string& dataset_id) {
  std::vector<content_id> ids;
  WEIR_CHECK(state.each<dataset_content>([&](const stored<dataset_content>& mark) {
    if (mark.value.is_index && mark.value.dataset == dataset_id)
      ids.push_back(mark.value.content);
  }));
  std::vector<content> indexes;
  for (const auto& id : ids) {
    WEIR_TRY(const auto c, state.find<content>(id));
    if (c && c->value.state != content_state::removed)
      indexes.push_back(c->value);
  }
  std::ranges::sort(indexes, {}, &content::created);
  return indexes;
}

status retire_index(const release_permit& /* permit */, const records::reader& state, const content_id& id,
                    transaction_builder& t) {
  WEIR_TRY(const auto before, state.find<content>(id));
  if (!before || before->value.terms.round.empty())
    return {};
  auto after = before->value;
  after.copies = 0;
  after.terms = {.own = true};
  t.update(*before, after).say(event_kind::content_wanted, id.value, after.owner, {records::fact("cid", after.cid)});
  return {};
}

status forget_generations(const records::reader& state, dataset& set, const car_release& release, epoch now,
                          unix_ms time, transaction_builder& t) {
  WEIR_TRY(const auto generations, generations_of(state, set.id));
  std::set<content_id> kept;
  std::map<content_id, release_permit> dropped;
  set.generated = 0;
  set.files = set.bytes = 0;
  for (const auto& [g, written] : generations) {
    WEIR_TRY(const auto permit, g.done() ? release(g) : std::optional<release_permit>{});
    if (permit)
      dropped.emplace(g.content, *permit);
    if (permit || !g.done()) {
      t.erase(g);
      std::erase(set.wait.cars, g.index);
      set.index_is_current = false;
      continue;
    }
    kept.insert(g.content);
    ++set.generated;
    set.files += g.files;
    set.bytes += g.bytes;
  }
  set.generations = set.generated;
  set.bytes_generated = set.bytes;
  for (const auto& [id, permit] : dropped)
    if (!kept.contains(id))
      WEIR_CHECK(drop_content(permit, state, id, now, time, t));
  return {};
}

result<transaction_builder> remove_records(const release_permit& permit, const records::reader& state,
                                           const std::string& id, epoch now, unix_ms time) {
  constexpr std::size_t removals_per_step = 500;
  transaction_builder t;
  WEIR_TRY(const auto set, state.find<dataset>(id));
  if (!set)
    return t;
  const records::scan_range own{records::encode_prefix(id), {}};
  std::set<content_id> contents;
  std::size_t count = 0;
  const auto erase = [&](const stored<generation>& g) {
    t.erase(g.value);
    contents.insert(g.value.content);
    return ++count < removals_per_step;
  };
  WEIR_CHECK(state.each<generation>(erase, own));
  if (count < removals_per_step) {
    WEIR_TRY(const auto indexes, indexes_of(state, id));
    for (const auto& index : indexes)
      contents.insert(index.id);
    WEIR_TRY(const auto pruned, pruned_cars_of(state, id));
    for (const auto& car : pruned)
      contents.insert(car.id);
    WEIR_TRY(const auto options, state.find<dataset_options>(id));
    if (options)
      t.remove(*options);
    WEIR_CHECK(state.each<skipped_path>([&t](const stored<skipped_path>& s) { t.erase(s.value); }, own));
    WEIR_CHECK(state.each<piece_list>([&t](const stored<piece_list>& list) { t.erase(list.value); }, own));
    t.remove(*set);
  }
  contents.erase(content_id{});
  for (const auto& content : contents)
    WEIR_CHECK(drop_content(permit, state, content, now, time, t));
  return t;
}

} // namespace weir::datasets
