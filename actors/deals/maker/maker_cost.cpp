// The deal maker's limits on what a piece may cost: its size and the approval of padding.
#include "actors/deals/maker/maker_state.hpp"
#include "actors/providers/approval.hpp"
#include "messages/support/log.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir {

namespace {

constexpr std::chrono::minutes repack_timeout{24 * 60};
constexpr epoch_delta replan_interval = 120;

} // namespace

/// A piece with copies that count keeps its size: repacking would pay for those copies again.
void maker_state::consider_repacking(const plan_ptr& p) {
  if (p->answer.chosen.size() >= p->plan.wanted || p->plan.lasting > 0 || p->replicated)
    return use_selection(p);
  self->request(repacker, repack_timeout, atom::start_v, p->key.piece, p->key.own.value)
      .then(
          [this, p](bool replaced) {
            if (!replaced)
              return use_selection(p);
            waiting.erase(p->key);
            planned(p->key);
          },
          [this, p](const caf::error& e) {
            spdlog::warn("piece {} cannot be repacked: {}", p->key.piece.text(), to_string(from_caf(e)));
            use_selection(p);
          });
}

void maker_state::await_approval(const plan_ptr& p) {
  if (!p->what.awaits_approval) {
    auto build = [key = p->key](const records::reader& newest) { return require_approval(newest, key.piece, key.own); };
    d.commits.commit(self, build, [this, p](const status& s) {
      if (!s)
        return give_up(p->key, s.error());
      promises.mark(p->key);
      planned(p->key);
    });
    return;
  }
  if (!parts.pieces.approve_padding || p->padding_allowed) { // --allow-padding was given meanwhile
    auto build = [id = p->key.piece](const records::reader& newest) { return approve_piece(newest, id); };
    d.commits.commit(self, build, [this, p](const status& s) { s ? planned(p->key) : give_up(p->key, s.error()); });
    return;
  }
  token_amount per_epoch;
  for (const auto& to : p->answer.chosen)
    per_epoch = per_epoch + price_per_epoch(p->terms.verified ? to.verified_price : to.price, p->what.padded_size);
  auto duration = static_cast<std::uint64_t>(policy_for(p->terms, policy).duration);
  wait_with(p->key, approval_needed(p->what, p->answer.chosen.size(), per_epoch * token_amount{duration}));
}

/// The plan ends only after the problem is committed, so that it cannot overwrite the outcome of a later plan.
void maker_state::wait_with(const promise_key& key, const error& why, epoch retry_at) {
  try_again_at(key, retry_at != no_epoch ? retry_at : d.clock->now() + replan_interval);
  if (why.code == errc::needs_approval && !key.own.value.empty()) { // the operator approves pieces, not contents
    auto show = [id = key.piece, why](const records::reader& newest) -> result<transaction_builder> {
      WEIR_TRY(auto p, newest.get<piece>(id));
      if (!p.value.awaits_approval || p.value.problem.any())
        return transaction_builder{};
      return show_piece_problem(newest, id, {why.code, why.message});
    };
    d.commits.commit(self, show, [](const status&) {});
  }
  auto build = [key, why](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(auto p, newest.get<piece>(key.piece));
    if (why.code == errc::needs_approval && !p.value.awaits_approval)
      return transaction_builder{};
    return key.own.value.empty() ? show_piece_problem(newest, key.piece, {why.code, why.message})
                                 : show_content_problem(newest, key.own, why);
  };
  d.commits.commit(self, build, [this, key](const status&) { planned(key); });
}

} // namespace weir
