// How the deal tracker finds the id of a deal: events of the market first, the
// provider's word as a hint; the chain's own entry decides.
#include "actors/filecoin/deals/tracker/tracker_state.hpp"
#include "actors/model/deals/uuid_bytes.hpp"
#include "actors/model/providers/endpoint.hpp"
#include "actors/model/wallet/requests.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

constexpr epoch_delta hint_first = 5, hint_most = 480;
constexpr std::size_t candidates_at_once = 4;
/// A download that has not begun by then is reported as queued. A delayed deal is asked about at `delay_interval`.
constexpr epoch_delta queued_after = 20, delay_interval = 60;

/// Why a deal that is still open stands still, as far as its provider says. "Accepted" is Boost's checkpoint before the
/// end of the download. Boost queues downloads, and reports a download that it gives up.
problem delay_of(const deal& x, const provider_deal_status& s, epoch head) {
  if (s.failed && x.state == deal_state::published)
    return {errc::deal_rejected, "The provider has reported a failure after publishing the deal: " + s.message};
  if (!s.known || s.failed)
    return {};
  if (!s.message.empty())
    return {errc::overloaded, "The provider has paused the deal and can resume it until its start epoch: " + s.message};
  if (s.status == "Accepted" && x.state == deal_state::proposed && x.bytes_served == 0 && !x.transfer_token.empty()
      && head - x.created_at >= queued_after)
    return {errc::overloaded, "The download is waiting in the provider's queue."};
  return {};
}

} // namespace

bool deal_tracker::has_candidates(const address& provider) const {
  return std::any_of(candidates.begin(), candidates.end(), [&](auto& c) { return c.second.provider == provider; });
}

/// Each is requested once per head until the chain has answered.
void deal_tracker::check_candidates() {
  for (auto& [id, c] : candidates) {
    if (open_candidates == candidates_at_once)
      return;
    if (c.open || std::exchange(c.tried, true))
      continue;
    c.open = true;
    ++open_candidates;
    run_detached("deal ids", check_candidate(id));
  }
}

task<nothing> deal_tracker::check_candidate(deal_id id) {
  WEIR_AWAIT_RESULT(const auto is_decided, identify(id, candidates.at(id)));
  report_outcome("deal id " + std::to_string(id.value), to_status(is_decided));
  --open_candidates;
  auto& c = candidates.at(id);
  c.open = false;
  if (is_decided.value_or(false)) {
    auto named = deals.find(c.named_for);
    if (named != deals.end() && named->second.fate_unknown && named->second.id == deal_id{})
      named->second.note_failure(head, "The provider reports deal id " + std::to_string(id.value)
                                           + ", but the chain does not have this deal under that id.");
    candidates.erase(id);
    mark_undecided();
  }
  check_candidates();
  co_return nothing{};
}

/// Commits the id if the deal is ours. Returns false if the chain node may only be behind the one that had the event.
task<bool> deal_tracker::identify(deal_id id, candidate c) {
  WEIR_AWAIT_RESULT(const auto theirs, ask(tracker_timeout, parts.chain, chain::get_deal{id}));
  if (!theirs && theirs.error().code == errc::not_found)
    co_return !c.named_for.value.empty() || finalized >= c.seen_at;
  WEIR_CO_CHECK(theirs);
  WEIR_AWAIT(const bool is_recorded, match(*theirs, c.message));
  if (!is_recorded && c.seen_at <= adopt_until)
    WEIR_AWAIT_CHECK(adopt_unrecorded(*theirs));
  co_return true;
}

/// The followed deals without an id that have these terms, whatever their client.
result<std::vector<deal>> deal_tracker::proposals_like(const chain_deal& theirs) const {
  const auto state = newest();
  std::vector<deal> found;
  for (const auto& [uuid, x] : deals) {
    if (x.id != deal_id{} || x.provider != theirs.provider)
      continue;
    WEIR_TRY(auto ours, state->find<deal>(uuid));
    if (ours && same_deal(ours->value, theirs, {}))
      found.push_back(std::move(ours->value));
  }
  return found;
}

/// Returns true if the deal is one of our proposals, after committing its id.
task<bool> deal_tracker::match(const chain_deal& theirs, cid message) {
  std::vector<deal> proposals;
  for (;;) { // the proposals can change during a lookup
    WEIR_CO_TRY(proposals, proposals_like(theirs));
    const auto unresolved =
        std::ranges::find_if(proposals, [this](const deal& x) { return !client_ids.contains(x.client); });
    if (unresolved == proposals.end())
      break;
    WEIR_AWAIT(client_ids[unresolved->client], ask(tracker_timeout, parts.chain, chain::lookup_id{unresolved->client}));
  }
  const deal* ours = nullptr;
  for (const auto& x : proposals) // a refused proposal can have the same terms as one that the provider accepted
    if (client_ids.at(x.client) == theirs.client && (ours == nullptr || (is_good(x.state) && !is_good(ours->state))))
      ours = &x;
  if (ours == nullptr)
    co_return false;
  const chain_facts facts{theirs.id, message, 0, no_epoch};
  WEIR_AWAIT_CHECK(commit([&](const records::reader& state) {
    return move_deal(state, ours->uuid, deal_state::published, false, facts, moment_now());
  }));
  crash_point("tracker.published");
  reload(ours->uuid);
  mark(ours->uuid.value); // it may be further already
  co_return true;
}

/// A provider may name the id before its event is seen, or when the event cannot be read any more.
task<nothing> deal_tracker::query_provider(deal x) {
  auto& f = deals[x.uuid];
  f.hint_wait = f.hint_wait == 0 ? hint_first : std::min(f.hint_wait * 2, hint_most);
  f.next_hint = head + f.hint_wait;
  WEIR_AWAIT(const auto signature, ask(signature_request{x.client, uuid_bytes(x.uuid)}));
  const auto found = newest()->get<provider>(x.provider);
  const auto at = found ? endpoint_for(found->value) : provider_endpoint{x.provider, {}};
  WEIR_AWAIT_RESULT(const auto answer, ask(tracker_timeout, parts.carrier, get_deal_status{at, x, signature}));
  const auto reported = answer.value_or({});
  on_provider_status(x.uuid, reported);
  WEIR_AWAIT_CHECK(note_delay(x.uuid, reported));
  co_return nothing{};
}

/// The deal's problem shows the delay, and keeps the transfer monitor from giving the deal up.
task<nothing> deal_tracker::note_delay(const deal_uuid& uuid, const provider_deal_status& s) {
  const auto x = newest()->get<deal>(uuid);
  if (!x || !deals.contains(uuid))
    return nothing{};
  const auto delay = delay_of(x->value, s, head);
  if (delay.code == errc::overloaded)
    deals[uuid].next_hint = std::min(deals[uuid].next_hint, head + delay_interval);
  const bool has_resumed = x->value.state == deal_state::published && x->value.problem.any() && s.known;
  if (!delay.any() && !is_delayed(x->value) && !has_resumed)
    return nothing{};
  return commit([uuid, delay](const records::reader& state) { return show_delay(state, uuid, delay); });
}

void deal_tracker::on_provider_status(const deal_uuid& uuid, const provider_deal_status& s) {
  auto f = deals.find(uuid);
  if (!s.known || f == deals.end())
    return;
  if (s.failed)
    f->second.note_failure(head, s.message.empty() ? s.status : s.message);
  if (s.id != deal_id{} && !by_id.contains(s.id)) {
    candidates.try_emplace(s.id, candidate{f->second.provider, s.publish_message, head, uuid});
    check_candidates();
  }
}

} // namespace weir
