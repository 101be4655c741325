// Looking up providers by their metrics, and the sources of those metrics.
#include "actors/model/datasets/ranking.hpp"
#include "actors/datasets/replication/metric_collector.hpp"
#include "actors/model/warm/costs.hpp"
#include "actors/model/warm/dataset_storage.hpp"
#include "adapters/json/build.hpp"
#include "node/config/singularity.hpp"
#include "node/operations/replication/replications.hpp"

#include <algorithm>

namespace weir::api {

namespace ranking_ops {

task<provider_lookup_view> lookup(const context& c, const provider_lookup_request& q) {
  WEIR_TRY(const auto wanted, datasets::parse_criteria(q.criteria));
  WEIR_CHECK(datasets::check_metric_names(*c.newest(), wanted, feed_publishers(c.node->options)));
  auto choice = q.storage;
  if (const auto named = datasets::kind_of_named_providers(wanted); named && choice == storage_choice::inherit)
    choice = *named == deal_kind::warm ? storage_choice::warm : storage_choice::market;
  WEIR_TRY(const auto storage,
           datasets::resolve_storage(*c.newest(), c.node->actors.archive.get(), c.who.owner, choice));
  const auto read = [wanted, q, storage, state = c.newest(),
                     now = c.current_epoch()]() -> result<provider_lookup_view> {
    WEIR_TRY(auto ranked, datasets::rank_providers(*state, wanted, now, datasets::kind_of(storage)));
    if (!wanted.requires_named_provider()) // only then does such a provider get copies
      std::erase_if(ranked, [](const datasets::ranked_provider& p) { return p.record.unapproved; });
    provider_lookup_view view{wanted.names(), {}, ranked.size(), storage};
    ranked.resize(std::min<std::size_t>(ranked.size(), q.limit));
    WEIR_TRY(const auto prices, warm::recorded_prices(*state));
    for (auto& p : ranked) {
      if (prices && p.record.is_warm())
        p.metrics["rent"] = prices->per_tib_month.decimal();
      auto& item = view.providers.emplace_back(ranked_provider_view{p.record.id, json::object()});
      for (const auto& [name, text] : p.metrics)
        item.metrics.members.emplace_back(name, metric_value(text));
    }
    return view;
  };
  return c.run_blocking(pool_lane::read, read);
}

struct source_view : metric_source {
  void describe(schema::builder& f) {
    f.named("MetricSource");
    f("name", name);
    f("providers", providers);
    f("updated", updated, "When it was last read successfully.");
    f("problem", problem);
  }
};

result<page<source_view>> sources(const context& c, const no_request&) {
  const auto state = c.newest();
  page<source_view> found{{}, {}, state->at()};
  WEIR_CHECK(
      state->each<metric_source>([&found](const stored<metric_source>& s) { found.items.push_back({s.value}); }));
  return found;
}

task<page<source_view>> refresh(const context& c, const no_request& q) {
  return c.ask(datasets::refresh_metrics_request{}).map([&c, &q](nothing) { return sources(c, q); });
}

operations table() {
  return {
      define<lookup>("providers.lookup", "GET /provider-metrics", allow::reader,
                     "List the providers that meet criteria, with their metrics."),
      define<sources>("providers.sources", "GET /metric-sources", allow::admin,
                      "List the sources of provider metrics."),
      define<refresh>("providers.refresh", "POST /metric-sources/refresh", allow::admin,
                      "Read all sources of provider metrics now, and update this node's feed.")
          .owned_by(service_ids::metric_collector),
  };
}

} // namespace ranking_ops

json::value metric_value(const std::string& text) {
  const auto parsed = json::parse(text);
  const bool plain =
      parsed && (parsed->type == json::value::kind::number || parsed->type == json::value::kind::boolean);
  return plain ? *parsed : json::scalar(text);
}

} // namespace weir::api
