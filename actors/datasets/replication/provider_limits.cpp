#include "actors/datasets/replication/provider_limits.hpp"

#include "actors/model/datasets/ranking.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/needs.hpp"
#include "messages/types/text.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir::datasets {

namespace {

/// Without a daily limit, only so many finished deals are remembered, for a limit that is set later.
constexpr std::size_t max_finished_deals = 32;

/// Deals that were sent before the last rejection belong to the same attempt, so they do not lengthen the back-off.
void count_outcome(provider_usage& usage, const deal& d) {
  if (d.state != deal_state::rejected && d.state != deal_state::failed) {
    usage.rejections = d.created_at >= usage.rejected_at ? 0 : usage.rejections;
  } else if (d.problem.code != errc::cancelled && (usage.rejections == 0 || d.created_at > usage.rejected_at)) {
    ++usage.rejections;
    usage.rejected_at = d.life.back().at;
  }
}

/// Whether the deal failed for a cause of this node's. The provider's record cannot tell if the replication has its own
/// start delay, because the failure of a hurried deal is no incident either.
bool was_excused(const records::reader& state, const replication& r, const deal& d) {
  if (d.state != deal_state::failed || d.is_warm() || r.start_delay != 0)
    return false;
  const auto p = state.get<provider>(d.provider);
  return p && p->value.incident_at < d.created_at;
}

/// Counts the outcomes that are new, and forgets the deals that no limit needs any more.
result<provider_load> refresh_usage(const records::reader& state, const replication& r, provider_usage& usage,
                                    epoch now) {
  provider_load load;
  auto finished = static_cast<std::size_t>(std::ranges::count(usage.deals, true, &recent_deal::counted));
  for (auto recent : std::exchange(usage.deals, {})) {
    if (r.max_bytes_per_day == 0 && recent.counted) {
      if (finished-- <= max_finished_deals)
        usage.deals.push_back(std::move(recent));
      continue;
    }
    WEIR_TRY(const auto found, state.get<deal>(recent.uuid));
    const auto& d = found.value;
    const bool pending = awaits_bytes(d);
    const bool today = now - d.created_at < epochs_per_day && d.state != deal_state::rejected;
    if (!pending && !std::exchange(recent.counted, true) && !was_excused(state, r, d))
      count_outcome(usage, d);
    load.pending += pending ? 1 : 0;
    load.bytes_today += today ? d.padded_size : 0;
    if (pending || today)
      usage.deals.push_back(std::move(recent));
  }
  return load;
}

bool is_at_max_pending(const replication& r, const provider_load& load) {
  return r.max_pending != 0 && load.pending >= r.max_pending;
}

bool is_at_daily_limit(const replication& r, const provider_load& load, std::uint64_t piece_size) {
  return r.max_bytes_per_day != 0 && load.bytes_today != 0 && load.bytes_today + piece_size > r.max_bytes_per_day;
}

} // namespace

std::vector<address> provider_pool::limited(const replication& r, std::uint64_t piece_size, epoch now,
                                            epoch_delta max_back_off) const {
  std::vector<address> found;
  for (const auto& [id, load] : loads)
    if (load.rejected_at + std::min(load.back_off, max_back_off) > now || is_at_max_pending(r, load)
        || is_at_daily_limit(r, load, piece_size))
      found.push_back(id);
  return found;
}

std::string provider_pool::describe_limits(const replication& r, const std::vector<address>& providers,
                                           std::uint64_t piece_size) const {
  bool is_pending = false, is_daily = false, is_other = false;
  for (const auto& id : providers) {
    const auto load = loads.contains(id) ? loads.at(id) : provider_load{};
    const bool pending = is_at_max_pending(r, load), daily = is_at_daily_limit(r, load, piece_size);
    is_pending = is_pending || pending;
    is_daily = is_daily || daily;
    is_other = is_other || (!pending && !daily);
  }
  std::vector<std::string> causes;
  if (is_pending)
    causes.push_back("at the limit of unsealed deals (--max-pending " + std::to_string(r.max_pending) + ")");
  if (is_daily)
    causes.emplace_back("at the limit of --max-bytes-per-day");
  if (is_other)
    causes.emplace_back("backed off after a rejection, or reserved for repairs and renewals");
  return "The providers that match are " + join_with(causes, ", or ") + "."
         + (is_pending || is_daily ? " `weir rep update` changes the limit." : "");
}

result<provider_pool> load_provider_pool(const records::reader& state, const replication& r, const deal_policy& policy,
                                         epoch now) {
  provider_pool pool;
  WEIR_TRY(pool.limits, limits_of(state, r.id));
  WEIR_TRY(const auto wanted, parse_criteria(r.criteria));
  WEIR_TRY(auto ranked, rank_providers(state, wanted, now, kind_of(r.storage)));
  const auto named = wanted.named_providers();
  for (auto& candidate : ranked) {
    const bool is_named = std::ranges::find(named, candidate.metrics["provider"]) != named.end();
    if (is_named)
      pool.named.push_back(candidate.record.id);
    if (candidate.known && (is_named || candidate.record.reachable))
      pool.matching.push_back(std::move(candidate.record));
    else if (is_named)
      pool.unknown.push_back(candidate.record.id);
  }
  std::vector<provider_usage> rows;
  WEIR_CHECK(state.each<provider_usage>([&rows](stored<provider_usage> row) { rows.push_back(std::move(row.value)); },
                                        {records::encode_prefix(r.id), {}}));
  for (auto& usage : rows) {
    WEIR_TRY(auto load, refresh_usage(state, r, usage, now));
    if (usage.rejections > 0) {
      load.rejected_at = usage.rejected_at;
      load.back_off = avoid_time(usage.rejections, policy);
    }
    pool.loads[usage.provider] = load;
  }
  return pool;
}

status record_intents(const records::reader& state, const std::vector<deal>& intents, transaction_builder& t) {
  const auto id = intents.empty() ? std::string{} : replication_of(intents[0].round);
  if (id.empty())
    return {};
  WEIR_TRY(const auto r, state.get<replication>(id));
  if (r.value.state != replication_state::active && r.value.state != replication_state::completed)
    return fail(errc::cancelled, "The replication is not active.");
  WEIR_TRY(const auto p, state.get<piece>(intents[0].piece));
  WEIR_TRY(const auto present, deals_of_piece(state, p.value.cid));
  t.must_be_unchanged(r).update(p, p.value); // plans of other payers for this piece conflict
  for (const auto& intent : intents) {
    const auto duplicate = [&intent](const deal& d) {
      return d.provider == intent.provider && is_good(d.state) && d.content != intent.content;
    };
    if (std::ranges::any_of(present, duplicate))
      return fail(errc::precondition, "The provider has a live deal for this piece.",
                  filecoin::to_text(intent.provider));
    if (r.value.single_deal)
      continue;
    WEIR_TRY(const auto before, state.find<provider_usage>({id, intent.provider}));
    auto usage = before ? before->value : provider_usage{id, intent.provider, {}};
    WEIR_CHECK(refresh_usage(state, r.value, usage, intent.created_at));
    usage.deals.push_back({intent.uuid});
    t.put(usage);
  }
  return {};
}

} // namespace weir::datasets
