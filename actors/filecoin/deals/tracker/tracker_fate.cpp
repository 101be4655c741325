// What becomes of a deal that has no id. It fails only when the chain history that could have published it was read,
// or when its provider or the operator says so; otherwise its fate is unknown and it is not replaced.
#include "actors/filecoin/deals/tracker/tracker_state.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir {

namespace {

problem unknown_fate(const deal& x) {
  return {errc::outcome_unknown,
          "The chain node cannot tell whether " + filecoin::to_text(x.provider)
              + " published this deal, so it is not replaced. Restart with a chain node that has the events of epochs "
              + std::to_string(x.created_at.value) + " to " + std::to_string(x.start.value)
              + ", or run `weir deal resolve " + x.uuid.value + "` with --id DEAL_ID or --replace."};
}

} // namespace

/// Those that waited for events or candidates.
void deal_tracker::mark_undecided() {
  for (auto& [id, f] : deals)
    if (f.id == deal_id{} && is_good(f.state) && (finalized >= f.start || f.failure_reported_at != no_epoch))
      mark(id.value);
}

task<nothing> deal_tracker::decide_without_id(const deal& x) {
  if (head >= deals[x.uuid].next_hint)
    run_detached(x.uuid.value, query_provider(x));
  const auto& f = deals[x.uuid];
  const auto& history = cursor.value();
  if (has_candidates(x.provider))
    return nothing{};
  // The chain outranks the provider: whatever it published before it reported the failure is found first.
  if (f.failure_reported_at != no_epoch && history.read_until() >= f.failure_reported_at)
    return commit_end(x, {deal_state::failed, {errc::deal_rejected, f.failure}});
  if (finalized < x.start)
    return nothing{};
  bool passed = history.read_until() >= x.start;
  bool has_gap = history.gap_until() != no_epoch && history.gap_until() >= x.created_at;
  if (passed && !has_gap)
    return commit_end(x, judge(x, {std::nullopt, head, finalized}));
  if (passed && finalized >= x.end)
    return commit_end(
        x, {deal_state::failed, {errc::cancelled, "The deal reached its end epoch while its fate was unknown."}});
  if (x.fate_unknown || (!passed && !history.stuck()))
    return nothing{};
  return commit_unknown(x);
}

task<nothing> deal_tracker::commit_unknown(const deal& x) {
  const auto why = unknown_fate(x);
  WEIR_AWAIT_CHECK(commit([&](const records::reader& state) { return mark_fate_unknown(state, x.uuid, why); }));
  reload(x.uuid);
  if (const auto f = deals.find(x.uuid); f != deals.end() && f->second.fate_unknown) {
    spdlog::warn("deal {}: {}", x.uuid.value, why.message);
    f->second.next_hint = no_epoch;
  }
  co_return nothing{};
}

task<nothing> deal_tracker::resolve(const request_context&, const resolve_deal& q) {
  const auto require_unknown = [&q](const records::reader& state) -> result<deal> {
    WEIR_TRY(auto found, state.find<deal>(q.uuid));
    if (!found)
      return fail(errc::not_found, "There is no such deal.", q.uuid.value);
    if (!found->value.fate_unknown)
      return fail(errc::precondition, "Only a deal whose fate is unknown can be resolved.",
                  std::string{to_string(found->value.state)});
    return found->value;
  };
  if (q.id == deal_id{}) {
    const auto build = [&](const records::reader& state) -> result<transaction_builder> {
      WEIR_TRY(auto unknown, require_unknown(state));
      problem why{errc::cancelled, "The operator abandoned the deal while its fate was unknown."};
      return end_deal(state, unknown.uuid, deal_state::failed, why, policy, moment_now());
    };
    WEIR_AWAIT_CHECK(commit(build, {.patient = false}));
    co_return nothing{};
  }
  WEIR_CO_TRY(const auto x, require_unknown(*newest()));
  WEIR_AWAIT(const auto theirs, ask(tracker_timeout, parts.chain, chain::get_deal{q.id}));
  if (same_deal(x, theirs, {})) {
    WEIR_AWAIT(const bool is_ours, match(theirs, {}));
    if (is_ours)
      co_return nothing{};
  }
  co_return fail(errc::invalid_argument,
                 "The on-chain deal with this id has a different client, provider, piece, start, end or price.",
                 std::to_string(q.id.value));
}

} // namespace weir
