#include "actors/filecoin/wallet/instance_funder.hpp"

#include "actors/model/ffs/instances.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir {

void instance_funder::on_instance_created(const std::string& id) {
  refresh_order(id);
  fund_next();
}

void instance_funder::on_message_failed(const chain_message& m) {
  if (m.purpose == first_funds) {
    refresh_order(m.id);
    is_paused_ = awaiting_.contains(m.to); // the failure has made it an order again
  }
  fund_next();
}

void instance_funder::on_tick() {
  is_paused_ = false;
  fund_next();
}

void instance_funder::fund_next() {
  if (!chain_ || awaiting_.empty() || is_paused_ || std::exchange(is_sending_, true))
    return;
  host_.run_detached("initial funds", send_first_funds());
}

error instance_funder::no_funds_yet(const address& of) const {
  auto text = "Deals are waiting for the initial funds of " + filecoin::to_text(of);
  bool lacks = awaiting_.contains(of) && !last_error_.empty();
  return fail(errc::overloaded, text + (lacks ? ": " + last_error_ : ", which are being transferred."));
}

void instance_funder::refresh_order(const std::string& id) {
  auto m = host_.newest()->find<chain_message>(id);
  if (!m || !*m)
    return;
  if (waits_for_signature((*m)->value))
    awaiting_[(*m)->value.to] = id;
  else
    awaiting_.erase((*m)->value.to);
}

/// Drops the orders of instances that were deleted meanwhile.
std::optional<chain_message> instance_funder::next_to_fund() {
  auto state = host_.newest();
  for (; !awaiting_.empty(); awaiting_.erase(awaiting_.begin())) {
    auto& id = awaiting_.begin()->second;
    if (auto m = state->get<chain_message>(id); m && ffs::find(*state, instance_id{id}))
      return m->value;
  }
  return std::nullopt;
}

/// A failure is shown to the deals that wait for the funds.
task<nothing> instance_funder::send_first_funds() {
  WEIR_AWAIT_RESULT(const auto from, addresses_.ensure_default());
  if (!from)
    last_error_ = from.error().message;
  const auto next = from && !tracker_.is_blocked(*from) ? next_to_fund() : std::nullopt;
  if (!next) {
    is_sending_ = false;
    co_return nothing{};
  }
  const message_order what{first_funds, *from, next->to, next->value, 0, {}, next->id};
  WEIR_AWAIT_RESULT(const auto sent, payments_.pay(what));
  is_sending_ = false;
  is_paused_ = !sent;
  last_error_ = sent ? "" : sent.error().message;
  if (sent)
    low_funds_.clear(*from);
  else if (sent.error().code == errc::insufficient_funds)
    low_funds_.report(*from, "New FFS instances are waiting for their initial funds: " + last_error_);
  refresh_order(next->id);
  co_return nothing{};
}

} // namespace weir
