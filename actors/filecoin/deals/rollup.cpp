#include "actors/filecoin/deals/rollup.hpp"

#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/lifecycle/rollup_records.hpp"
#include "actors/model/pieces/piece_needs.hpp"
#include "actors/support/piece_throttle.hpp"
#include "actors/support/subscription.hpp"

namespace weir {

namespace {

constexpr std::size_t sets_per_rollup = 500;
constexpr const char* all_pieces_to_roll = "all pieces";

/// A piece without a target of its own takes its state from its contents, which can span several pieces.
result<std::set<cid>> other_pieces_moved_by(const records::reader& state, const cid& piece_id, const transaction& t) {
  std::set<cid> others;
  WEIR_TRY(const auto p, state.find<piece>(piece_id));
  if (!p || p->value.copies != 0)
    return others;
  for (const auto& e : t.events)
    if (e.kind == event_kind::content_active || e.kind == event_kind::content_degraded)
      WEIR_CHECK(state.each<placement>([&others](const stored<placement>& at) { others.insert(at.value.piece); },
                                       {records::encode_prefix(content_id{e.subject}), {}}));
  others.erase(piece_id);
  return others;
}

class rollup final : public service {
public:
  rollup()
      : service{{.events = kinds(),
                 .parallel = 4,
                 .retries = {std::chrono::seconds{1}, std::chrono::minutes{1}},
                 .contents = content_events::per_set}} {}

private:
  static std::vector<event_kind> kinds() {
    using enum event_kind;
    return {deal_intended,   deal_proposed,   deal_rejected,    deal_published, deal_activated,    deal_active,
            deal_failed,     deal_slashed,    deal_expired,     deal_reverted,  piece_built,       piece_problem,
            content_changed, content_removed, content_failed,   content_wanted, content_requeued,  deal_checked,
            deal_unhealthy,  piece_restored,  content_restored, store_damaged,  deletion_released, vault_piece,
            vault_removed,   vault_changed,   archive_changed};
  }

  status start(const records::reader& state) override {
    return state.each<piece>([&](const stored<piece>& p) {
      const auto is_used =
          p.value.state != piece_state::retired ? result<bool>{true} : has_old_places(state, p.value.cid);
      if (!is_used || *is_used) // the pass reports a failed read
        mark(p.value.cid.text());
    });
  }

  void on_event(const event& e) override {
    using enum event_kind;
    if (e.kind == vault_removed || e.kind == vault_changed || e.kind == archive_changed) {
      if (e.kind == vault_removed || !fact_of(e, "holders").empty())
        mark(all_pieces_to_roll);
      return;
    }
    if (e.kind == piece_built || e.kind == piece_problem || e.kind == piece_restored || e.kind == store_damaged
        || e.kind == vault_piece)
      return mark_piece(cid_of(e.subject), false);
    const bool is_throttled = (e.kind == content_requeued || e.kind == content_removed || e.kind == content_restored)
                              && records::group_of_key(e.subject).value.empty();
    if (const auto named = fact_of(e, "piece"); !named.empty())
      return mark_piece(cid_of(named), is_throttled);
    const auto pieces = pieces_of_subject(*newest(), e.subject);
    if (!pieces || !*pieces)
      return mark(all_pieces_to_roll);
    for (const auto& id : **pieces)
      mark_piece(id, is_throttled);
  }

  void mark_piece(const cid& id, bool is_throttled) {
    if (id.empty())
      return;
    is_throttled ? throttle_.request(self(), env(), id, [this, id] { mark(id.text()); }) : mark(id.text());
  }

  task<nothing> reconcile(const std::string& key) override {
    if (key == all_pieces_to_roll)
      co_return to_result(start(*newest()));
    const auto id = cid_of(key);
    content_id cursor;
    std::set<cid> others;
    do {
      const auto build = [&, from = cursor](const records::reader& state) -> result<transaction_builder> {
        WEIR_TRY(auto t, roll_up(state, id, current_epoch(), now(), sets_per_rollup, cursor = from, env()));
        WEIR_TRY(auto moved, other_pieces_moved_by(state, id, t.look()));
        others.merge(moved);
        return t;
      };
      WEIR_AWAIT_CHECK(commit(build, {.patient = false}));
      for (const auto& other : std::exchange(others, {}))
        mark(other.text());
    } while (!cursor.value.empty() && !env().stopping->load());
    co_return nothing{};
  }

  piece_throttle throttle_;
};

} // namespace

std::shared_ptr<service> make_rollup() {
  return std::make_shared<rollup>();
}

} // namespace weir
