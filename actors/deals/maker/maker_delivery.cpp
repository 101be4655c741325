// Deliveries of the deal maker: from a committed intent to the provider's
// answer. What may have arrived is asked for by its UUID before it is sent.
#include "actors/deals/maker/maker_state.hpp"
#include "actors/member_copies/piece_copies.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/deals/uuid_bytes.hpp"
#include "actors/model/providers/endpoint.hpp"
#include "actors/wallet/requests.hpp"
#include "messages/support/log.hpp"
#include "messages/support/retry.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

constexpr std::size_t deliveries_at_once = 16;
constexpr retry_policy delivery_retries{std::chrono::milliseconds{500}, std::chrono::seconds{60}};

} // namespace

struct deal_maker::delivery {
  deal record;
  bool may_have_arrived = false;                               ///< query the provider before sending
  std::optional<caf::actor_clock::time_point> unknown_since{}; ///< the provider's first silence
};

/// The state that an attempt leads to. A deal that stays `intended` is attempted again.
struct deal_maker::delivery_outcome {
  deal_state state = deal_state::intended;
  problem why{};

  static delivery_outcome retry() { return {}; }
  static delivery_outcome accepted() { return {deal_state::proposed}; }
  static delivery_outcome rejected(std::string text) {
    return {deal_state::rejected, {errc::deal_rejected, std::move(text)}};
  }
  static delivery_outcome failed(errc code, std::string text) { return {deal_state::failed, {code, std::move(text)}}; }
};

void deal_maker::begin_delivery(const deal& x, bool may_have_arrived) {
  if (!x.is_warm() && deliveries.insert(x.uuid).second)
    run_detached("deal " + x.uuid.value, deliver({x, may_have_arrived}));
}

/// Attempts the delivery until its outcome is committed. It holds no slot between attempts.
task<nothing> deal_maker::deliver(delivery x) {
  for (unsigned failures = 1;; ++failures) {
    WEIR_AWAIT_CHECK(acquire_delivery_slot());
    WEIR_AWAIT_RESULT(const auto is_over, attempt_delivery(x));
    if (*env().stopping)
      co_return nothing{};
    --used_slots;
    grant_delivery_slots();
    report_outcome("deal " + x.record.uuid.value, to_status(is_over));
    if (is_over.value_or(false))
      break;
    WEIR_AWAIT_CHECK(delay(delivery_retries.delay_after(failures)));
  }
  deliveries.erase(x.record.uuid);
  totals.mark_inexact(); // the next plan can come before the event of a rejection
  mark_target({x.record.piece, x.record.content});
  co_return nothing{};
}

/// Returns whether the delivery is over. An error is this node's: it cannot sign or commit.
task<bool> deal_maker::attempt_delivery(delivery& x) {
  WEIR_AWAIT(const auto outcome, propose(x));
  if (outcome.state == deal_state::intended)
    co_return false;
  const auto& id = x.record.uuid;
  x.may_have_arrived = true; // for the next attempt, if the commit fails
  const auto build = [&](const records::reader& state) -> result<transaction_builder> {
    const deal_moment at{current_epoch(), now()};
    WEIR_TRY(const auto current, state.find<deal>(id));
    if (current && outcome.state == deal_state::proposed)
      return accept_deal(state, id, x.record.proposal, at);
    if (!current || current->value.state != deal_state::intended) // a provider that has downloaded has accepted
      return transaction_builder{};
    return end_deal(state, id, outcome.state, outcome.why, policy, at);
  };
  WEIR_AWAIT_CHECK(commit(build));
  if (const auto after = newest()->get<deal>(id); outcome.why.any() && after && after->value.state == outcome.state)
    spdlog::info("deal {} ended as {}: {}", id.value, to_string(outcome.state), outcome.why.message);
  crash_point("deal.committed");
  co_return true;
}

task<deal_maker::delivery_outcome> deal_maker::propose(delivery& x) {
  auto& r = x.record;
  if (x.may_have_arrived) {
    WEIR_AWAIT_RESULT(const auto proof, ask(signature_request{r.client, uuid_bytes(r.uuid)}));
    if (!proof)
      co_return after_signing_error(x, proof.error());
    const get_deal_status query{endpoint_of(r.provider), r, *proof};
    WEIR_AWAIT_RESULT(const auto theirs, ask(request_timeout, parts.carrier, query));
    if (!theirs)
      co_return after_silence(x);
    if (theirs->known && theirs->failed)
      co_return delivery_outcome::failed(errc::deal_rejected,
                                         theirs->message.empty() ? theirs->status : theirs->message);
    if (theirs->known)
      co_return delivery_outcome::accepted();
  }
  if (const auto withheld = reason_not_to_send(x))
    co_return *withheld;

  const signature_request unsigned_proposal{r.client, filecoin::encode(proposal_of(r))};
  WEIR_AWAIT_RESULT(const auto signature, ask(unsigned_proposal));
  if (!signature)
    co_return after_signing_error(x, signature.error());
  crash_point("deal.signed");

  auto sent = ask(request_timeout, parts.carrier, parcel_of(r, *signature));
  crash_point("deal.sent");
  if (const auto parsed = filecoin::signature_from_bytes(*signature))
    r.proposal = filecoin::signed_proposal_cid({proposal_of(r), *parsed});
  WEIR_AWAIT_RESULT(const auto answer, std::move(sent));
  if (answer) {
    crash_point("deal.answered");
    co_return answer->accepted ? delivery_outcome::accepted() : delivery_outcome::rejected(answer->message);
  }
  const auto& e = answer.error();
  if (*env().stopping)
    co_return e;
  if (e.code == errc::unreachable || e.code == errc::unsupported) // only these prove that it has not arrived
    co_return delivery_outcome::failed(e.code, e.message);
  co_return after_silence(x);
}

/// For a proposal that the provider does not have. Its job may have been cancelled, or its content removed.
std::optional<deal_maker::delivery_outcome> deal_maker::reason_not_to_send(const delivery& x) const {
  const auto& r = x.record;
  const bool is_downloaded_here = !r.transfer_token.empty();
  if (const auto wanted = is_wanted(*newest(), r, policy, current_epoch()); wanted && !*wanted)
    return delivery_outcome::failed(errc::cancelled,
                                    "The deal was no longer needed when its proposal was due to be sent.");
  if (is_downloaded_here && parts.piece_url(r.piece).empty())
    return delivery_outcome::failed(errc::cancelled, "The node has no --public-url that the provider can reach.");
  if (x.may_have_arrived && current_epoch() + policy.resend_margin >= r.start)
    return delivery_outcome::failed(errc::timeout, "The proposal could not be resent before the deal's start epoch.");
  if (!env().cluster || !is_downloaded_here || parts.shelf->has_file(r.piece))
    return std::nullopt;
  if (cluster::is_held_elsewhere(env(), r.piece))
    return delivery_outcome::retry();
  // Cancelling the intent lets the piece's contents be packed again.
  return delivery_outcome::failed(errc::cancelled, "No member of the cluster had the piece, so the deal was not sent.");
}

/// The wallet may be restarting, or lack the key. Another provider would not help, so the deal waits for it.
result<deal_maker::delivery_outcome> deal_maker::after_signing_error(const delivery& x, const error& e) const {
  auto text = "The proposal could not be signed: " + e.message;
  if (*env().stopping || current_epoch() + policy.resend_margin < x.record.start)
    return fail(e.code, std::move(text), e.value);
  return delivery_outcome::failed(errc::signature, std::move(text));
}

/// The provider is queried for a bounded time. If it has accepted a deal that is given up, it gets no bytes, because
/// the token of an ended deal opens no download.
deal_maker::delivery_outcome deal_maker::after_silence(delivery& x) const {
  if (env().clock->finalized() >= x.record.start)
    return delivery_outcome::failed(errc::timeout, "The provider never confirmed whether it accepted the proposal.");
  // The time that silent requests took counts as much as the pauses between them.
  const auto time = self()->clock().now();
  x.unknown_since = x.unknown_since.value_or(time);
  if (time - *x.unknown_since >= policy.patience)
    return delivery_outcome::failed(errc::timeout,
                                    "The provider did not confirm within " + std::to_string(policy.patience.count())
                                        + " s whether it accepted the proposal. Another provider will be asked.");
  x.may_have_arrived = true;
  return delivery_outcome::retry();
}

proposal_parcel deal_maker::parcel_of(const deal& x, const bytes& signature) const {
  proposal_parcel parcel{
      endpoint_of(x.provider),  x, signature, cid_of(x.label), parts.piece_url(x.piece), x.transfer_token,
      x.padded_size / 128 * 127};
  address_parcel(parcel);
  return parcel;
}

provider_endpoint deal_maker::endpoint_of(const address& id) const {
  auto found = newest()->find<provider>(id);
  return found && *found ? endpoint_for((*found)->value) : provider_endpoint{id, {}};
}

task<nothing> deal_maker::acquire_delivery_slot() {
  auto slot = awaiting_slot.emplace_back().get_task();
  grant_delivery_slots();
  return slot;
}

/// An attempt can end without waiting and call this again, which must not recurse.
void deal_maker::grant_delivery_slots() {
  if (std::exchange(is_granting_slots, true))
    return;
  while (used_slots < deliveries_at_once && !awaiting_slot.empty()) {
    const auto resume = std::move(awaiting_slot.front());
    awaiting_slot.pop_front();
    ++used_slots;
    resume(nothing{});
  }
  is_granting_slots = false;
}

} // namespace weir
