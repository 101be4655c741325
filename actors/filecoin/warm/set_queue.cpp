#include "actors/filecoin/warm/set_queue.hpp"

#include "actors/model/deals/deal_records.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

/// A permission that has not reached the chain is sent again after this long.
constexpr epoch_delta resend_after = 30;
/// So many copies behind a full batch are uploaded while it waits for its pulls and its addition.
constexpr std::size_t max_ahead = 20;

} // namespace

void set_queue::add(const records::reader& state, const deal& copy) {
  if (!copies.try_emplace(copy.uuid).second)
    return;
  // After a failed read the copy may be a repair, so it goes first too.
  const auto deals = deals_of_piece(state, copy.piece);
  order.emplace(deals && !is_repair(copy, *deals), copy.created, copy.uuid);
}

result<set_queue::front> set_queue::read_front(service& owner, piece_transfers& transfers) {
  const auto state = owner.newest();
  front next;
  for (auto at = order.begin(); at != order.end() && next.ahead.size() < max_ahead;) {
    const auto id = std::get<deal_uuid>(*at);
    WEIR_TRY(const auto found, state->find<deal>(id));
    if (!found || found->value.state > deal_state::proposed || found->value.warm.data_set != 0) {
      transfers.forget(id);
      copies.erase(id);
      at = order.erase(at);
      continue;
    }
    ++at;
    if (next.due.size() == max_pieces_per_addition) {
      next.ahead.push_back(found->value);
      continue;
    }
    auto& sent_at = copies.at(id).sent_at;
    if (found->value.state == deal_state::proposed && sent_at == no_epoch)
      sent_at = owner.current_epoch();
    if (sent_at != no_epoch && owner.current_epoch() - sent_at < resend_after) {
      next.under_way.insert(found->value.warm.nonce);
      owner.mark_at(found->value.warm.set, sent_at + resend_after);
      continue;
    }
    if (transfers.awaits_file(found->value))
      continue;
    WEIR_TRY(auto waiting, describe_waiting_copy(*state, found->value));
    const auto is_twin = [&found](const waiting_copy& other) { return other.copy.piece == found->value.piece; };
    if (waiting && std::ranges::none_of(next.due, is_twin))
      next.due.push_back(*std::move(waiting));
  }
  return next;
}

} // namespace weir::warm
