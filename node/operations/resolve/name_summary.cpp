#include "node/operations/resolve/name_summary.hpp"

#include "actors/collections/version_reads.hpp"
#include "actors/datasets/dataset_requests.hpp"
#include "actors/model/contents/entry_content.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/verdict/collection_sets.hpp"
#include "actors/model/verdict/safe_scans.hpp"
#include "node/operations/core/evidence.hpp"
#include "node/operations/resolve/name_recovery.hpp"
#include "node/operations/resolve/price_share.hpp"

#include <array>
#include <set>

namespace weir::api {

namespace {

class summary_builder {
public:
  summary_builder(const context& c, const records::reader& state, bool with_cost)
      : c_{c}, state_{state}, with_cost_{with_cost}, prices_{state, true}, assess_{state, evidence_for(c)} {}

  result<name_summary> run(const resolved_name& found, bool with_parts, bool with_names) {
    if (with_names) {
      WEIR_TRY(names_, name_recovery_check::open(c_, state_, found));
    }
    summary_.safety = assess_.empty_group();
    if (found.kind == "content")
      WEIR_CHECK(add_safest(found.contents));
    else if (found.kind == "collection")
      WEIR_CHECK(add_collection(found));
    else if (found.kind == "dataset")
      WEIR_CHECK(add_dataset(found));
    else if (found.kind == "ffs")
      WEIR_CHECK(add_ffs_cid(found));
    else
      summary_.safety.verdict = data_verdict::unprotected;
    if (with_cost_)
      WEIR_CHECK(prices_.write_to(summary_));
    if (with_cost_ && found.kind == "collection" && !found.time)
      WEIR_CHECK(price_old_versions(collection_id{found.id}, found.path));
    if (with_parts && found.kind != "collection")
      summary_.parts.emplace(counted_.begin(), counted_.end());
    if (names_ && found.kind != "collection")
      for (const auto& id : named_.value_or(counted_))
        WEIR_CHECK(names_->add_content(id));
    if (names_) {
      WEIR_TRY(summary_.names, names_->finish());
    }
    return summary_;
  }

private:
  status add_content(const content_id& id) {
    if (!counted_.insert(id).second)
      return {};
    WEIR_TRY(const auto record, content_of_entry(state_, id));
    return add_contents(record, 1, record.dag_size);
  }

  /// Adds `count` contents of the set that has `record`.
  status add_contents(const content& record, std::uint64_t count, std::uint64_t dag_size) {
    WEIR_TRY(const auto part, assess_(record));
    if (summary_.contents == 0 || part.verdict > summary_.safety.verdict)
      summary_.example = record.id;
    summary_.contents += count;
    summary_.safety.add(part);
    summary_.local += record.local ? count : 0;
    const std::array counts{&summary_.safe, &summary_.in_progress, &summary_.unprotected, &summary_.at_risk,
                            &summary_.lost};
    *counts.at(static_cast<std::size_t>(part.verdict)) += count;
    return with_cost_ ? prices_.add(record, count, dag_size) : status{};
  }

  /// The contents have the same data, so it is as safe as the best of them.
  status add_safest(const std::vector<content_id>& ids) {
    std::optional<data_verdict> best;
    content_id chosen;
    for (const auto& id : ids) {
      WEIR_TRY(const auto record, state_.get<content>(id));
      WEIR_TRY(const auto part, assess_(record.value));
      if (best && *best <= part.verdict)
        continue;
      best = part.verdict;
      chosen = id;
      summary_.files = record.value.files;
      summary_.size = record.value.size;
    }
    return add_content(chosen);
  }

  status add_entry(const collection_entry& entry) {
    summary_.files += entry.path.ends_with('/') ? 0 : 1;
    summary_.size += entry.size;
    if (names_)
      WEIR_CHECK(names_->add_entry(entry));
    return add_content(entry.content);
  }

  /// Returns the cursor of the next page.
  result<std::string> add_page(const collection_id& id, const collections::list_query& query,
                               const std::optional<unix_ms>& time) {
    if (time) {
      WEIR_TRY(const auto listed, collections::list_as_of(state_, id, query, *time));
      for (const auto& each : listed.versions)
        WEIR_CHECK(add_entry(each.entry));
      return listed.next;
    }
    WEIR_TRY(const auto listed, collections::list(state_, id, query));
    for (const auto& entry : listed.entries)
      WEIR_CHECK(add_entry(entry));
    return listed.next;
  }

  status add_whole_collection(const collection_id& id) {
    WEIR_TRY(const auto parent, state_.get<collection>(id));
    summary_.size = parent.value.size;
    records::content_set worst;
    const auto add = [&](const records::content_set& set, const records::collection_share& share) -> result<bool> {
      summary_.files += share.files;
      WEIR_CHECK(set.is_group() ? add_contents(set.sample, share.contents, share.dag_size)
                                : add_contents(set.sample, 1, set.dag_size));
      if (summary_.example == set.sample.id)
        worst = set;
      if (names_)
        WEIR_CHECK(names_->add_set(parent, set, share));
      return true;
    };
    WEIR_CHECK(each_entry_set(state_, id, add));
    if (!worst.is_group())
      return {};
    return each_entry_in_set(state_, id, worst, [this](const collection_entry& entry) -> result<bool> {
      summary_.example = entry.content;
      return false;
    });
  }

  status add_collection(const resolved_name& found) {
    const collection_id id{found.id};
    if (found.path.empty() && !found.time)
      return add_whole_collection(id);
    collections::list_query query{collections::as_folder(found.path), {}, {}};
    do {
      WEIR_TRY(query.after, add_page(id, query, found.time));
    } while (!query.after.empty());
    if (found.path.empty() || summary_.contents > 0)
      return {};
    WEIR_TRY(const auto file, collections::select_version(state_, id, found.path, {}, found.time));
    return add_entry(file.entry);
  }

  /// A content or a piece that a current file of the collection also needs costs nothing more.
  status price_old_versions(const collection_id& id, const std::string& path) {
    auto prices = prices_;
    bool has_old_versions = false;
    WEIR_CHECK(each_old_content(state_, id, path, [&](const content& c, std::uint64_t count, std::uint64_t dag_size) {
      has_old_versions = has_old_versions || c.state >= content_state::packed;
      return prices.add(c, count, dag_size);
    }));
    if (!has_old_versions)
      return {};
    name_summary all;
    WEIR_CHECK(prices.write_to(all));
    summary_.old_versions_cost = all.cost.value_or(token_amount{}) - summary_.cost.value_or(token_amount{});
    summary_.old_versions_rent = all.rent.value_or(token_amount{}) - summary_.rent.value_or(token_amount{});
    summary_.old_versions_rented_size = all.rented_size.value_or(0) - summary_.rented_size.value_or(0);
    return {};
  }

  /// While a rescan is not safe, a recovery takes the newest index that is. The names of the rest wait.
  status name_safe_index(const dataset& set) {
    WEIR_TRY(const auto index, datasets::newest_safe_index(state_, assess_, set));
    if (!index)
      return {};
    named_ = {index->id};
    for (const auto& id : counted_) {
      WEIR_TRY(const auto car, state_.get<content>(id));
      WEIR_TRY(const auto safety, assess_(car.value));
      if (safety.verdict == data_verdict::safe && car.value.created <= index->created)
        named_.value().insert(id);
      else
        names_->add_waiting();
    }
    return {};
  }

  status add_dataset(const resolved_name& found) {
    WEIR_TRY(const auto named, datasets::visible_dataset(c_.who, state_, found.id));
    WEIR_TRY(const auto set, state_.get<dataset>(named.id));
    WEIR_TRY(const auto cars, datasets::dataset_replicas(state_, set.value));
    for (const auto& car : cars)
      WEIR_CHECK(add_content(car.place.content));
    WEIR_TRY(auto safety, assess_(set.value));
    if (named.index_content != set.value.index_content) { // an earlier index, which the data set's verdict leaves out
      WEIR_CHECK(add_content(named.index_content));
      safety.add(summary_.safety);
    }
    if (names_ && named.index_content == set.value.index_content && safety.verdict == data_verdict::in_progress)
      WEIR_CHECK(name_safe_index(set.value));
    summary_.safety = std::move(safety);
    summary_.files = set.value.files;
    summary_.size = set.value.bytes;
    return {};
  }

  status add_ffs_cid(const resolved_name& found) {
    WEIR_TRY(const auto entry, state_.get<ffs::cid_entry>({ffs::instance_of(found.owner), found.cid}));
    WEIR_TRY(summary_.safety, assess_(entry.value));
    summary_.size = entry.value.hot.size;
    counted_.insert(entry.value.cold.content);
    return {};
  }

  const context& c_;
  const records::reader& state_;
  bool with_cost_;
  price_share prices_;
  assessor assess_;
  std::set<content_id> counted_;
  std::optional<std::set<content_id>> named_; ///< whose names are checked, unless those of all are
  std::unique_ptr<name_recovery_check> names_;
  name_summary summary_;
};

} // namespace

result<name_summary> summarize_name(const context& c, const records::reader& state, const resolved_name& found,
                                    const resolve_name_request& q) {
  return summary_builder{c, state, q.cost}.run(found, q.parts, q.names);
}

result<name_summary> summarize_cost(const records::reader& state, const caller& who) {
  price_share prices{state};
  const auto add = [&prices](const records::content_set& set) -> result<bool> {
    if (set.sample.state != content_state::removed)
      WEIR_CHECK(prices.add(set.sample, set.count, set.dag_size));
    return true;
  };
  WEIR_CHECK(who.admin ? records::each_set(state, add) : records::each_set_of_owner(state, who.owner, add));
  name_summary summary;
  WEIR_CHECK(prices.write_to(summary));
  return summary;
}

} // namespace weir::api
