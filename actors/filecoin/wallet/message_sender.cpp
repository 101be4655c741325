#include "actors/filecoin/wallet/message_sender.hpp"

#include "messages/support/log.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

constexpr unsigned max_nonce_attempts = 5;

} // namespace

task<cid> message_sender::send(message_order what, std::string order_id) {
  for (unsigned attempt = 1;; ++attempt) {
    WEIR_AWAIT(const auto made, prepare_message(what));
    const auto m =
        record_order(what, made, what.id.empty() ? host_.env().world.uuid() : what.id, host_.current_epoch());
    WEIR_AWAIT_CHECK(host_.commit([&m](const records::reader& state) { return intend(state, m); }, {.patient = false}));
    crash_point("message.intended");
    WEIR_AWAIT_RESULT(const auto pushed, tracker_.push_new(m));
    if (!pushed || !pushed->refusal)
      co_return m.cid;
    if (!is_overtaken(fate_in(*pushed->refusal)) || attempt == max_nonce_attempts)
      co_return *pushed->refusal;
    what.id = order_id;
    if (const auto sent = sent_before(what); !sent || !sent->empty())
      co_return *pushed->refusal;
  }
}

result<cid> message_sender::sent_before(message_order& what) const {
  auto state = host_.newest();
  for (auto [first, tries] = std::pair{what.id, 1}; !first.empty(); what.id = first + "." + std::to_string(++tries)) {
    WEIR_TRY(auto m, state->find<chain_message>(what.id));
    if (!m || waits_for_signature(m->value))
      break;
    if (m->value.state != message_state::failed)
      return m->value.cid;
  }
  return cid{};
}

/// Gets the nonce and the gas, and signs.
task<filecoin::signed_message> message_sender::prepare_message(const message_order& what) {
  WEIR_AWAIT(const auto nonce, chain_.ask(chain::get_nonce{what.from}));
  if (tracker_.detect_revert(what.from, nonce))
    co_return fail(errc::overloaded,
                   "A chain reorganization reverted an earlier message from " + filecoin::to_text(what.from)
                       + ", which must be executed first, so nothing was sent. Try again after that.");
  const chain_call unpriced{what.from, what.to, what.value, nonce, what.method, what.params, 0, {}, {}};
  WEIR_AWAIT(auto priced, chain_.ask(chain::estimate_gas{unpriced}));
  priced.nonce = nonce;
  const auto capped = within_max_fee(priced, max_fee_);
  if (capped.gas_fee_cap < priced.gas_fee_cap)
    spdlog::warn("the gas fee of a message from {} is capped by --max-fee ({}), so it may be executed late",
                 filecoin::to_text(priced.from), max_fee_.fil());
  WEIR_AWAIT(auto made, signer_.sign_message(message_of(capped)));
  co_return made;
}

} // namespace weir
