#include "actors/model/catalog/described_data.hpp"

#include "actors/model/datasets/ranking.hpp"
#include "actors/model/datasets/replications.hpp"
#include "messages/types/ffs.hpp"
#include "storage/filecoin/provider_filter.hpp"

#include <algorithm>
#include <set>

namespace weir::recovery {

namespace {

result<std::vector<replication>> lasting_replications(const records::reader& state) {
  std::vector<replication> found;
  WEIR_CHECK(state.each<replication>([&found](const records::stored<replication>& r) {
    if (!r.value.single_deal && r.value.state != replication_state::removed)
      found.push_back(r.value);
  }));
  return found;
}

/// For all its pieces, or by hand for the piece of its index.
result<bool> has_approved_padding(const records::reader& state, const replication& r) {
  WEIR_TRY(const auto limits, datasets::limits_of(state, r.id));
  WEIR_TRY(const auto set, state.find<dataset>(r.dataset));
  if (limits.allow_padding || !set || set->value.index.empty())
    return limits.allow_padding;
  WEIR_TRY(const auto index, state.find<content>(set->value.index_content));
  return index && index->value.allow_padding;
}

/// Empty if one of the replications takes any provider.
result<std::vector<address>> providers_meeting_criteria(const records::reader& state,
                                                        const std::vector<replication>& replications, epoch now) {
  std::set<address> found;
  for (const auto& r : replications) {
    if (r.criteria.empty())
      return std::vector<address>{};
    WEIR_TRY(const auto wanted, datasets::parse_criteria(r.criteria));
    WEIR_TRY(const auto ranked, datasets::rank_providers(state, wanted, now, datasets::kind_of(r.storage)));
    for (const auto& p : ranked)
      if (p.known && p.record.reachable && !p.record.lacks_http_retrieval && found.size() < max_named_providers
          && (!p.record.unapproved || wanted.requires_named_provider()))
        found.insert(p.record.id);
  }
  return std::vector<address>{found.begin(), found.end()};
}

} // namespace

result<std::uint32_t> copies_of_own_terms(const records::reader& state) {
  std::uint32_t copies = 0;
  WEIR_TRY(const auto replications, lasting_replications(state));
  for (const auto& r : replications)
    copies = std::max(copies, r.min_replicas);
  WEIR_CHECK(state.each<ffs::cid_entry>([&copies](const records::stored<ffs::cid_entry>& entry) {
    if (const auto& cold = entry.value.config.cold; cold.enabled)
      copies = std::max(copies, cold.rep_factor);
    return copies < default_copies;
  }));
  return std::min(copies, default_copies);
}

result<marker_terms> terms_of_marker(const records::reader& state, storage_choice storage, bool is_warm_node,
                                     bool has_bucket_data, std::uint32_t copies, epoch now) {
  marker_terms terms;
  WEIR_TRY(auto replications, lasting_replications(state));
  for (const auto& r : replications) {
    WEIR_TRY(const bool is_approved, has_approved_padding(state, r));
    terms.allows_padding = terms.allows_padding || is_approved;
  }
  if (has_bucket_data)
    replications.clear();
  const auto is_warm = [](const replication& r) { return r.storage == storage_choice::warm; };
  terms.is_warm = storage != storage_choice::inherit
                      ? storage == storage_choice::warm
                      : is_warm_node || (!replications.empty() && std::ranges::all_of(replications, is_warm));
  std::erase_if(replications, [&](const replication& r) { return is_warm(r) != terms.is_warm; });
  WEIR_TRY(terms.providers, providers_meeting_criteria(state, replications, now));
  if (terms.providers.size() < (terms.is_warm ? std::min(copies, default_warm_copies) : copies))
    terms.providers.clear();
  return terms;
}

} // namespace weir::recovery
