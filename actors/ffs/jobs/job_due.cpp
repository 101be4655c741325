#include "actors/ffs/jobs/job_due.hpp"

#include "actors/ffs/jobs/cold_rules.hpp"
#include "actors/model/ffs/disowned.hpp"
#include "actors/model/ffs/lost_hot_copy.hpp"

namespace weir::ffs {

namespace {

constexpr epoch_delta soon = epochs_per_day / 24;

/// What there is to renew.
struct ends_of_deals {
  epoch lasting = no_epoch; ///< the first end of those that are not near it
  epoch near = no_epoch;    ///< of those that are
};

void sooner(epoch& first, epoch end) {
  first = first == no_epoch ? end : std::min(first, end);
}

ends_of_deals ends_in(const cold_view& seen, epoch_delta threshold, epoch now) {
  ends_of_deals found;
  for (auto& d : seen.deals)
    if (is_good(d.state) && d.end > now)
      sooner(d.end - threshold > now ? found.lasting : found.near, d.end);
  return found;
}

/// What its deals are now; nothing when it has none.
result<std::optional<cold_view>> deals_now(const records::reader& state, const cid_entry& e, epoch now) {
  if (e.cold.content.value.empty())
    return std::optional<cold_view>{};
  WEIR_TRY(auto c, state.find<content>(e.cold.content));
  if (!c || c->value.state == content_state::removed)
    return std::optional<cold_view>{};
  WEIR_TRY(auto seen, look_at_cold(state, e.cold.content, {e.instance, e.cid, {}, lasting(e.config), no_epoch}, now));
  return std::optional{std::move(seen)};
}

/// -1: never, as nothing is left of it that could be renewed.
epoch renewal_due(const cold_view& seen, const cid_config& config, bool was_renewal, job_moment at) {
  auto cold = lasting(config);
  auto ends = ends_in(seen, cold.renew_threshold, at.now);
  bool short_of = seen.active < cold.rep_factor;
  if (short_of && ends.near != no_epoch)
    return at.now + std::clamp<epoch_delta>((ends.near - at.now) / 8, std::min(soon, at.again), at.again);
  if (short_of && was_renewal && (seen.what.local || seen.held))
    return at.now + at.again;
  return ends.lasting == no_epoch ? no_epoch : ends.lasting - cold.renew_threshold;
}

} // namespace

void note_lost_deals(const records::reader& state, cid_entry& e, epoch now) {
  if (auto seen = deals_now(state, e, now))
    e.cold.enabled = e.cold.enabled && *seen && (*seen)->held;
}

void set_due(const records::reader& state, cid_entry& e, const job& ended, const job_end& how, job_moment at) {
  if (!e.queued.value.empty() || !e.running.value.empty())
    return;
  e.renew_at = no_epoch;
  if (e.config.cold.enabled && e.config.cold.renew) {
    auto seen = deals_now(state, e, at.now);
    bool was_renewal = ended.why == job_cause::renew;
    if (!seen || *seen)
      e.renew_at = seen ? renewal_due(**seen, e.config, was_renewal, at) : at.now + at.again;
  }
  bool again = e.config.repairable || how.retry_release || has_lost_hot_copy(e)
               || (ended.why == job_cause::move && how.how != job_state::done);
  e.repair_at = again ? at.now + at.again : no_epoch;
  if (how.left)
    e.repair_at = at.now + (e.config.hot.enabled ? at.again : std::min(soon, at.again));
  if (is_disowned(e))
    e.repair_at = at.now + std::min(soon, at.again);
  if (e.scheduler != ended.scheduler && e.hot.enabled)
    e.repair_at = std::max(at.now, epoch{0}); // at once: the instance was moved while it ran
}

} // namespace weir::ffs
