#include "actors/model/gate/offload_policy.hpp"

#include "actors/model/verdict/verdict.hpp"

#include <algorithm>

namespace weir::queue {

bool offload_policy::admits_set_of(const content& c) const {
  return c.local && !c.terms.own && (owners.empty() || owners.contains(c.owner))
         && (any_state ? c.state != content_state::removed : verdict_of(c) == data_verdict::safe);
}

bool offload_policy::admits(const content& c) const {
  return admits_set_of(c) && c.created <= created_before && c.size >= min_size;
}

result<std::vector<content>> offload_candidates(const records::reader& state, const offload_policy& policy,
                                                std::size_t limit, const content_id& after) {
  std::vector<content> found;
  auto visit = [&](records::stored<content> record) {
    auto& c = record.value;
    if (policy.admits(c))
      found.push_back(std::move(c));
    return found.size() < limit;
  };
  WEIR_CHECK(state.each<content>(visit, {{}, after.value}));
  std::ranges::stable_sort(found, {}, &content::created);
  return found;
}

} // namespace weir::queue
