#pragma once
// A replication as the API shows it.

#include "actors/model/datasets/replications.hpp"
#include "actors/model/verdict/verdict_fields.hpp"

namespace weir::schema {
WEIR_SCHEMA_TYPE(replication_state)
} // namespace weir::schema

namespace weir::datasets {

struct skipped_path_view {
  std::string path, reason;

  void describe(schema::builder& f) {
    f("path", path);
    f("reason", reason);
  }
};

struct replication_view : replication {
  replication_limits limits{};
  std::optional<data_verdict> verdict{};
  std::uint64_t skipped = 0;
  std::vector<skipped_path_view> skipped_paths{};
  verdict_dates dates{};

  /// With `assessed` it reads every CAR, so call it on the pool.
  static result<replication_view> of(const records::reader& state, const replication& r, const chain_evidence& chain,
                                     bool assessed = true);
  void describe(schema::builder& f);
};

} // namespace weir::datasets
