// What becomes of a deal that has no id. It fails only when the chain history that could have published it was read,
// or when its provider or the operator says so; otherwise its fate is unknown and it is not replaced.
#include "actors/deals/tracker/tracker_state.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/address_text.hpp"

#include <caf/typed_event_based_actor.hpp>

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
void tracker_state::mark_undecided() {
  for (auto& [id, f] : deals)
    if (f.id == deal_id{} && is_good(f.state) && (finalized >= f.start || f.failure_reported_at != no_epoch))
      due.mark(id);
}

void tracker_state::decide_without_id(const deal& x) {
  ask_provider(x);
  const auto& f = deals[x.uuid];
  const auto& history = cursor.value();
  if (has_candidates(x.provider))
    return looked(x.uuid);
  // The chain outranks the provider: whatever it published before it reported the failure is found first.
  if (f.failure_reported_at != no_epoch && history.read_until() >= f.failure_reported_at)
    return commit_end(x, {deal_state::failed, {errc::deal_rejected, f.failure}});
  if (finalized < x.start)
    return looked(x.uuid);
  bool passed = history.read_until() >= x.start;
  bool has_gap = history.gap_until() != no_epoch && history.gap_until() >= x.created_at;
  if (passed && !has_gap)
    return commit_end(x, judge(x, {std::nullopt, now, finalized}));
  if (passed && finalized >= x.end)
    return commit_end(
        x, {deal_state::failed, {errc::cancelled, "The deal reached its end epoch while its fate was unknown."}});
  if (x.fate_unknown || (!passed && !history.stuck()))
    return looked(x.uuid);
  commit_unknown(x);
}

void tracker_state::commit_unknown(const deal& x) {
  auto why = unknown_fate(x);
  auto build = [uuid = x.uuid, why](const records::reader& newest) { return mark_fate_unknown(newest, uuid, why); };
  d.commits.commit(self, build, [this, uuid = x.uuid, why](const status& s) {
    reload(uuid);
    if (auto f = deals.find(uuid); s && f != deals.end() && f->second.fate_unknown) {
      spdlog::warn("deal {}: {}", uuid.value, why.message);
      f->second.next_hint = no_epoch;
    }
    looked(uuid);
  });
}

caf::typed_response_promise<nothing> tracker_state::resolve(const resolve_deal& request) {
  auto promise = self->make_response_promise<nothing>();
  auto done = [promise](const status& s) mutable {
    s ? promise.deliver(nothing{}) : promise.deliver(to_caf(s.error()));
  };
  auto require_unknown = [uuid = request.uuid](const records::reader& state) -> result<deal> {
    WEIR_TRY(auto found, state.find<deal>(uuid));
    if (!found)
      return fail(errc::not_found, "There is no such deal.", uuid.value);
    if (!found->value.fate_unknown)
      return fail(errc::precondition, "Only a deal whose fate is unknown can be resolved.",
                  std::string{to_string(found->value.state)});
    return found->value;
  };
  if (auto x = require_unknown(*d.look()); !x) {
    done(x.error());
  } else if (request.id != deal_id{}) {
    resolve_as_published(*x, request.id, done);
  } else {
    auto build = [this, require_unknown](const records::reader& newest) -> result<transaction_builder> {
      WEIR_TRY(auto unknown, require_unknown(newest));
      problem why{errc::cancelled, "The operator abandoned the deal while its fate was unknown."};
      return end_deal(newest, unknown.uuid, deal_state::failed, why, policy, moment_now());
    };
    d.commits.commit(self, build, done, {.patient = false});
  }
  return promise;
}

void tracker_state::resolve_as_published(const deal& x, deal_id id, const std::function<void(const status&)>& done) {
  auto other = fail(errc::invalid_argument,
                    "The on-chain deal with this id has a different client, provider, piece, start, end or price.",
                    std::to_string(id.value));
  self->request(parts.chain, tracker_timeout, chain::get_deal{id})
      .then(
          [this, x, done, other](const chain_deal& theirs) {
            if (!same_deal(x, theirs, {}))
              return done(other);
            match(theirs, {}, [done, other](const result<bool>& ours) {
              done(!ours ? status{ours.error()} : *ours ? status{} : status{other});
            });
          },
          [done](const caf::error& e) { done(from_caf(e)); });
}

} // namespace weir
