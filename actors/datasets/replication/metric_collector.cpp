#include "actors/datasets/replication/metric_collector.hpp"

#include "actors/model/datasets/ranking.hpp"
#include "storage/hash/digest.hpp"
#include "storage/records/codec.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir::datasets {

namespace collecting {

constexpr epoch_delta refresh_interval = 720;
constexpr std::size_t kept_feed_entries = 8, kept_heads = 32, max_metrics = 64;

/// Later values replace earlier ones of the same name.
std::vector<metric> merged(const std::vector<metric>& earlier, const std::vector<metric>& later) {
  std::map<std::string, std::string> values;
  for (const auto* list : {&later, &earlier})
    for (const auto& m : *list)
      if (values.size() < max_metrics)
        values.emplace(m.name, m.value);
  std::vector<metric> sorted;
  sorted.reserve(values.size());
  for (const auto& [name, value] : values)
    sorted.push_back({name, value});
  return sorted;
}

/// Writes the rows that changed, and returns how many the source has now.
result<std::size_t> store_metrics(const records::reader& state, const std::string& name, const metric_update& update,
                                  transaction_builder& t) {
  std::map<address, std::vector<metric>> before, after;
  WEIR_CHECK(state.each<provider_metrics>(
      [&before](stored<provider_metrics> row) { before[row.value.provider] = std::move(row.value.values); },
      {records::encode_prefix(name), {}}));
  if (!update.complete)
    after = before;
  for (const auto& row : update.providers)
    after[row.provider] = merged(after[row.provider], row.values);
  for (const auto& [id, values] : before)
    if (!after.contains(id))
      t.erase(provider_metrics{name, id, {}});
  for (const auto& [id, values] : after)
    if (before[id] != values)
      t.put(provider_metrics{name, id, values});
  return after.size();
}

/// After an error the earlier metrics stay in force.
result<transaction_builder> record_source(const records::reader& state, const std::string& name,
                                          const result<metric_update>& update, unix_ms time) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.find<metric_source>(name));
  auto source = before ? before->value : metric_source{};
  source.name = name;
  if (update) {
    WEIR_TRY(const auto count, store_metrics(state, name, *update, t));
    source.providers = static_cast<std::uint32_t>(count);
    source.heads.insert(source.heads.begin(), update->heads.begin(), update->heads.end());
    source.heads.resize(std::min(source.heads.size(), kept_heads));
    source.updated = time;
    source.problem = {};
  } else if (source.problem.message == update.error().message) {
    return t;
  } else {
    source.problem = {update.error().code, update.error().message};
  }
  t.put(source).say(event_kind::metrics_updated, name, {}, {records::fact("providers", source.providers)});
  return t;
}

class metric_collector : public service {
public:
  explicit metric_collector(std::shared_ptr<const dataset_backends> backends) : backends_{std::move(backends)} {}

private:
  /// Sources that are no longer configured are marked too, so that their metrics are deleted.
  status start(const records::reader& state) override {
    return state.each<metric_source>([this](const stored<metric_source>& source) { mark(source.value.name); });
  }

  void on_tick(epoch now) override {
    if (now < next_refresh_)
      return;
    next_refresh_ = now + refresh_interval;
    for (const auto& reader : backends_->metric_readers)
      mark(reader.name);
    if (backends_->sign_feed)
      mark(own_feed);
  }

  task<nothing> reconcile(const std::string& name) override {
    if (name == own_feed)
      return commit([this](const records::reader& state) { return next_feed_entry(state); });
    const auto& readers = backends_->metric_readers;
    const auto reader = std::ranges::find(readers, name, &metric_reader::name);
    if (reader == readers.end())
      return commit([name](const records::reader& state) { return forget(state, name); });
    return read_source(*reader);
  }

  task<nothing> read_source(metric_reader reader) {
    WEIR_CO_TRY(const auto source, newest()->find<metric_source>(reader.name));
    const auto read = [reader, known = source ? source->value.heads : std::vector<cid>{}] {
      return reader.read(known);
    };
    WEIR_AWAIT_RESULT(const auto update, run_blocking(pool_lane::transfer, read));
    if (*env().stopping)
      co_return fail(errc::shutting_down);
    crash_point("metrics.read");
    WEIR_AWAIT_CHECK(commit([this, &reader, &update](const records::reader& state) {
      return record_source(state, reader.name, update, now());
    }));
    co_return to_result(to_status(update));
  }

  static result<transaction_builder> forget(const records::reader& state, const std::string& name) {
    transaction_builder t;
    WEIR_TRY(const auto source, state.find<metric_source>(name));
    if (source) {
      WEIR_CHECK(store_metrics(state, name, {}, t));
      t.remove(*source).say(event_kind::metrics_updated, name, {}, {records::fact("providers", 0)});
    }
    return t;
  }

  /// Each entry has all results, so a reader needs only the newest.
  result<transaction_builder> next_feed_entry(const records::reader& state) const {
    transaction_builder t;
    std::vector<provider_metrics> results;
    std::string encoded;
    WEIR_CHECK(state.each<provider>([&](const stored<provider>& p) {
      if (auto values = own_results(p.value, current_epoch()); !values.empty() && !p.value.is_warm())
        encoded += records::encode(results.emplace_back(provider_metrics{{}, p.value.id, std::move(values)}));
    }));
    const auto digest = to_bytes(sha2_256(as_bytes(encoded)));
    WEIR_TRY(const auto entries, state.list<feed_entry>());
    if (!backends_->sign_feed || (!entries.empty() && entries.back().value.digest == digest))
      return t;
    WEIR_TRY(auto entry, backends_->sign_feed(results, entries.empty() ? cid{} : entries.back().value.id));
    entry.number = entries.empty() ? 0 : entries.back().value.number + 1;
    entry.digest = digest;
    t.create(entry);
    if (entries.size() >= kept_feed_entries)
      t.erase(entries.front().value);
    return t;
  }

  std::shared_ptr<const dataset_backends> backends_;
  epoch next_refresh_ = no_epoch;
};

} // namespace collecting

std::shared_ptr<service> make_metric_collector(std::shared_ptr<const dataset_backends> backends) {
  return std::make_shared<collecting::metric_collector>(std::move(backends));
}

} // namespace weir::datasets
