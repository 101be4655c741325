// Planning of the deal maker where it is about the bytes of the piece: whether they are here, good, and worth new
// deals.
#include "actors/deals/maker/maker_state.hpp"
#include "actors/deals/records/needs.hpp"
#include "actors/deals/records/other_bytes.hpp"
#include "messages/support/log.hpp"

namespace weir {

namespace {

constexpr std::chrono::minutes restore_time{48 * 60};

} // namespace

/// A provider found other bytes. Either it found damage that we have found since, or the file is looked at again
/// before the next provider is sent to it.
void maker_state::doubt_file(const deal& x) {
  bool told = x.state == deal_state::failed && finds_other_bytes(x.problem.message);
  if (!told || !doubted.insert(x.uuid).second)
    return;
  if (parts.shelf->damaged_at(x.piece) < x.created_at) {
    parts.shelf->note_good(x.piece, std::nullopt);
    return;
  }
  auto build = [this, id = x.piece](const records::reader& newest) {
    return forgive_providers(newest, id, d.clock->now());
  };
  d.commits.commit(self, build, [](const status&) {});
}

void maker_state::nothing_wanted(plan_ptr p) {
  waiting.erase(p->key);
  unrestorable_since.erase(p->key.piece);
  upkeep.clear_obstacle(p->key);
  if (!p->key.own.value.empty() || !p->what.problem.any()) {
    planned(p->key);
    return;
  }
  auto build = [id = p->what.cid](const records::reader& newest) { return show_piece_problem(newest, id, {}); };
  d.commits.commit(self, build, [this, p](const status&) { planned(p->key); });
}

/// A piece whose file is gone, or may be damaged, must be here before a provider can download it.
/// The queue does not wait for it: another plan may be under way when it fails.
void maker_state::bring_back(plan_ptr p) {
  auto id = p->what.cid;
  auto restore = [this, id, key = p->key](const error& from_source) {
    self->request(parts.restorer, restore_time, atom::start_v, id)
        .then(
            [this, id](nothing) {
              restoring.erase(id);
              unrestorable_since.erase(id);
              mark(id);
              wake_for_room();
            },
            [this, id, key, from_source](const caf::error& e) {
              restoring.erase(id);
              if (d.stopping->load())
                return;
              put_off(key, from_source.code != errc::none ? from_source : from_caf(e));
              // Each try can download the whole piece, so the delay grows with the time for which it has failed.
              const auto now = d.clock->now();
              const auto failing_for = now - unrestorable_since.try_emplace(id, now).first->second;
              try_again_at(key, std::max(waiting[key], now + std::min(failing_for / 4, epochs_per_day / 4)));
            });
  };
  if (restoring.insert(id).second)
    supply_piece(p, restore);
  planned(p->key);
}

/// Before a piece that has deals gets more. Whoever cannot say keeps no promise from being kept.
void maker_state::look_at_leftovers(plan_ptr p) {
  bool has_deals = std::any_of(p->present.begin(), p->present.end(), [](const deal& x) { return is_good(x.state); });
  if (!p->key.own.value.empty() || !has_deals || std::any_of(p->present.begin(), p->present.end(), awaits_bytes))
    return ask_wallet(p);
  self->request(leaver, restore_time, atom::start_v, p->key.piece, !p->plan.renew.empty())
      .then(
          [this, p](bool left) {
            if (!left)
              return ask_wallet(p);
            waiting.erase(p->key);
            promises.mark(p->key); // the others may still lack deals
            planned(p->key);
          },
          [this, p](const caf::error& e) {
            spdlog::warn("piece {} cannot be repacked, so deals are made for it unchanged: {}", p->key.piece.text(),
                         to_string(from_caf(e)));
            ask_wallet(p);
          });
}

} // namespace weir
