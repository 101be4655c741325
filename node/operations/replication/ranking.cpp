// Looking up providers by their metrics, and the sources of those metrics.
#include "actors/replication/metric_collector.hpp"
#include "actors/support/schema/records.hpp"
#include "adapters/json/build.hpp"
#include "node/config/singularity.hpp"
#include "node/operations/core/pages.hpp"
#include "node/operations/replication/replications.hpp"

#include <algorithm>

namespace weir::api {

namespace ranking_ops {

struct lookup_request {
  std::string criteria;
  std::uint32_t limit = 100;

  void describe(schema::builder& f) {
    f("criteria", criteria, "Which providers to list, as in `success_rate > 0.5`. The default is all.");
    f("limit", limit, "List at most this many. The default is 100.").range(1, 10'000);
  }
};

struct ranked_view {
  address id;
  json::value metrics;

  void describe(schema::builder& f) {
    f.named("RankedProvider");
    f("id", id);
    f("metrics", metrics, "Numbers, booleans and strings by name.");
  }
};

struct lookup_view {
  std::vector<std::string> names;
  std::vector<ranked_view> providers;
  std::uint64_t total = 0;

  static lookup_view of(const provider_lookup& found) {
    lookup_view view{found.names, {}, found.total};
    for (const auto& p : found.providers) {
      auto& item = view.providers.emplace_back(ranked_view{p.record.id, json::object()});
      for (const auto& [name, text] : p.metrics)
        item.metrics.members.emplace_back(name, metric_value(text));
    }
    return view;
  }

  void describe(schema::builder& f) {
    f.named("ProviderLookup");
    f("names", names, "The metrics that the criteria use.");
    f("providers", providers, "The highest success rate comes first.");
    f("total", total, "How many match, regardless of the limit.");
  }
};

status lookup(const context& c, const lookup_request& q, const reply<lookup_view>& done) {
  return look_up_providers(c, q.criteria, q.limit, done.from<provider_lookup>(lookup_view::of));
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

/// The error of a source is in its record.
status refresh_each(const context& c, std::set<std::string> names, const reply<page<source_view>>& done) {
  if (names.empty()) {
    done(sources(c, {}));
    return {};
  }
  const auto name = names.extract(names.begin()).value();
  const reply<nothing> next{[c, names, done](const error*, const void*) {
    if (const auto started = refresh_each(c, names, done); !started)
      done(started.error());
  }};
  return c.ask(next, slow_ask_time, c.node->actors.metric_collector, reconcile_item{name});
}

status refresh(const context& c, const no_request&, const reply<page<source_view>>& done) {
  WEIR_CHECK(require_service(c.node->options, "ranking_service"));
  auto names = feed_publishers(c.node->options);
  names.insert({"filrep", own_feed});
  return refresh_each(c, std::move(names), done);
}

operations table() {
  return {
      define<lookup>("providers.lookup", "GET /provider-metrics", allow::reader,
                     "List the providers that meet criteria, with their metrics."),
      define<sources>("providers.sources", "GET /metric-sources", allow::admin,
                      "List the sources of provider metrics."),
      define<refresh>("providers.refresh", "POST /metric-sources/refresh", allow::admin,
                      "Read all sources of provider metrics now, and update this node's feed.")
          .owned_by(placement_of::miner_selector),
  };
}

} // namespace ranking_ops

json::value metric_value(const std::string& text) {
  const auto parsed = json::parse(text);
  const bool plain =
      parsed && (parsed->type == json::value::kind::number || parsed->type == json::value::kind::boolean);
  return plain ? *parsed : json::scalar(text);
}

status look_up_providers(const context& c, const std::string& criteria, std::size_t limit,
                         const reply<provider_lookup>& done) {
  WEIR_TRY(const auto wanted, datasets::parse_criteria(criteria));
  WEIR_CHECK(datasets::check_metric_names(*c.newest(), wanted, feed_publishers(c.node->options)));
  return c.in_background(done, false,
                         [wanted, limit, state = c.newest(), now = c.current_epoch()]() -> result<provider_lookup> {
                           WEIR_TRY(auto ranked, datasets::rank_providers(*state, wanted, now));
                           const auto total = ranked.size();
                           ranked.resize(std::min(total, limit));
                           return provider_lookup{wanted.names(), std::move(ranked), total};
                         });
}

} // namespace weir::api
