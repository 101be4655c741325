#include "actors/datasets/replication/replication_view.hpp"

namespace weir::schema {
WEIR_DEFINE_SCHEMA_TYPE(replication_state, enumeration("active paused completed failed removed"))
} // namespace weir::schema

namespace weir::datasets {

result<replication_view> replication_view::of(const records::reader& state, const replication& r,
                                              const chain_evidence& chain, bool assessed) {
  constexpr std::size_t max_shown_skips = 1000;
  replication_view view{r};
  if (!r.own_url.empty())
    view.url_prefix = r.own_url;
  view.storage = first_choice(r.storage, storage_choice::market);
  WEIR_TRY(view.limits, limits_of(state, r.id));
  if (!assessed)
    return view;
  WEIR_TRY(auto found, assess(state, r, chain));
  view.dates = found.dates;
  view.verdict = found.verdict;
  view.problem = r.problem.any() ? r.problem : found.problem;
  const auto add = [&view](const stored<skipped_path>& row) {
    view.skipped = row.value.number + std::uint64_t{1};
    view.skipped_paths.push_back({row.value.path, row.value.reason});
    return view.skipped_paths.size() < max_shown_skips;
  };
  WEIR_CHECK(state.each<skipped_path>(add, {records::encode_prefix(r.dataset.empty() ? r.id : r.dataset), {}}));
  WEIR_TRY(const auto set, state.find<weir::dataset>(r.dataset));
  if (set)
    view.skipped = set->value.skipped;
  return view;
}

void replication_view::describe(schema::builder& f) {
  f.named("Replication");
  f("id", id);
  f("owner", owner);
  f("created", created);
  f("datasetId", dataset, "Empty for CAR files.");
  f("path", path, "Of the CAR files.");
  f("minReplicas", min_replicas);
  f("criteria", criteria);
  f("client", client, "Empty for the node's default address.");
  f("verified", verified);
  f("duration", duration, "In epochs; 0 is the node's default.");
  f("startDelay", start_delay, "In epochs; 0 is the node's default.");
  f("maxPending", max_pending);
  f("maxBytesPerDay", max_bytes_per_day);
  f("maxDeals", limits.max_deals);
  f("allowedPieces", limits.pieces, "Empty if all CARs get deals.");
  f("allowPadding", limits.allow_padding);
  f("offline", offline);
  f("auction", auction);
  f("urlPrefix", url_prefix);
  f("urlTemplate", url);
  f("verdict", verdict, "Whether all of its data is safe. Absent with `brief`.");
  schema::describe_dates(f, dates);
  f("state", state, "A completed replication is still repaired and renewed.");
  f("problem", problem);
  f("total", total,
    "CARs, with those that are only planned and those of the index, without those that are not allowed.");
  f("completed", completed, "CARs that have all their replicas.");
  f("inProgress", in_progress, "CARs that have some deals, but too few active ones.");
  f("activeDeals", active_deals);
  f("pendingDeals", pending_deals);
  f("skipped", skipped, "Entries of the source or the folder that are in no CAR. 0 with `brief`.");
  f("skippedPaths", skipped_paths, "The first 1,000 of them.");
  f("storage", storage, "The kind of its copies.");
}

} // namespace weir::datasets
