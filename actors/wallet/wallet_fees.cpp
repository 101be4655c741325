// The limit on the gas of a message, and the replacement of a stuck message within that limit.
#include "actors/wallet/wallet_state.hpp"
#include "messages/support/log.hpp"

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

chain_call wallet_service::within_max_fee(chain_call call) const {
  auto limit = options.max_fee.divided_by(static_cast<std::uint64_t>(std::max<std::int64_t>(call.gas_limit, 1)));
  call.gas_fee_cap = std::min(call.gas_fee_cap, limit);
  call.gas_premium = std::min(call.gas_premium, call.gas_fee_cap);
  return call;
}

/// Called when the chain node has confirmed that the message is in its pool. From the second time on it is stuck.
task<nothing> wallet_service::replace_if_stuck(pending& m) {
  if (m.confirmations < 2)
    co_return nothing{};
  WEIR_CO_TRY(const auto sent, filecoin::decode_signed_message(m.message.signed_message));
  const auto& old = sent.msg;
  const chain_call unpriced{old.from, old.to, old.value, old.nonce, old.method, old.params, old.gas_limit, {}, {}};
  WEIR_AWAIT(auto estimate, ask(chain_time, chain, chain::estimate_gas{unpriced}));
  bool underpriced = estimate.gas_premium > old.gas_premium || estimate.gas_fee_cap > old.gas_fee_cap;
  if (!underpriced && m.confirmations < confirmations_until_forced)
    co_return nothing{};
  estimate.gas_limit = old.gas_limit;
  estimate.gas_premium = std::max(estimate.gas_premium, outbid(old.gas_premium));
  estimate.gas_fee_cap = std::max({estimate.gas_fee_cap, outbid(old.gas_fee_cap), estimate.gas_premium});
  auto call = within_max_fee(std::move(estimate));
  if (call.gas_fee_cap <= old.gas_fee_cap || call.gas_premium < outbid(old.gas_premium)) {
    if (!std::exchange(m.at_max_fee, true))
      spdlog::warn("message {} is stuck, and a higher fee would exceed --max-fee ({}). It waits until gas is cheaper "
                   "or the limit is raised",
                   m.message.cid.text(), options.max_fee.fil());
    co_return nothing{};
  }
  WEIR_AWAIT(const auto made, sign_message(message_of(call)));
  const auto replacement = filecoin::encode(made);
  WEIR_AWAIT_CHECK(
      commit([&](const records::reader& state) { return mark_replaced(state, m.message.id, replacement); }));
  m.message.signed_message = replacement;
  m.confirmations = 0;
  WEIR_AWAIT_CHECK(push(m, false));
  co_return nothing{};
}

} // namespace weir
