#include "actors/model/datasets/ranking.hpp"

#include "actors/model/deals/plan.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir::datasets {

namespace {

constexpr std::string_view own_metric_names[] = {"provider",       "success_rate",   "retrieval_rate", "retrievable",
                                                 "deals_accepted", "deals_failed",   "reachable",      "price",
                                                 "verified_price", "min_piece_size", "max_piece_size", "sector_size",
                                                 "power",          "faulty_sectors", "country"};

constexpr const char* filrep_metric_names[] = {"available",      "success_rate", "score",      "rank",  "uptime",
                                               "country",        "region",       "free_space", "power", "price",
                                               "verified_price", "deals",        "slashed"};

/// Counts one success in advance, so that a provider without a history has the rate 1. Three decimals.
std::string rate_text(std::uint64_t good, std::uint64_t bad) {
  const auto thousandths = (good + 1) * 1000 / (good + bad + 1);
  auto text = std::to_string(thousandths / 1000) + "." + std::to_string(1000 + thousandths % 1000).substr(1);
  text.erase(text.find_last_not_of('0') + 1);
  if (text.ends_with('.'))
    text.pop_back();
  return text;
}

/// Own results replace what a source says. Without either, a provider has the benefit of the doubt.
void add_own_metrics(ranked_provider& into, epoch now) {
  const auto& p = into.record;
  auto& m = into.metrics;
  m["provider"] = filecoin::to_text(p.id);
  for (auto& [name, value] : own_results(p, now))
    m[name] = std::move(value);
  m.insert({{"success_rate", "1"}, {"retrieval_rate", "1"}, {"retrievable", "true"}});
  m.insert({{"deals_accepted", "0"}, {"deals_failed", "0"}});
  if (!p.country.empty())
    m["country"] = p.country;
  if (into.known)
    m["reachable"] = p.reachable ? "true" : "false";
  if (!p.reachable)
    return;
  m["price"] = p.price.decimal();
  m["verified_price"] = p.verified_price.decimal();
  m["min_piece_size"] = std::to_string(p.min_piece);
  m["max_piece_size"] = std::to_string(p.max_piece);
  m["sector_size"] = std::to_string(p.sector_size);
  m["power"] = p.power.decimal();
  m["faulty_sectors"] = std::to_string(p.sectors_faulty);
}

} // namespace

result<criteria> parse_criteria(std::string_view text) {
  return criteria::parse(text, own_metric_names);
}

status check_metric_names(const records::reader& state, const criteria& wanted,
                          const std::set<std::string>& publishers) {
  for (const auto& name : wanted.names()) {
    const auto dot = name.find('.');
    if (dot == std::string::npos)
      continue;
    const auto source = name.substr(0, dot);
    std::set<std::string> known;
    const auto collect = [&known](const records::stored<provider_metrics>& row) {
      for (const auto& [reported, value] : row.value.values)
        known.insert(reported);
    };
    if (source == "filrep")
      known = {std::begin(filrep_metric_names), std::end(filrep_metric_names)};
    else if (publishers.contains(source))
      WEIR_CHECK(state.each<provider_metrics>(collect, {records::encode_prefix(source), {}}));
    else
      return fail(errc::malformed, "The criteria name a source of metrics that the node does not have.", name);
    if (known.empty() || known.contains(name.substr(dot + 1)))
      continue;
    std::string names;
    for (const auto& reported : known)
      if (names.size() < 500)
        names.append(names.empty() ? "" : ", ").append(reported);
    return fail(errc::malformed, "The criteria name a metric that its source lacks. It has " + names.append("."), name);
  }
  return {};
}

std::vector<metric> own_results(const provider& p, epoch now) {
  const auto failed = recent_failures(p, now);
  if (p.deals_made + failed + p.retrievals_ok + p.retrievals_failed == 0)
    return {};
  return {{"deals_accepted", std::to_string(p.deals_made)},
          {"deals_failed", std::to_string(failed)},
          {"retrievable", p.checks_failing_since == no_epoch ? "true" : "false"},
          {"retrieval_rate", rate_text(p.retrievals_ok, p.retrievals_failed)},
          {"success_rate", rate_text(p.deals_made, failed)}};
}

std::optional<deal_kind> kind_of_named_providers(const criteria& wanted) {
  std::set<deal_kind> kinds;
  for (const auto& text : wanted.named_providers())
    if (const auto id = filecoin::parse_address(text))
      kinds.insert(id->kind() == address::protocol::id ? deal_kind::market : deal_kind::warm);
  return kinds.size() == 1 && wanted.requires_named_provider() ? std::optional{*kinds.begin()} : std::nullopt;
}

result<std::vector<ranked_provider>> rank_providers(const records::reader& state, const criteria& wanted, epoch now,
                                                    deal_kind kind) {
  std::map<std::pair<std::uint64_t, address>, ranked_provider> all;
  const auto is_miner = [](const address& id) { return id.kind() == address::protocol::id; };
  const auto entry = [&](const address& id) -> ranked_provider& {
    auto& found = all[{is_miner(id) ? id.id() : 0, id}];
    found.record.id = id;
    return found;
  };
  WEIR_CHECK(state.each<provider>([&](records::stored<provider> p) {
    auto& found = entry(p.value.id);
    found.record = std::move(p.value);
    found.known = true;
  }));
  WEIR_CHECK(state.each<provider_metrics>([&](const records::stored<provider_metrics>& row) {
    auto& metrics = entry(row.value.provider).metrics;
    for (const auto& [name, value] : row.value.values) {
      metrics[row.value.source + "." + name] = value;
      if (name == "success_rate" || name == "retrieval_rate" || name == "country")
        metrics.try_emplace(name, value);
    }
  }));
  for (const auto& text : wanted.named_providers())
    if (const auto id = filecoin::parse_address(text))
      entry(*id);

  std::multimap<long double, ranked_provider, std::greater<>> ranked;
  for (auto& [id, candidate] : all) {
    if (is_miner(candidate.record.id) != (kind == deal_kind::market))
      continue;
    add_own_metrics(candidate, now);
    const auto lookup = [&metrics = candidate.metrics](const std::string& name) {
      const auto found = metrics.find(name);
      return found == metrics.end() ? std::nullopt : std::optional{found->second};
    };
    const auto rate = parse_quantity(candidate.metrics["success_rate"]).value_or(0);
    if (wanted.matches(lookup))
      ranked.emplace(rate, std::move(candidate));
  }
  std::vector<ranked_provider> found;
  found.reserve(ranked.size());
  for (auto& [rate, candidate] : ranked)
    found.push_back(std::move(candidate));
  return found;
}

result<std::string> read_own_feed(const records::reader& state, const std::string& entry) {
  WEIR_TRY(const auto entries, state.list<feed_entry>());
  if (entry == "head" && !entries.empty())
    return std::string{as_text(entries.back().value.signed_head)};
  const auto id = cid::parse(entry).value_or({});
  for (const auto& kept : entries)
    if (kept.value.id == id)
      return std::string{as_text(kept.value.block)};
  return fail(errc::not_found, "There is no such entry.", entry);
}

} // namespace weir::datasets
