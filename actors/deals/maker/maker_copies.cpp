// What the deal maker does in a cluster so that its deals survive this member.
#include "actors/deals/maker/maker_state.hpp"
#include "actors/member_copies/piece_copies.hpp"

namespace weir {

/// Marks the piece's targets when enough members hold it. The caller has put the piece into `restoring`.
task<nothing> deal_maker::await_member_copies(promise_key key) {
  const auto request_copies = [this, &key] {
    const task_promise<nothing> done;
    cluster::await_piece_copies(self(), env(), key.piece, [done](const status& s) { done(to_result(s)); });
    return done.get_task();
  };
  WEIR_AWAIT_RESULT(const auto copied, request_copies());
  restoring.erase(key.piece);
  if (copied) {
    mark_piece(key.piece);
    co_return nothing{};
  }
  const auto why = fail(copied.error().code,
                        "The deals wait until --ack-replicas members hold the piece. " + copied.error().message);
  const auto found = newest()->get<piece>(key.piece);
  const auto targets = found ? promises_of(*newest(), found->value) : std::vector<promise_key>(1, key);
  for (const auto& target : targets)
    postpone(target, why);
  co_return nothing{};
}

} // namespace weir
