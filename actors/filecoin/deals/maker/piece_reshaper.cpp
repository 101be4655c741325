#include "actors/filecoin/deals/maker/piece_reshaper.hpp"

#include "actors/model/deals/needs.hpp"
#include "actors/model/lifecycle/repacking_rules.hpp"
#include "messages/support/log.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr std::chrono::minutes repack_timeout{24 * 60};
constexpr std::chrono::minutes split_timeout{24 * 60};

} // namespace

void piece_reshaper::start(const deal_maker_parts& parts) {
  if (leaver_)
    return;
  auto* self = service_.self();
  auto& system = self->system();
  const auto& env = service_.env();
  self->link_to(leaver_ = spawn_leaver(system, env, parts.shelf, parts.pieces, parts.limits));
  self->link_to(repacker_ = spawn_repacker(system, env, parts.shelf, parts.pieces, parts.limits));
  self->link_to(splitter_ = budgets::spawn_piece_splitter(system, env, parts.shelf, parts.pieces, parts.limits));
}

task<bool> piece_reshaper::repack_for_providers(const target_plan& p) {
  if (p.answer.chosen.size() + p.answer.deferred >= p.plan.wanted || p.plan.lasting > 0 || p.replicated)
    co_return false;
  WEIR_AWAIT_RESULT(const auto replaced,
                    service_.ask(repack_timeout, repacker_, atom::start_v, p.key.piece, p.key.own.value));
  if (!replaced)
    spdlog::warn("piece {} cannot be repacked: {}", p.key.piece.text(), to_string(replaced.error()));
  co_return replaced.value_or(false);
}

task<bool> piece_reshaper::repack_sparse_piece(const target_plan& p) {
  const bool has_deals = std::ranges::any_of(p.present, [](const deal& x) { return is_good(x.state); });
  if (!p.key.own.value.empty() || !has_deals || std::ranges::any_of(p.present, awaits_bytes))
    co_return false;
  const bool may_repack = !p.plan.renew.empty() && has_time_to_repack(p.plan.renew, policy_, service_.current_epoch());
  WEIR_AWAIT_RESULT(const auto moved,
                    service_.ask(restore_piece::timeout, leaver_, atom::start_v, p.key.piece, may_repack));
  if (!moved)
    spdlog::warn("piece {} cannot be repacked, so deals are made for it unchanged: {}", p.key.piece.text(),
                 to_string(moved.error()));
  co_return moved.value_or(false);
}

task<bool> piece_reshaper::split_by_owners(target_plan& p, const budgets::owner_set& exhausted) {
  std::set<std::string> names;
  for (const auto& owner : exhausted)
    names.insert(owner.value);
  p.split_tried = true;
  WEIR_AWAIT_RESULT(const auto moved,
                    service_.ask(split_timeout, splitter_, atom::start_v, p.key.piece, std::move(names)));
  if (!moved)
    spdlog::warn("piece {} cannot be split by owners: {}", p.key.piece.text(), to_string(moved.error()));
  co_return moved.value_or(false);
}

} // namespace weir
