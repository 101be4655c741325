#include "actors/store/piece_reader/provider_sources.hpp"

#include "actors/model/checks/failed_ranges.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/providers/endpoint.hpp"
#include "actors/model/vaults/vault_sources.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>
#include <utility>

namespace weir {

using records::fact;

namespace {

bool may_be_own_link(const error& e) {
  return e.code == errc::unreachable || e.code == errc::timeout;
}

} // namespace

result<std::vector<provider_endpoint>> sources_of(const records::reader& state, const cid& piece_id) {
  struct candidate {
    provider who;
    deal_state best;
  };
  std::vector<candidate> found;
  WEIR_TRY(auto deals, deals_of_piece(state, piece_id));
  for (auto& d : deals) {
    if (d.state != deal_state::active && d.state != deal_state::activated)
      continue;
    WEIR_TRY(auto p, state.find<provider>(d.provider));
    if (p)
      found.push_back({p->value, d.state});
  }
  std::stable_sort(found.begin(), found.end(), [](const candidate& a, const candidate& b) {
    if (a.best != b.best)
      return a.best == deal_state::active;
    auto left = a.who.retrievals_failed * (b.who.retrievals_ok + 1);
    auto right = b.who.retrievals_failed * (a.who.retrievals_ok + 1);
    return left < right;
  });
  std::vector<provider_endpoint> sources;
  for (auto& c : found)
    if (std::none_of(sources.begin(), sources.end(), [&](auto& s) { return s.provider == c.who.id; }))
      sources.push_back(endpoint_for(c.who));
  WEIR_TRY(const bool is_in_vaults, needs_vault(state));
  return is_in_vaults ? vaults::add_vault_sources(state, piece_id, std::move(sources)) : sources;
}

result<std::vector<provider_endpoint>> piece_sources_cache::get(const records::reader& state, const cid& piece) {
  if (std::exchange(revision_, state.at()) != state.at() || sources_.size() == max_pieces)
    sources_.clear();
  if (const auto found = sources_.find(piece); found != sources_.end())
    return found->second;
  WEIR_TRY(auto sources, sources_of(state, piece));
  return sources_[piece] = std::move(sources);
}

result<transaction_builder> count_retrieval(const records::reader& state, const address& from, const cid& piece_id,
                                            const error& problem, const records::facts& details) {
  transaction_builder t;
  WEIR_TRY(auto p, state.find<provider>(from));
  if (!p || problem.code == errc::precondition) // this node lacks the key of an encrypted piece
    return t;
  auto after = p->value;
  bool good = problem.code == errc::none;
  if (!may_be_own_link(problem))
    ++(good ? after.retrievals_ok : after.retrievals_failed);
  if (!good)
    WEIR_CHECK(record_failed_read(state, after, piece_id, details, t));
  t.update(*p, after);
  records::facts fields{fact("provider", filecoin::to_text(from)), fact("piece", piece_id)};
  if (!good)
    fields.push_back(fact("message", problem.message));
  fields.insert(fields.end(), details.begin(), details.end());
  t.say(good ? event_kind::retrieval_done : event_kind::retrieval_failed, filecoin::to_text(from), {}, fields);
  return t;
}

void confirm_failure(caf::scheduled_actor* self, const committer& commits, const address& provider_id,
                     const error& problem) {
  if (!may_be_own_link(problem))
    return;
  const auto build = [provider_id](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto before, newest.find<provider>(provider_id));
    if (!before)
      return t;
    auto after = before->value;
    ++after.retrievals_failed;
    t.update(*before, after);
    return t;
  };
  commits.commit_or_report(self, "cannot count a retrieval", build);
}

} // namespace weir
