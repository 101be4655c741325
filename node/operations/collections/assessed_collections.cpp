#include "node/operations/collections/assessed_collections.hpp"

#include "actors/disk/regrouper.hpp"
#include "actors/model/contents/entry_content.hpp"
#include "actors/model/credentials/grants.hpp"
#include "actors/model/verdict/repair_sources.hpp"
#include "node/operations/collections/safe_runs.hpp"
#include "storage/records/groups/set_counts.hpp"

#include <algorithm>

namespace weir::api {

void assessed_collection::describe(schema::builder& f) {
  collection_view::describe(f);
  std::erase_if(f.fields(), [](const schema::field& each) { return each.name == "wouldRemove"; });
  f.named("CollectionWithVerdict");
  schema::describe_assessment(f, safety);
  runs.describe(f);
  f("files", files, "The entries that are not folders.");
  f("runs", safe_runs);
}

namespace {

result<assessed_collection> assess_collection(const records::reader& state, assessor& judge, recovery::run_judge& runs,
                                              collection_view view) {
  assessed_collection found{std::move(view)};
  WEIR_TRY(found.safety, judge(found));
  WEIR_TRY(found.runs, collections::last_runs_of(state, found.id));
  WEIR_TRY(found.safe_runs, runs.judge(found.id));
  WEIR_CHECK(records::each_collection_share(state, found.id, [&found](const records::collection_share& share) {
    found.files += share.files;
    return true;
  }));
  return found;
}

/// Adds the collections that were granted to the caller, which follow her own. Their cursor is granted:ID.
result<page<collection_view>> list_with_grants(const context& c, const collection_ops::list_request& q) {
  constexpr std::string_view mark = "granted:";
  if (c.who.admin)
    return collection_ops::list(c, q);
  const auto state = c.newest();
  const bool is_past_own = q.after.starts_with(mark) && q.after.find('/') == std::string::npos;
  page<collection_view> found{{}, {}, state->at()};
  if (!is_past_own) {
    WEIR_TRY(found, collection_ops::list(c, q));
  }
  if (!found.next.empty())
    return found;
  WEIR_TRY(const auto grants, credentials::grants_to(*state, c.who.owner));
  auto after = is_past_own ? q.after.substr(mark.size()) : std::string{};
  for (const auto& grant : grants) {
    WEIR_TRY(const auto through, credentials::caller_with_usable_grant(c.who, *state, grant.collection.value));
    if (grant.collection.value <= after || through.owner == c.who.owner
        || (!q.owner.value.empty() && through.owner != q.owner))
      continue;
    if (found.items.size() >= q.limit) {
      found.next = std::string{mark} + after;
      break;
    }
    after = grant.collection.value;
    WEIR_TRY(found.items.emplace_back(), collection_ops::view_for(through, *state, after));
  }
  return found;
}

/// Files that arrive one by one are one set each, until they are merged or packed.
void merge_if_scattered(const context& c, const assessor& judge) {
  constexpr std::size_t max_sets = 64;
  if (judge.unpacked_sets() > max_sets)
    c.node->actors.directory->notify(merge_open_buckets{});
}

} // namespace

task<assessed_collection> get_assessed_collection(const context& c, const collection_request& q) {
  return c.run_blocking(pool_lane::read, [c, q]() -> result<assessed_collection> {
    const auto state = c.newest();
    WEIR_TRY(auto view, collection_ops::view_for(c.who, *state, q.id));
    if (collections::latest_time_of(view.old).value > c.node->world.wall().value + clock_reading::tolerance_ms)
      view.warning = "Files were written while the clock was ahead. A read of a time may get the version before "
                     "such a file.";
    assessor judge{*state, evidence_for(c)};
    auto runs = make_run_judge(c, *state, judge);
    auto assessed = assess_collection(*state, judge, runs, std::move(view));
    merge_if_scattered(c, judge);
    return assessed;
  });
}

task<page<assessed_collection>> list_assessed_collections(const context& c, const collection_ops::list_request& q) {
  return c.run_blocking(pool_lane::read, [c, q]() -> result<page<assessed_collection>> {
    WEIR_TRY(const auto listed, list_with_grants(c, q));
    const auto state = c.newest();
    page<assessed_collection> found{{}, listed.next, listed.at};
    assessor judge{*state, evidence_for(c)};
    auto runs = make_run_judge(c, *state, judge);
    for (const auto& each : listed.items) {
      WEIR_TRY(found.items.emplace_back(), assess_collection(*state, judge, runs, each));
    }
    merge_if_scattered(c, judge);
    return found;
  });
}

void show_verdict(const assessment& safety, collection_entry_view& view) {
  view.verdict = to_string(safety.verdict);
  view.as_of = safety.dates.as_of;
  view.kept_until = safety.dates.kept_until;
}

result<collection_entry_view> assessed_version(const context& c, const records::reader& state, assessor& judge,
                                               const collections::found_version& version) {
  auto view = collections::view_of(version);
  if (version.delete_marker || c.node->vault)
    return view;
  WEIR_TRY(const auto record, content_of_entry(state, version.entry.content));
  WEIR_TRY(const auto safety, judge(record));
  show_verdict(safety, view);
  view.offloaded = !record.local;
  WEIR_TRY(view.needs_source, repair::needs_source(state, record));
  return view;
}

result<page<collection_entry_view>> assessed_page(const context& c, const records::reader& state, assessor& judge,
                                                  const collections::version_listing& found) {
  page<collection_entry_view> out{{}, found.next, state.at()};
  for (const auto& version : found.versions) {
    WEIR_TRY(out.items.emplace_back(), assessed_version(c, state, judge, version));
  }
  for (const auto& folder : found.folders) {
    auto& item = out.items.emplace_back();
    item.path = folder;
    item.type = "folder";
  }
  std::ranges::stable_sort(out.items, {}, &collection_entry::path);
  return out;
}

void folder_summary::describe(schema::builder& f) {
  f.named("FolderSummary");
  f("files", files, "The number of files below the folder.");
  f("size", size);
  f("offloaded", offloaded, "The number of files that only providers have.");
  f("modified", modified, "When the newest file was stored.");
  schema::describe_assessment(f, safety);
}

result<folder_summary> summarize_folder(const records::reader& state, assessor& judge, const collection_id& id,
                                        const std::string& prefix, std::optional<unix_ms> as_of) {
  folder_summary sum{.safety = judge.empty_group()};
  collections::list_query query{prefix, {}, {}};
  do {
    WEIR_TRY(const auto found, collections::list_files(state, id, query, as_of));
    for (const auto& version : found.versions) {
      const auto& entry = version.entry;
      WEIR_TRY(const auto record, content_of_entry(state, entry.content));
      WEIR_TRY(const auto safety, judge(record));
      sum.safety.add(safety);
      sum.modified = std::max(sum.modified, entry.modified);
      if (entry.path.ends_with('/') && entry.size == 0) // it stands for a folder
        continue;
      ++sum.files;
      sum.size += entry.size;
      sum.offloaded += record.local ? 0 : 1;
    }
    query.after = found.next;
  } while (!query.after.empty());
  return sum;
}

} // namespace weir::api
