#include "actors/filecoin/deals/transfers/proposal_sender.hpp"

#include "actors/datasets/replication/queue/requests.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/piece_urls.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/deals/outages.hpp"
#include "actors/model/deals/uuid_bytes.hpp"
#include "actors/model/providers/endpoint.hpp"
#include "actors/model/wallet/requests.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/member_copies/piece_copies.hpp"
#include "actors/support/or_if_absent.hpp"
#include "actors/support/subscription.hpp"
#include "messages/support/log.hpp"
#include "messages/support/retry.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

constexpr std::size_t deliveries_at_once = 16;
constexpr retry_policy delivery_retries{std::chrono::milliseconds{500}, std::chrono::seconds{60}};
constexpr std::chrono::seconds carrier_timeout{120};

/// The CARs of a private data set are not announced to IPNI.
status address_parcel(const snapshot& state, proposal_parcel& parcel) {
  WEIR_TRY(const auto r, state->find<replication>(datasets::replication_of(parcel.record.round)));
  if (!r)
    return {};
  WEIR_TRY(const auto cars, datasets::cars_named(*state, parcel.record.piece));
  for (const auto& car : cars) {
    WEIR_TRY(const auto set, state->find<dataset>(car.dataset));
    if (set && (r->value.dataset.empty() || r->value.dataset == car.dataset))
      parcel.skip_announce = parcel.skip_announce || !set->value.is_public;
  }
  parcel.offline = r->value.offline;
  if (!parcel.record.transfer_token.empty()) {
    WEIR_TRY(const auto base, datasets::piece_base_url(*state, parcel.record));
    if (!base.empty())
      parcel.transfer_url = base + "/piece/" + parcel.record.piece.text();
  } else if (auto url = datasets::external_url(r->value, parcel.payload_root, parcel.record.piece); !url.empty()) {
    parcel.transfer_url = std::move(url);
    WEIR_TRY(parcel.transfer_size,
             or_if_absent(datasets::external_size(*state, r->value, parcel.record), parcel.transfer_size));
  }
  return {};
}

} // namespace

struct proposal_sender::delivery {
  deal record;
  bool may_have_arrived = false;                               ///< query the provider before sending
  std::optional<caf::actor_clock::time_point> unknown_since{}; ///< the provider's first silence
  unix_ms last_silence{};
};

/// The state that an attempt leads to. A deal that stays `intended` is attempted again.
struct proposal_sender::delivery_outcome {
  deal_state state = deal_state::intended;
  problem why{};

  static delivery_outcome retry() { return {}; }
  static delivery_outcome accepted() { return {deal_state::proposed}; }
  static delivery_outcome rejected(std::string text) {
    return {deal_state::rejected, {errc::deal_rejected, std::move(text)}};
  }
  static delivery_outcome failed(errc code, std::string text) { return {deal_state::failed, {code, std::move(text)}}; }
};

void proposal_sender::begin(const deal& intent, bool may_have_arrived) {
  if (deliveries_.insert(intent.uuid).second)
    owner_.run_detached("deal " + intent.uuid.value, deliver({intent, may_have_arrived}));
}

/// Attempts the delivery until its outcome is committed. It holds no slot between attempts.
task<nothing> proposal_sender::deliver(delivery x) {
  for (unsigned failures = 1;; ++failures) {
    WEIR_AWAIT_CHECK(acquire_slot());
    WEIR_AWAIT_RESULT(const auto is_over, attempt_delivery(x));
    if (*owner_.env().stopping)
      co_return nothing{};
    --used_slots_;
    start_attempts();
    owner_.report_outcome("deal " + x.record.uuid.value, to_status(is_over));
    if (is_over.value_or(false))
      break;
    WEIR_AWAIT_CHECK(owner_.delay(delivery_retries.delay_after(failures)));
  }
  deliveries_.erase(x.record.uuid);
  owner_.env().directory->notify(delivery_ended{x.record.piece, x.record.content});
  co_return nothing{};
}

/// Returns whether the delivery is over. An error is this node's: it cannot read, sign or commit.
task<bool> proposal_sender::attempt_delivery(delivery& x) {
  WEIR_AWAIT(const auto outcome, propose(x));
  if (outcome.state == deal_state::intended)
    co_return false;
  const auto& id = x.record.uuid;
  x.may_have_arrived = true; // for the next attempt, if the commit fails
  const auto build = [&](const records::reader& state) -> result<transaction_builder> {
    const deal_moment at{owner_.current_epoch(), owner_.now()};
    WEIR_TRY(const auto current, state.find<deal>(id));
    if (current && outcome.state == deal_state::proposed)
      return accept_deal(state, id, x.record.proposal, at);
    if (!current || current->value.state != deal_state::intended) // a provider that has downloaded has accepted
      return transaction_builder{};
    return end_market_deal(state, owner_.env().world, id, outcome.state, outcome.why, policy_, at);
  };
  WEIR_AWAIT_CHECK(owner_.commit(build));
  if (const auto after = owner_.newest()->get<deal>(id);
      outcome.why.any() && after && after->value.state == outcome.state)
    spdlog::info("deal {} ended as {}: {}", id.value, to_string(outcome.state), outcome.why.message);
  crash_point("deal.committed");
  co_return true;
}

task<proposal_sender::delivery_outcome> proposal_sender::propose(delivery& x) {
  auto& r = x.record;
  if (x.may_have_arrived) {
    WEIR_AWAIT_RESULT(const auto proof, owner_.ask(signature_request{r.client, uuid_bytes(r.uuid)}));
    if (!proof)
      co_return after_signing_error(x, proof.error());
    const get_deal_status query{endpoint_of(r.provider), r, *proof};
    WEIR_AWAIT_RESULT(const auto theirs, owner_.ask(carrier_timeout, parts_.carrier, query));
    if (!theirs) {
      WEIR_AWAIT(auto outcome, after_silence(x));
      co_return outcome;
    }
    if (theirs->known && theirs->failed)
      co_return delivery_outcome::failed(errc::deal_rejected,
                                         theirs->message.empty() ? theirs->status : theirs->message);
    if (theirs->known)
      co_return delivery_outcome::accepted();
  }
  WEIR_CO_TRY(const auto withheld, reason_not_to_send(x));
  if (withheld)
    co_return *withheld;

  const signature_request unsigned_proposal{r.client, filecoin::encode(proposal_of(r))};
  WEIR_AWAIT_RESULT(const auto signature, owner_.ask(unsigned_proposal));
  if (!signature)
    co_return after_signing_error(x, signature.error());
  crash_point("deal.signed");

  WEIR_CO_TRY(auto parcel, parcel_of(r, *signature));
  auto sent = owner_.ask(carrier_timeout, parts_.carrier, std::move(parcel));
  crash_point("deal.sent");
  if (const auto parsed = filecoin::signature_from_bytes(*signature))
    r.proposal = filecoin::signed_proposal_cid({proposal_of(r), *parsed});
  WEIR_AWAIT_RESULT(const auto answer, std::move(sent));
  if (answer) {
    crash_point("deal.answered");
    co_return answer->accepted ? delivery_outcome::accepted() : delivery_outcome::rejected(answer->message);
  }
  const auto& e = answer.error();
  if (*owner_.env().stopping)
    co_return e;
  if (e.code == errc::unreachable) {
    WEIR_AWAIT(const bool is_ours, is_link_down());
    x.may_have_arrived = x.may_have_arrived || is_ours; // so it is not sent too near to its start
    if (is_ours)
      co_return delivery_outcome::retry();
  }
  if (e.code == errc::unreachable || e.code == errc::unsupported) // only these prove that it has not arrived
    co_return delivery_outcome::failed(e.code, e.message);
  WEIR_AWAIT(auto outcome, after_silence(x));
  co_return outcome;
}

/// The feed of heads notices an outage late, so this also calls the chain node.
task<bool> proposal_sender::is_link_down() const {
  if (was_offline_since(owner_.env().world, owner_.now()))
    co_return true;
  WEIR_AWAIT_RESULT(const auto head, owner_.ask(carrier_timeout, parts_.chain, chain::get_head{}));
  co_return !head && (head.error().code == errc::unreachable || head.error().code == errc::timeout);
}

/// For a proposal that the provider does not have. Its job may have been cancelled, or its content removed.
result<std::optional<proposal_sender::delivery_outcome>> proposal_sender::reason_not_to_send(const delivery& x) const {
  using reason = std::optional<delivery_outcome>;
  const auto& r = x.record;
  const bool is_downloaded_here = !r.transfer_token.empty();
  auto policy = policy_; // the deal maker renews earlier if the disk or the link needs that
  policy.renew_before = std::max(policy.renew_before, parts_.shelf->ledger().disk().renewal_lead());
  if (const auto wanted = is_wanted(*owner_.newest(), r, policy, owner_.current_epoch()); wanted && !*wanted)
    return reason{delivery_outcome::failed(errc::cancelled,
                                           "The deal was no longer needed when its proposal was due to be sent.")};
  WEIR_TRY(const auto base_url, datasets::piece_base_url(*owner_.newest(), r));
  if (is_downloaded_here && parts_.piece_url(r.piece).empty() && base_url.empty())
    return reason{
        delivery_outcome::failed(errc::cancelled, "The node has no --public-url that the provider can reach.")};
  if (x.may_have_arrived && owner_.current_epoch() + policy_.resend_margin >= r.start)
    return reason{
        delivery_outcome::failed(errc::timeout, "The proposal could not be resent before the deal's start epoch.")};
  WEIR_TRY(const auto server, datasets::server_of(*owner_.newest(), r));
  if (server && server->id != owner_.env().cluster->self) {
    if (cluster::is_responsive(*owner_.env().cluster, server->id))
      return reason{};
    return reason{
        delivery_outcome::failed(errc::cancelled, "The member that was to serve the piece does not respond.")};
  }
  if (!owner_.env().cluster || !is_downloaded_here || parts_.shelf->has_file(r.piece))
    return reason{};
  WEIR_TRY(const bool is_elsewhere, cluster::is_held_elsewhere(owner_.env(), r.piece));
  if (is_elsewhere) {
    if (owner_.current_epoch() + policy_.resend_margin >= r.start)
      return reason{
          delivery_outcome::failed(errc::cancelled, "The leader did not get the piece before the deal's start.")};
    // The leader may have released its copy since the plan, and then no other work would fetch it.
    owner_.env().directory->notify(stage_piece{r.piece});
    return reason{delivery_outcome::retry()};
  }
  // Cancelling the intent lets the piece's contents be packed again.
  return reason{
      delivery_outcome::failed(errc::cancelled, "No member of the cluster had the piece, so the deal was not sent.")};
}

/// The wallet may be restarting, or lack the key. Another provider would not help, so the deal waits for it.
result<proposal_sender::delivery_outcome> proposal_sender::after_signing_error(const delivery& x,
                                                                               const error& e) const {
  auto text = "The proposal could not be signed: " + e.message;
  if (*owner_.env().stopping || owner_.current_epoch() + policy_.resend_margin < x.record.start)
    return fail(e.code, std::move(text), e.value);
  return delivery_outcome::failed(errc::signature, std::move(text));
}

/// The provider is queried for a bounded time. If it has accepted a deal that is given up, it gets no bytes, because
/// the token of an ended deal opens no download.
task<proposal_sender::delivery_outcome> proposal_sender::after_silence(delivery& x) const {
  if (owner_.env().clock->finalized() >= x.record.start)
    co_return delivery_outcome::failed(errc::timeout, "The provider never confirmed whether it accepted the proposal.");
  // The time that silent requests took counts as much as the pauses between them, but an outage starts it again.
  const auto time = owner_.self()->clock().now();
  if (!x.unknown_since || was_offline_since(owner_.env().world, x.last_silence))
    x.unknown_since = time;
  x.last_silence = owner_.now();
  x.may_have_arrived = true;
  if (time - *x.unknown_since < policy_.patience)
    co_return delivery_outcome::retry();
  WEIR_AWAIT(const bool is_ours, is_link_down());
  if (is_ours)
    co_return delivery_outcome::retry();
  co_return delivery_outcome::failed(errc::timeout,
                                     "The provider did not confirm within " + std::to_string(policy_.patience.count())
                                         + " s whether it accepted the proposal. Another provider will be asked.");
}

result<proposal_parcel> proposal_sender::parcel_of(const deal& x, const bytes& signature) const {
  proposal_parcel parcel{
      endpoint_of(x.provider), x, signature, cid_of(x.label), parts_.piece_url(x.piece), x.transfer_token,
      x.transfer_size()};
  WEIR_CHECK(address_parcel(owner_.newest(), parcel));
  return parcel;
}

provider_endpoint proposal_sender::endpoint_of(const address& id) const {
  auto found = owner_.newest()->find<provider>(id);
  return found && *found ? endpoint_for((*found)->value) : provider_endpoint{id, {}};
}

task<nothing> proposal_sender::acquire_slot() {
  auto slot = awaiting_slot_.emplace_back().get_task();
  start_attempts();
  return slot;
}

/// An attempt can end without waiting and call this again, which must not recurse.
void proposal_sender::start_attempts() {
  if (owner_.current_epoch() == no_epoch || std::exchange(is_starting_attempts_, true))
    return;
  while (used_slots_ < deliveries_at_once && !awaiting_slot_.empty()) {
    const auto resume = std::move(awaiting_slot_.front());
    awaiting_slot_.pop_front();
    ++used_slots_;
    resume(nothing{});
  }
  is_starting_attempts_ = false;
}

} // namespace weir
