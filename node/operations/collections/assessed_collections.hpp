#pragma once
// Collections with their verdicts. A verdict reads every group of its collection, so these run in the background.
#include "actors/collections/version_reads.hpp"
#include "actors/model/verdict/verdict_fields.hpp"
#include "actors/recovery/runs/safe_runs.hpp"
#include "node/operations/collections/collections.hpp"
#include "node/operations/core/evidence.hpp"

namespace weir::api {

struct assessed_collection : collection_view {
  assessment safety{};
  collections::last_runs runs{};
  std::uint64_t files = 0;
  recovery::run_safety safe_runs{};
  void describe(schema::builder& f);
};

task<assessed_collection> get_assessed_collection(const context& c, const collection_request& q);
task<page<assessed_collection>> list_assessed_collections(const context& c, const collection_ops::list_request& q);

void show_verdict(const assessment& safety, collection_entry_view& view);
/// Returns the view of a file with the verdict of its content. A vault that is read without a node gives none.
result<collection_entry_view> assessed_version(const context& c, const records::reader& state, assessor& judge,
                                               const collections::found_version& version);
/// The files and folders of a listing, in the order of their paths.
result<page<collection_entry_view>> assessed_page(const context& c, const records::reader& state, assessor& judge,
                                                  const collections::version_listing& found);

struct folder_summary {
  std::uint64_t files = 0, size = 0, offloaded = 0;
  unix_ms modified{};
  assessment safety{};
  void describe(schema::builder& f);
};
/// Reads every file whose path starts with `prefix`.
result<folder_summary> summarize_folder(const records::reader& state, assessor& judge, const collection_id& id,
                                        const std::string& prefix, std::optional<unix_ms> as_of);

} // namespace weir::api
