#pragma once
// The reads of replications and providers that front ends call.

#include "actors/datasets/replication/replication_requests.hpp"
#include "adapters/json/value.hpp"
#include "node/operations/core/pages.hpp"

namespace weir::api {

/// Without single deals.
struct list_replications_request : no_request {
  using response = page<datasets::replication_view>;
};

struct get_replication_request : datasets::replication_request {
  using response = datasets::replication_view;
  bool brief = false;

  void describe(schema::builder& f) {
    replication_request::describe(f);
    f("brief", brief, "Leave out the verdict and the skipped entries, for which every CAR is read.");
  }
};

struct replicated_car_view : datasets::replica {
  std::vector<deal> deals;
  std::string job, file;

  void describe(schema::builder& f) {
    f.named("ReplicatedCar");
    f("index", index);
    f("isIndex", is_index, "Whether it holds a part of the data set's index.");
    f("dataCid", place.root);
    f("pieceCid", place.piece);
    f("pieceSize", piece_size);
    f("carSize", place.length);
    f("file", file, "The name of its file, if it is from a `path`.").omit_empty();
    f("job", job, "The id of its latest auction.").omit_empty();
    f("deals", deals);
  }
};

struct replicated_cars_request : datasets::replication_request {
  using response = api::page<replicated_car_view>;
  page_request page;

  void describe(schema::builder& f) {
    replication_request::describe(f);
    page.describe(f, false);
  }
};

struct ranked_provider_view {
  address id;
  json::value metrics;

  void describe(schema::builder& f) {
    f.named("RankedProvider");
    f("id", id);
    f("metrics", metrics, "Numbers, booleans and strings by name.");
  }
};

struct provider_lookup_view {
  std::vector<std::string> names;
  std::vector<ranked_provider_view> providers;
  std::uint64_t total = 0;
  storage_choice storage = storage_choice::market;

  void describe(schema::builder& f) {
    f.named("ProviderLookup");
    f("names", names, "The metrics that the criteria use.");
    f("providers", providers, "The highest success rate comes first.");
    f("total", total, "How many match, regardless of the limit.");
    f("storage", storage, "The kind of storage that they offer.");
  }
};

struct provider_lookup_request {
  using response = provider_lookup_view;
  std::string criteria;
  std::uint32_t limit = 100;
  storage_choice storage = storage_choice::inherit;

  void describe(schema::builder& f) {
    f("criteria", criteria, "Which providers to list, as in `success_rate > 0.5`. The default is all.");
    f("limit", limit, "List at most this many. The default is 100.").range(1, 10'000);
    f("storage", storage, "The default is the kind of the named providers, or else the one that a replication gets.");
  }
};

/// A number, a boolean or a string.
json::value metric_value(const std::string& text);

} // namespace weir::api
