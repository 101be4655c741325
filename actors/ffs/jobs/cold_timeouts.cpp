#include "actors/ffs/jobs/cold_timeouts.hpp"

#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir::ffs {

namespace {

struct state_timeout {
  deal_state state;
  epoch_delta cold_config::*limit;
  const char* step; ///< that the provider owes; the config's field is named after it
};

/// None for `activated`: finality comes with the chain's time, whatever the provider does.
constexpr state_timeout state_timeouts[] = {
    {deal_state::intended, &cold_config::accept_timeout, "accept"},
    {deal_state::proposed, &cold_config::publish_timeout, "publish"},
    {deal_state::published, &cold_config::seal_timeout, "seal"},
};

epoch in_state_since(const deal& d) {
  return d.life.empty() ? d.created_at : d.life.back().at;
}

bool has_passed(epoch_delta limit, epoch since, epoch now) {
  return limit > 0 && since != no_epoch && now >= since + limit;
}

} // namespace

std::optional<err_cause> job_overdue(const cold_store& wish, epoch now) {
  if (!has_passed(wish.config.deal_timeout, wish.started, now))
    return std::nullopt;
  return err_cause{errc::timeout, "The deals did not become active within cold.dealTimeout.",
                   std::to_string(now - wish.started), std::to_string(wish.config.deal_timeout)};
}

std::optional<err_cause> deal_overdue(const deal& d, const cold_store& wish, epoch now) {
  const auto* rule = std::ranges::find(state_timeouts, d.state, &state_timeout::state);
  const auto since = std::max(in_state_since(d), wish.started);
  if (rule == std::end(state_timeouts) || !has_passed(wish.config.*rule->limit, since, now))
    return std::nullopt;
  return err_cause{errc::timeout,
                   filecoin::to_text(d.provider) + " did not " + rule->step + " its deal within cold." + rule->step
                       + "Timeout. Push the config again to wait longer.",
                   std::to_string(now - since), std::to_string(wish.config.*rule->limit)};
}

std::vector<deal_error> left_waiting(const std::vector<deal>& deals, epoch now) {
  std::vector<deal_error> errors;
  for (auto& d : deals)
    if (is_good(d.state) && d.state != deal_state::active)
      errors.push_back({d.uuid, d.provider,
                        "The deal had been " + std::string{to_string(d.state)} + " for "
                            + std::to_string(now - in_state_since(d))
                            + " epochs when the job timed out. It may still become active."});
  return errors;
}

} // namespace weir::ffs
