// The first funds of new instances' addresses: the node's default address sends them, one after the other, as soon as
// it has them. See `first_funds`.
#include "actors/model/ffs/instances.hpp"
#include "actors/wallet/wallet_state.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir {

void wallet_service::look_at_funds(const std::string& id) {
  auto m = newest()->find<chain_message>(id);
  if (!m || !*m)
    return;
  if (waits_for_signature((*m)->value))
    awaiting[(*m)->value.to] = id;
  else
    awaiting.erase((*m)->value.to);
}

/// Also while they are on their way.
bool wallet_service::awaits_funds(const address& of) const {
  return awaiting.contains(of) || std::any_of(open.begin(), open.end(), [&](auto& m) {
           return m.second.message.purpose == first_funds && m.second.message.to == of && !m.second.settled
                  && !m.second.landed();
         });
}

/// Not errc::insufficient_funds, with which a job would end: whoever asks comes again.
error wallet_service::no_funds_yet(const address& of) const {
  auto words = "Deals are waiting for the initial funds of " + filecoin::to_text(of);
  bool lacks = awaiting.contains(of) && !funds_problem.empty();
  return fail(errc::overloaded, words + (lacks ? ": " + funds_problem : ", which are being transferred."));
}

/// Whoever was deleted meanwhile gets nothing.
std::optional<chain_message> wallet_service::next_to_fund() {
  auto state = newest();
  for (; !awaiting.empty(); awaiting.erase(awaiting.begin())) {
    auto& id = awaiting.begin()->second;
    if (auto m = state->get<chain_message>(id); m && ffs::find(*state, instance_id{id}))
      return m->value;
  }
  return std::nullopt;
}

void wallet_service::fund_next() {
  if (!chain || awaiting.empty() || funds_rest || std::exchange(funding, true))
    return;
  run_detached("initial funds", send_first_funds());
}

/// A failure is shown to the deals that wait for the funds.
task<nothing> wallet_service::send_first_funds() {
  WEIR_AWAIT_RESULT(const auto from, ensure_default());
  if (!from)
    funds_problem = from.error().message;
  const auto next = from && !is_held(*from) ? next_to_fund() : std::nullopt;
  if (!next) {
    funding = false;
    co_return nothing{};
  }
  const message_order what{first_funds, *from, next->to, next->value, 0, {}, next->id};
  WEIR_AWAIT_RESULT(const auto sent, pay(what));
  funding = false;
  funds_rest = !sent;
  funds_problem = sent ? "" : sent.error().message;
  if (sent)
    low.erase(*from);
  else if (sent.error().code == errc::insufficient_funds)
    say_low(*from, "New FFS instances are waiting for their initial funds: " + funds_problem);
  look_at_funds(next->id);
  co_return nothing{};
}

} // namespace weir
