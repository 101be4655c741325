// The deal maker's limits on what a piece may cost: its size and the approval of padding.
#include "actors/deals/maker/maker_state.hpp"
#include "actors/model/providers/approval.hpp"
#include "messages/support/log.hpp"

namespace weir {

namespace {

constexpr std::chrono::minutes repack_timeout{24 * 60};

} // namespace

/// Returns whether the piece was replaced by pieces that more providers take. A piece with copies that count keeps its
/// size: repacking would pay for those copies again.
task<bool> deal_maker::repack_for_providers(const target_plan& p) {
  if (p.answer.chosen.size() + p.answer.deferred >= p.plan.wanted || p.plan.lasting > 0 || p.replicated)
    co_return false;
  WEIR_AWAIT_RESULT(const auto replaced, ask(repack_timeout, repacker, atom::start_v, p.key.piece, p.key.own.value));
  if (!replaced)
    spdlog::warn("piece {} cannot be repacked: {}", p.key.piece.text(), to_string(replaced.error()));
  co_return replaced.value_or(false);
}

task<plan_outcome> deal_maker::await_approval(const target_plan& p) {
  if (!p.what.awaits_approval) {
    WEIR_AWAIT_CHECK(
        commit([&p](const records::reader& state) { return require_approval(state, p.key.piece, p.key.own); }));
    co_return plan_again(p);
  }
  if (!parts.pieces.approve_padding || p.admission.allows_padding) { // --allow-padding was given meanwhile
    WEIR_AWAIT_CHECK(commit([&p](const records::reader& state) { return approve_piece(state, p.key.piece); }));
    co_return plan_outcome::done();
  }
  token_amount per_epoch;
  for (const auto& to : p.answer.chosen)
    per_epoch = per_epoch + price_per_epoch(p.terms.verified ? to.verified_price : to.price, p.what.padded_size);
  auto duration = static_cast<std::uint64_t>(policy_for(p.terms, policy).duration);
  co_return plan_outcome::wait(approval_needed(p.what, p.answer.chosen.size(), per_epoch * token_amount{duration}));
}

} // namespace weir
