#include "actors/buckets/checker.hpp"

#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/deals/requests.hpp"
#include "actors/model/verdict/repair_sources.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/subscription.hpp"
#include "storage/records/groups/content_groups.hpp"

namespace weir {

namespace {

/// Whether the piece, or one of its contents with open terms of its own, needs deals or a local copy.
result<bool> needs_repair(const records::reader& state, const cid& piece_id, epoch now) {
  WEIR_TRY(const auto p, state.find<piece>(piece_id));
  WEIR_TRY(const bool is_in_vaults, needs_vault(state)); // their service writes a damaged file again
  if (!p || p->value.state == piece_state::retired || is_in_vaults)
    return false;
  WEIR_TRY(const auto deals, deals_of_piece(state, piece_id));
  WEIR_TRY(const bool fetches_back, repair::needs_fetching_back(state, p->value, deals, now));
  if (plan_deals(p->value, deals_for({}, deals), {}, now).wanted > 0 || fetches_back)
    return true;
  WEIR_TRY(const auto own, contents_on_own_terms(state, p->value));
  return std::ranges::any_of(
      own, [&](const content& c) { return plan_deals(c, deals_for(c.id, deals), {}, now).wanted > 0; });
}

/// An item is a piece's CID, a set's key after `set_prefix`, or `all_pieces`.
class bucket_checker final : public service {
public:
  bucket_checker() : service{{.events = watched_events(), .parallel = 64, .contents = content_events::per_set}} {}

private:
  static constexpr const char* all_pieces = "all";
  static constexpr std::string_view set_prefix = "set/";

  static std::vector<event_kind> watched_events() {
    using enum event_kind;
    return {deal_rejected, deal_failed,     deal_slashed,   deal_expired, piece_degraded,
            piece_built,   content_changed, deal_unhealthy, deal_checked};
  }

  void on_tick(epoch now) override {
    if (next_round_ != no_epoch && now < next_round_)
      return;
    next_round_ = now + epochs_per_day;
    mark(all_pieces);
  }

  void on_event(const event& e) override {
    if (e.kind == event_kind::content_changed)
      return mark(std::string{set_prefix} + e.subject);
    const auto named = fact_of(e, "piece");
    mark(named.empty() ? e.subject : std::string{named});
  }

  task<nothing> reconcile(const std::string& key) override {
    const auto state = newest();
    if (key == all_pieces)
      return to_result(state->each<piece>([this](const stored<piece>& p) {
        if (p.value.state != piece_state::retired)
          mark(p.value.cid.text());
      }));
    if (key.starts_with(set_prefix))
      return to_result(mark_pieces_of(*state, key.substr(set_prefix.size())));
    const auto id = cid_of(key);
    WEIR_TRY(const bool is_due, needs_repair(*state, id, current_epoch()));
    if (is_due)
      env().directory->notify(plan_piece{id});
    return nothing{};
  }

  status mark_pieces_of(const records::reader& state, const std::string& set_key) {
    WEIR_TRY(const auto set, records::find_set(state, set_key));
    if (!set)
      return {};
    return state.each<placement>([this](const stored<placement>& at) { mark(at.value.piece.text()); },
                                 {records::encode_prefix(set->sample.id), {}});
  }

  epoch next_round_ = no_epoch;
};

} // namespace

std::shared_ptr<service> make_bucket_checker() {
  return std::make_shared<bucket_checker>();
}

} // namespace weir
