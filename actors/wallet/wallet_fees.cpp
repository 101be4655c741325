// The limit on the gas of a message, and the replacement of a stuck message within that limit.
#include "actors/wallet/wallet_state.hpp"
#include "messages/support/log.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir {

namespace {

/// A message that the pool confirmed this often is replaced even if the estimate has not risen: a chain node caps its
/// estimates at its own limit, which may be below ours.
constexpr unsigned confirmations_until_forced = 13; // one every ten epochs: an hour

/// Lotus's default for replace-by-fee: a quarter more, plus one.
token_amount outbid(const token_amount& old) {
  return old + old.divided_by(4) + token_amount{1};
}

} // namespace

chain_call wallet_state::within_max_fee(chain_call call) const {
  auto limit = options.max_fee.divided_by(static_cast<std::uint64_t>(std::max<std::int64_t>(call.gas_limit, 1)));
  call.gas_fee_cap = std::min(call.gas_fee_cap, limit);
  call.gas_premium = std::min(call.gas_premium, call.gas_fee_cap);
  return call;
}

/// Called when the chain node has confirmed that the message is in its pool. From the second time on it is stuck.
void wallet_state::replace_if_stuck(const std::string& id) {
  auto at = open.find(id);
  if (at == open.end() || at->second.landed() || ++at->second.confirmations < 2)
    return;
  auto sent = filecoin::decode_signed_message(at->second.message.signed_message);
  if (!sent)
    return;
  const auto& m = sent->msg;
  chain_call call{m.from, m.to, m.value, m.nonce, m.method, m.params, m.gas_limit, {}, {}};
  self->request(chain, chain_time, chain::estimate_gas{call})
      .then([this, id, old = m](const chain_call& estimate) { replace(id, old, estimate); }, [](const caf::error&) {});
}

void wallet_state::replace(const std::string& id, const filecoin::message& old, chain_call estimate) {
  auto at = open.find(id);
  if (at == open.end() || at->second.landed() || at->second.pushing || at->second.used_at != no_epoch)
    return;
  bool underpriced = estimate.gas_premium > old.gas_premium || estimate.gas_fee_cap > old.gas_fee_cap;
  if (!underpriced && at->second.confirmations < confirmations_until_forced)
    return;
  estimate.gas_limit = old.gas_limit;
  estimate.gas_premium = std::max(estimate.gas_premium, outbid(old.gas_premium));
  estimate.gas_fee_cap = std::max({estimate.gas_fee_cap, outbid(old.gas_fee_cap), estimate.gas_premium});
  auto call = within_max_fee(std::move(estimate));
  if (call.gas_fee_cap <= old.gas_fee_cap || call.gas_premium < outbid(old.gas_premium)) {
    if (!std::exchange(at->second.at_max_fee, true))
      spdlog::warn("message {} is stuck, and a higher fee would exceed --max-fee ({}). It waits until gas is cheaper "
                   "or the limit is raised",
                   at->second.message.cid.text(), options.max_fee.fil());
    return;
  }
  at->second.pushing = true;
  sign(message_of(call), [this, id](const result<filecoin::signed_message>& made) {
    auto replacement = made ? filecoin::encode(*made) : bytes{};
    auto build = [id, replacement](const records::reader& newest) -> result<transaction_builder> {
      if (replacement.empty())
        return fail(errc::signature, "The replacement message could not be signed.");
      return mark_replaced(newest, id, replacement);
    };
    d.commits.commit(self, build, [this, id, replacement](const status& s) { push_replacement(id, replacement, s); });
  });
}

void wallet_state::push_replacement(const std::string& id, const bytes& replacement, const status& committed) {
  auto at = open.find(id);
  if (at == open.end())
    return;
  auto& m = at->second;
  m.pushing = false;
  if (!committed || m.landed())
    return;
  m.message.signed_message = replacement;
  m.confirmations = 0;
  push(id, false, [](const status&) {});
}

} // namespace weir
