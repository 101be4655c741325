#include "actors/model/deals/judge.hpp"

namespace weir {

namespace {

using enum deal_state;

verdict stays(const deal& d) {
  return {d.state, {}, false};
}

verdict ended(deal_state s, errc code, std::string why) {
  return {s, {code, std::move(why)}, false};
}

std::string start_text(const deal& d) {
  return std::to_string(d.start.value);
}

/// What was active, if only for a while, is not said to have failed to become it.
verdict given_up(const deal& d, std::string why) {
  return d.state == activated
             ? ended(slashed, errc::chain_error, "The deal was terminated on chain before its end epoch.")
             : ended(failed, errc::timeout, std::move(why));
}

/// The id is not there (any more), or was never known.
verdict judge_missing(const deal& d, const chain_sight& sight) {
  if (d.state == active) {
    bool final_miss = sight.missing_since != no_epoch && sight.finalized >= sight.missing_since;
    if (sight.finalized >= d.end)
      return ended(expired, errc::none, {});
    return final_miss ? ended(slashed, errc::chain_error, "The deal was terminated on chain before its end epoch.")
                      : stays(d);
  }
  if (sight.finalized >= d.start)
    return given_up(d, "The deal was not published on chain by its start epoch " + start_text(d) + ".");
  if (d.state == published || d.state == activated)
    return {proposed, {}, true};
  return stays(d);
}

} // namespace

verdict judge(const deal& d, const chain_sight& sight) {
  if (!sight.found)
    return judge_missing(d, sight);
  auto& on_chain = *sight.found;
  if (sight.finalized >= d.end)
    return on_chain.sector_start == no_epoch && d.state != active ? given_up(d, "The deal never became active.")
                                                                  : ended(expired, errc::none, {});
  if (on_chain.slashed != no_epoch)
    return ended(slashed, errc::chain_error,
                 "The deal was slashed at epoch " + std::to_string(on_chain.slashed.value) + ".");
  if (on_chain.sector_start != no_epoch) {
    auto state = sight.finalized >= on_chain.sector_start || d.state == active ? active : activated;
    return {state, {}, false};
  }
  if (d.state == active)
    return stays(d); // that was final: the chain node is behind
  if (sight.finalized >= d.start)
    return given_up(d, "The deal was published, but was not active by its start epoch " + start_text(d) + ".");
  return {published, {}, d.state == activated};
}

bool same_deal(const deal& ours, const chain_deal& theirs, const address& client_id) {
  if (!client_id.empty() && theirs.client != client_id)
    return false;
  return theirs.piece == ours.piece && theirs.padded_size == ours.padded_size && theirs.provider == ours.provider
         && theirs.start == ours.start && theirs.end == ours.end && theirs.price_per_epoch == ours.price_per_epoch;
}

} // namespace weir
