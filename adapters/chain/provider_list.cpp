#include "adapters/chain/provider_list.hpp"

#include "adapters/chain/lotus_calls.hpp"
#include "adapters/json/build.hpp"

#include <set>

namespace weir::lotus {

namespace {

using providers = std::vector<address>;
using told = std::function<void(result<providers>)>;

/// [{"ID": 1000, "Power": "…", "PubKey": "…"}, …]
providers read_power_table(const json::value& j) {
  providers out;
  for_each(j, [&](const json::value& entry) { out.push_back(address::from_id(read_uint(member(entry, "ID")))); });
  return out;
}

/// The node answered, but has no such thing: another question may do better.
bool has_none(const error& e) {
  return e.code == errc::chain_error || e.code == errc::not_found || e.code == errc::protocol;
}

void ask_table(rpc_client& rpc, rpc_call call, const told& done, std::function<void()> other) {
  rpc.call(std::move(call), [done, other = std::move(other)](const result<json_ptr>& got) {
    auto table = got ? decoding([&] { return read_power_table(**got); }) : result<providers>{got.error()};
    if (table ? table->empty() : has_none(table.error()))
      return other();
    done(std::move(table));
  });
}

/// The epoch of the newest tipset that the certificate finalizes, or no_epoch.
epoch certified_epoch(const json::value& certificate) {
  const auto& tipsets = certificate["ECChain"].items;
  return tipsets.empty() ? no_epoch
                         : decoding([&] { return read_epoch(member(tipsets.back(), "Epoch")); }).value_or(no_epoch);
}

/// The table stands if the events cannot be read.
told with_recent_providers(market_history& history, epoch head, const told& done) {
  constexpr epoch_delta look_back = 1800; // Glif's is 2,000
  return [&history, head, done](result<providers> table) {
    if (!table)
      return done(std::move(table));
    history.read({head - look_back, head - 2}, head, [table, done](const result<std::vector<market_event>>& events) {
      std::set<address> all(table->begin(), table->end());
      for (const auto& e : events.value_or({}))
        all.insert(address::from_id(e.provider));
      done(providers(all.begin(), all.end()));
    });
  };
}

} // namespace

void list_providers(rpc_client& rpc, market_history& history, epoch head, told done) {
  auto all = [&rpc, done] {
    rpc.call(call_of(chain::list_miners{}), [done](const result<json_ptr>& got) {
      done(got ? decoding([&] { return read_addresses(**got); }) : result<providers>{got.error()});
    });
  };
  auto certified = [&rpc, &history, head, done, all] {
    rpc.call({"F3GetLatestCertificate", "[]", call_kind::read},
             [&rpc, &history, head, done, all](const result<json_ptr>& got) {
               auto instance = got ? decoding([&] { return read_uint(member(**got, "GPBFTInstance")); })
                                   : result<std::uint64_t>{got.error()};
               if (!instance)
                 return has_none(instance.error()) ? all() : done(instance.error());
               const auto at = certified_epoch(**got);
               const bool is_old = at != no_epoch && head - at > epochs_per_day;
               ask_table(rpc, {"F3GetPowerTableByInstance", json::array({*instance}).dump(), call_kind::slow_read},
                         is_old ? with_recent_providers(history, head, done) : done, all);
             });
  };
  ask_table(rpc, {"F3GetECPowerTable", "[[]]", call_kind::slow_read}, done, certified);
}

} // namespace weir::lotus
