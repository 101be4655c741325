#include "actors/queue/offload_policy.hpp"

#include "actors/content/verdict.hpp"

#include <algorithm>

namespace weir::queue {

result<std::vector<content>> offload_candidates(const records::reader& state, const offload_policy& policy,
                                                std::size_t limit, const content_id& after) {
  std::vector<content> found;
  auto visit = [&](records::stored<content> record) {
    auto& c = record.value;
    const bool replicated = verdict_of(c) == data_verdict::safe;
    if (c.local && !c.terms.own && (policy.any_state ? c.state != content_state::removed : replicated)
        && (policy.owners.empty() || policy.owners.contains(c.owner)) && c.created <= policy.created_before
        && c.size >= policy.min_size)
      found.push_back(std::move(c));
    return found.size() < limit;
  };
  WEIR_CHECK(state.each<content>(visit, {{}, after.value}));
  std::ranges::stable_sort(found, {}, &content::created);
  return found;
}

} // namespace weir::queue
