#include "actors/filecoin/deals/maker/plan_scheduler.hpp"

#include "actors/filecoin/deals/maker/deal_intents.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/support/subscription.hpp"
#include "messages/support/log.hpp"

#include <algorithm>

namespace weir {

namespace {

/// Whether the error only delays deals by design, or is a matter for the content's owner and not for the operator.
bool is_ordinary_delay(const promise_key& key, errc code) {
  using enum errc;
  return code == overloaded || code == cancelled || code == shutting_down || code == not_leader || code == precondition
         || code == no_providers || code == over_budget || (code == insufficient_funds && !key.own.value.empty());
}

std::vector<promise_key> targets_of(const records::reader& state, const piece& p) {
  std::vector<promise_key> found{{p.cid, {}}};
  auto own = contents_on_own_terms(state, p);
  if (!own)
    spdlog::error("deal_maker: cannot read the contents of piece {}: {}", p.cid.text(), to_string(own.error()));
  for (std::size_t i = 0; own && i < own->size(); ++i)
    found.push_back({p.cid, (*own)[i].id});
  return found;
}

} // namespace

std::string plan_scheduler::item_of(const promise_key& key) {
  return key.own.value.empty() ? key.piece.text() : key.piece.text() + "/" + key.own.value;
}

promise_key plan_scheduler::target_of(const std::string& item) {
  const auto slash = item.find('/');
  return {cid_of(item.substr(0, slash)), content_id{slash == std::string::npos ? "" : item.substr(slash + 1)}};
}

void plan_scheduler::mark_targets(const records::reader& state, const piece& p) {
  for (auto& key : targets_of(state, p))
    mark_target(key);
}

void plan_scheduler::mark_piece(const cid& id) {
  auto state = service_.newest();
  if (auto p = state->find<piece>(id); p && *p)
    mark_targets(*state, (*p)->value);
}

void plan_scheduler::mark_content(const content_id& id) {
  auto seen = service_.newest()->each<placement>(
      [&](const stored<placement>& p) {
        mark_target({p.value.piece, id});
      },
      {records::encode_prefix(id), {}});
  if (!seen)
    spdlog::error("deal_maker: cannot read the placements of content {}: {}", id.value, to_string(seen.error()));
}

void plan_scheduler::mark_waiting(bool providers_changed) {
  for (auto& [key, at] : retries_)
    if (providers_changed || !blocked_.contains(key))
      mark_target(key);
}

void plan_scheduler::mark_waiting_replicas() {
  for (const auto& key : waiting_replicas_)
    mark_target(key);
}

void plan_scheduler::mark_due(epoch head) {
  while (!renewals_.empty() && renewals_.begin()->first - policy_.renew_before <= head) {
    mark_target(renewals_.begin()->second);
    renewals_.erase(renewals_.begin());
  }
  for (auto& [key, at] : retries_)
    if (at <= head) {
      at = head + retry_soon; // until its next plan says otherwise
      mark_target(key);
    }
}

plan_outcome plan_scheduler::plan_again(const target_plan& p) {
  mark_target(p.key);
  return plan_outcome::done();
}

void plan_scheduler::schedule_renewal(const deal& x) {
  if (!is_good(x.state) || x.is_warm() || (!x.content.value.empty() && datasets::replication_of(x.round).empty()))
    return;
  auto [from, to] = renewals_.equal_range(x.end);
  const promise_key key{x.piece, x.content};
  if (std::none_of(from, to, [&](auto& known) { return known.second == key; }))
    renewals_.emplace(x.end, key);
}

void plan_scheduler::postpone(const promise_key& key, const error& e) {
  if (*service_.env().stopping)
    return;
  spdlog::warn("piece {}: deal making is postponed: {}", key.piece.text(), to_string(e));
  service_.report_outcome(item_of(key), is_ordinary_delay(key, e.code) ? status{} : status{e});
  retries_[key] = service_.current_epoch() + retry_soon;
  if (e.code == errc::shutting_down || (e.code == errc::cancelled && waiting_replicas_.contains(key)))
    return;
  auto why = e;
  if (why.message.empty())
    why.message = to_string(e.code);
  service_.run_detached(item_of(key), show_problem(key, why));
}

void plan_scheduler::postpone_piece(const promise_key& key, const error& e) {
  const auto found = service_.newest()->get<piece>(key.piece);
  const auto targets = found ? targets_of(*service_.newest(), found->value) : std::vector<promise_key>(1, key);
  for (const auto& target : targets)
    postpone(target, e);
}

task<nothing> plan_scheduler::show_problem(const promise_key& key, const error& why) {
  return service_.commit([key, why](const records::reader& state) -> result<transaction_builder> {
    WEIR_TRY(const auto p, state.find<piece>(key.piece));
    if (!p || (why.code == errc::needs_approval && !p->value.awaits_approval))
      return transaction_builder{};
    if (key.own.value.empty())
      return show_piece_problem(state, key.piece, {why.code, why.message});
    WEIR_TRY(const auto c, state.find<content>(key.own));
    if (!c)
      return transaction_builder{};
    return show_content_problem(state, key.own, why);
  });
}

} // namespace weir
