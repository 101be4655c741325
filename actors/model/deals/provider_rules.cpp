#include "actors/model/deals/provider_rules.hpp"

#include "storage/filecoin/multiaddr.hpp"

namespace weir {

provider with_chain_entry(provider p, const miner_info& info) {
  p.multiaddrs.clear();
  for (auto& binary : info.multiaddrs)
    if (auto addr = filecoin::multiaddr::from_bytes(binary))
      p.multiaddrs.push_back(addr->text());
  p.peer_id = info.peer_id;
  p.owner = info.owner;
  p.worker = info.worker;
  p.sector_size = info.sector_size;
  return p;
}

provider with_power(provider p, const miner_power& power) {
  p.power = power.own;
  p.power_share = 0;
  if (power.own.negative() || !(token_amount{} < power.total))
    return p;
  // Long division by a number of any size, a bit at a time: the share is below 2^30.
  auto left = power.own * token_amount{1'000'000'000};
  for (std::uint64_t bit = 1ull << 30; bit != 0; bit >>= 1)
    if (auto part = power.total * token_amount{bit}; !(left < part)) {
      left = left - part;
      p.power_share |= bit;
    }
  return p;
}

provider with_sectors(provider p, const sector_counts& counts) {
  p.sectors_live = counts.live;
  p.sectors_active = counts.active;
  p.sectors_faulty = counts.faulty;
  return p;
}

provider with_ask(provider p, const storage_ask& ask, epoch now) {
  p.reachable = true;
  p.price = ask.price;
  p.verified_price = ask.verified_price;
  p.min_piece = ask.min_piece;
  p.max_piece = ask.max_piece;
  // Boost never renews the date of its ask and does not enforce it, so an ask that was just served is valid.
  p.ask_expiry = ask.expiry <= now + epochs_per_day ? no_epoch : ask.expiry;
  // If the request for its transports has failed, the last answer stands. Without one it has not qualified.
  const bool has_answered_before = p.asked_at != no_epoch || p.deals_made > 0;
  p.lacks_http_retrieval = !ask.has_http_retrieval.value_or(has_answered_before && !p.lacks_http_retrieval);
  p.asked_at = now;
  if (p.avoid_until <= now)
    p.problem = p.lacks_http_retrieval ? problem{errc::unsupported, "The provider announces no retrieval over HTTP."}
                                       : problem{};
  return p;
}

provider without_answer(provider p, const error& why) {
  p.reachable = false;
  p.problem = {why.code, why.message.empty() ? "The provider does not respond." : why.message};
  return p;
}

provider learned_of(const provider& before, provider p, epoch now) {
  p.deals_made = before.deals_made;
  p.deals_failed = before.deals_failed;
  p.retrievals_ok = before.retrievals_ok;
  p.retrievals_failed = before.retrievals_failed;
  p.avoid_until = before.avoid_until;
  p.incident_at = before.incident_at;
  p.refused_at = before.refused_at;
  p.checks_failing_since = before.checks_failing_since;
  p.check_failed_at = before.check_failed_at;
  p.country = before.country;
  if (p.reachable && before.avoid_until > now)
    p.problem = before.problem;
  return p;
}

bool is_wholly_faulty(const provider& p) {
  return p.sectors_live > 0 && p.sectors_faulty >= p.sectors_live;
}

bool offers_the_same(const provider& a, const provider& b) {
  return a.reachable == b.reachable && a.price == b.price && a.verified_price == b.verified_price
         && a.min_piece == b.min_piece && a.max_piece == b.max_piece && a.multiaddrs == b.multiaddrs
         && a.peer_id == b.peer_id && a.owner == b.owner && a.worker == b.worker
         && is_wholly_faulty(a) == is_wholly_faulty(b);
}

namespace {

constexpr epoch_delta seen_again = 7 * epochs_per_day;

bool moved(const token_amount& a, const token_amount& b) {
  auto change = a < b ? b - a : a - b;
  return (a < b ? b : a) < change * token_amount{10};
}
bool moved(std::uint64_t a, std::uint64_t b) {
  return moved(token_amount{a}, token_amount{b});
}

} // namespace

bool is_worth_keeping(const provider& before, const provider& now_known, epoch now) {
  if (!offers_the_same(before, now_known) || before.sector_size != now_known.sector_size)
    return true;
  if (!now_known.reachable)
    return false;
  bool asked_anew = before.asked_at == no_epoch || before.asked_at + seen_again <= now;
  bool expires = before.ask_expiry != now_known.ask_expiry
                 && (before.ask_expiry <= now + seen_again || now_known.ask_expiry < before.ask_expiry);
  return asked_anew || expires || before.lacks_http_retrieval != now_known.lacks_http_retrieval
         || before.problem.message != now_known.problem.message || moved(before.power, now_known.power)
         || moved(before.sectors_live, now_known.sectors_live)
         || moved(before.sectors_active, now_known.sectors_active);
}

} // namespace weir
