#pragma once
// Judges each path of a data set by its own CARs, and by an index at the providers that names it as it is now.
#include "actors/model/verdict/verdict.hpp"
#include "storage/datasets/index_reader.hpp"

#include <map>

namespace weir::api {

struct path_safety {
  data_verdict verdict = data_verdict::safe;
  std::vector<content_id> contents{}; ///< of those CARs and that index
};

/// For one thread at a time.
class path_judge {
public:
  /// `set` has the index whose paths are judged.
  path_judge(std::shared_ptr<const records::reader> state, dataset set, const chain_evidence& chain)
      : state_{std::move(state)}, set_{std::move(set)}, judge_{*state_, chain} {}

  /// `entry` is a file or a link of `index`, which reads `blocks`. Fails with their errors.
  result<path_safety> operator()(datasets::index_reader& index, block_source& blocks,
                                 const datasets::index_entry& entry);

private:
  status add(const content_id& id, path_safety& into);
  result<bool> is_in_safe_index(block_source& blocks, const datasets::index_entry& entry,
                                const std::vector<datasets::index_source>& sources);

  std::shared_ptr<const records::reader> state_;
  dataset set_;
  assessor judge_;
  bool has_searched_ = false;
  std::optional<content> safe_index_;
  datasets::index_cache cache_; ///< of that index
  std::map<cid, content_id> cars_;
  std::map<content_id, data_verdict> verdicts_;
};

} // namespace weir::api
