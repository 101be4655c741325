#include "node/operations/datasets/path_safety.hpp"

#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/verdict/safe_scans.hpp"

#include <algorithm>

namespace weir::api {

status path_judge::add(const content_id& id, path_safety& into) {
  if (!verdicts_.contains(id)) {
    WEIR_TRY(const auto c, state_->get<content>(id));
    WEIR_TRY(const auto safety, judge_(c.value));
    // What a replication has yet to take up has no target, although its copies are coming.
    const bool is_due = safety.verdict == data_verdict::unprotected && c.value.terms.round.empty()
                        && datasets::find_replication(*state_, set_.id).ok();
    verdicts_[id] = is_due ? data_verdict::in_progress : safety.verdict;
  }
  into.verdict = std::max(into.verdict, verdicts_.at(id));
  into.contents.push_back(id);
  return {};
}

result<bool> path_judge::is_in_safe_index(block_source& blocks, const datasets::index_entry& entry,
                                          const std::vector<datasets::index_source>& sources) {
  if (!has_searched_) {
    WEIR_TRY(safe_index_, datasets::newest_safe_index(*state_, judge_, set_));
    has_searched_ = true;
  }
  if (!safe_index_ || safe_index_->id == set_.index_content)
    return safe_index_.has_value();
  datasets::index_reader other{blocks, cache_, safe_index_->cid};
  const auto found = other.find(entry.path);
  if (!found) // a missing block is retrieved, and then the step runs again
    return cid::parse(found.error().value) && found.error().value != entry.path ? result<bool>{found.error()} : false;
  if (found->kind != entry.kind || entry.kind != datasets::entry_kind::file)
    return found->kind == entry.kind && found->target == entry.target;
  WEIR_TRY(const auto its_sources, other.sources(*found));
  return its_sources == sources;
}

result<path_safety> path_judge::operator()(datasets::index_reader& index, block_source& blocks,
                                           const datasets::index_entry& entry) {
  path_safety found;
  // The index alone has all of a link or an empty file.
  WEIR_TRY(const auto sources, index.sources(entry));
  for (const auto& source : sources) {
    if (source.length == 0)
      continue;
    if (!cars_.contains(source.car)) {
      WEIR_TRY(const auto place, datasets::find_car(*state_, set_.id, source.car));
      cars_[source.car] = place.content;
    }
    WEIR_CHECK(add(cars_.at(source.car), found));
  }
  WEIR_TRY(const bool is_named, is_in_safe_index(blocks, entry, sources));
  WEIR_CHECK(add(is_named ? safe_index_.value().id : set_.index_content, found));
  return found;
}

} // namespace weir::api
