// Deliveries of the deal maker: from a committed intent to the provider's
// answer. What may have arrived is asked for by its UUID before it is sent.
#include "actors/deals/maker/maker_state.hpp"
#include "actors/deals/records/needs.hpp"
#include "actors/deals/uuid_bytes.hpp"
#include "actors/providers/selection/endpoint.hpp"
#include "messages/support/log.hpp"
#include "messages/support/retry.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

constexpr std::size_t deliveries_at_once = 16;
constexpr std::chrono::seconds sign_time{30};
constexpr std::chrono::seconds carrier_time{120};

} // namespace

/// What was intended before a restart may have arrived, whether or not anybody wants it by now.
void maker_state::resume(const promise_key& key) {
  auto deals = deals_of_piece(*d.look(), key.piece);
  if (!deals)
    return spdlog::error("cannot read the deals of piece {}: {}", key.piece.text(), to_string(deals.error()));
  for (auto& x : deals_for(key.own, *deals))
    if (x.state == deal_state::intended)
      deliver(x, true);
}

void maker_state::deliver(const deal& x, bool may_have_arrived) {
  if (x.is_warm())
    return;
  auto [at, fresh] = deliveries.try_emplace(x.uuid);
  if (!fresh)
    return;
  at->second = std::make_shared<delivery>();
  at->second->record = x;
  at->second->may_have_arrived = may_have_arrived;
  to_deliver.push_back(at->second);
  next_delivery();
}

void maker_state::next_delivery() {
  while (delivering < deliveries_at_once && !to_deliver.empty()) {
    auto x = to_deliver.front();
    to_deliver.pop_front();
    ++delivering;
    begin(x);
  }
}

void maker_state::begin(delivery_ptr x) {
  if (x->may_have_arrived)
    ask_status(x);
  else
    sign(x);
}

provider_endpoint maker_state::endpoint_of(const address& id) const {
  auto found = d.look()->find<provider>(id);
  return found && *found ? endpoint_for((*found)->value) : provider_endpoint{id, {}};
}

void maker_state::ask_status(delivery_ptr x) {
  self->request(parts.wallet, sign_time, signature_request{x->record.client, uuid_bytes(x->record.uuid)})
      .then(
          [this, x](const bytes& signature) {
            get_deal_status question{endpoint_of(x->record.provider), x->record, signature};
            self->request(parts.carrier, carrier_time, question)
                .then([this, x](const provider_deal_status& s) { heard_status(x, s); },
                      [this, x](const caf::error&) { ask_later(x); });
          },
          [this, x](const caf::error& e) { not_signed(x, from_caf(e)); });
}

void maker_state::heard_status(delivery_ptr x, const provider_deal_status& s) {
  if (s.known && s.failed)
    ended(x, deal_state::failed, errc::deal_rejected, s.message.empty() ? s.status : s.message);
  else if (s.known)
    accepted(x);
  else
    sign(x);
}

/// The provider does not have it. Until now a job may have been cancelled, or a content removed.
void maker_state::sign(delivery_ptr x) {
  if (auto wanted = is_wanted(*d.look(), x->record, policy, d.clock->now()); wanted && !*wanted)
    return ended(x, deal_state::failed, errc::cancelled,
                 "The deal was no longer needed when its proposal was due to be sent.");
  if (!x->record.transfer_token.empty() && parts.piece_url(x->record.piece).empty())
    return ended(x, deal_state::failed, errc::cancelled, "The node has no --public-url that the provider can reach.");
  if (x->may_have_arrived && d.clock->now() + policy.resend_margin >= x->record.start)
    return ended(x, deal_state::failed, errc::timeout,
                 "The proposal could not be resent before the deal's start epoch.");
  if (holds_back(x))
    return;
  auto proposal = filecoin::encode(proposal_of(x->record));
  self->request(parts.wallet, sign_time, signature_request{x->record.client, proposal})
      .then(
          [this, x](const bytes& signature) {
            crash_point("deal.signed");
            send(x, signature);
          },
          [this, x](const caf::error& e) { not_signed(x, from_caf(e)); });
}

/// The wallet may be started anew, or lack the key: no provider can help that, so the deal waits for it.
void maker_state::not_signed(delivery_ptr x, const error& e) {
  if (d.stopping->load())
    return;
  if (d.clock->now() + policy.resend_margin >= x->record.start)
    return ended(x, deal_state::failed, errc::signature, "The proposal could not be signed: " + e.message);
  spdlog::warn("deal {} cannot be signed, will retry: {}", x->record.uuid.value, to_string(e));
  leave_slot();
  later(x);
}

void maker_state::send(delivery_ptr x, const bytes& signature) {
  auto& r = x->record;
  proposal_parcel parcel{endpoint_of(r.provider),  r, signature, {}, parts.piece_url(r.piece), r.transfer_token,
                         r.padded_size / 128 * 127};
  if (auto root = cid::parse(r.label))
    parcel.payload_root = *root;
  address_parcel(parcel);
  if (auto sig = filecoin::signature_from_bytes(signature))
    x->record.proposal = filecoin::signed_proposal_cid({proposal_of(r), *sig});
  self->request(parts.carrier, carrier_time, std::move(parcel))
      .then(
          [this, x](const proposal_answer& answer) {
            crash_point("deal.answered");
            if (answer.accepted)
              accepted(x);
            else
              ended(x, deal_state::rejected, errc::deal_rejected, answer.message);
          },
          [this, x](const caf::error& e) { send_failed(x, from_caf(e)); });
  crash_point("deal.sent");
}

/// Only what surely did not arrive is over at once; of the rest the provider is
/// asked, for a bounded time. One that took it and is given up on gets no bytes:
/// the token of an ended deal opens no download. Whoever has them has accepted.
void maker_state::send_failed(delivery_ptr x, const error& e) {
  if (d.stopping->load())
    return;
  if (e.code == errc::unreachable || e.code == errc::unsupported)
    ended(x, deal_state::failed, e.code, e.message);
  else
    ask_later(x);
}

void maker_state::ask_later(delivery_ptr x) {
  leave_slot();
  if (d.clock->finalized() >= x->record.start) {
    ++delivering;
    ended(x, deal_state::failed, errc::timeout, "The provider never confirmed whether it accepted the proposal.");
    return;
  }
  // The time that silent requests took counts as much as the pauses between them.
  auto now = self->clock().now();
  if (now - x->unknown_since.value_or(now) >= policy.patience) {
    ++delivering;
    ended(x, deal_state::failed, errc::timeout,
          "The provider did not confirm within " + std::to_string(policy.patience.count())
              + " s whether it accepted the proposal. Another provider will be asked.");
    return;
  }
  x->may_have_arrived = true;
  if (!x->unknown_since)
    x->unknown_since = now;
  later(x);
}

void maker_state::later(delivery_ptr x) {
  constexpr retry_policy retries{std::chrono::milliseconds{500}, std::chrono::seconds{60}};
  run_after(self, d.commits.timer, retries.delay_after(++x->failures), [this, x] {
    to_deliver.push_back(x);
    next_delivery();
  });
}

void maker_state::accepted(delivery_ptr x) {
  auto build = [this, x](const records::reader& newest) {
    return accept_deal(newest, x->record.uuid, x->record.proposal, moment_now());
  };
  d.commits.commit(self, build, [this, x](const status&) { finished(x); });
}

/// Not when the provider came for the bytes meanwhile: the tracker follows it.
void maker_state::ended(delivery_ptr x, deal_state how, errc code, const std::string& words) {
  auto build = [this, x, how, code, words](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(auto now, newest.get<deal>(x->record.uuid));
    if (now.value.state != deal_state::intended)
      return transaction_builder{};
    return end_deal(newest, x->record.uuid, how, {code, words}, policy, moment_now());
  };
  d.commits.commit(self, build, [this, x, how, words](const status&) {
    if (auto now = d.look()->get<deal>(x->record.uuid); now && now->value.state == how)
      spdlog::info("deal {} ended as {}: {}", x->record.uuid.value, to_string(how), words);
    finished(x);
  });
}

void maker_state::finished(delivery_ptr x) {
  crash_point("deal.committed");
  deliveries.erase(x->record.uuid);
  totals.mark_inexact(); // the next plan can come before the event of a rejection
  leave_slot();
  promises.mark({x->record.piece, x->record.content});
  work();
}

void maker_state::leave_slot() {
  --delivering;
  next_delivery();
}

} // namespace weir
