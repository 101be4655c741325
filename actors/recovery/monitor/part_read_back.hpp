#pragma once
// Reads the node's own parts of the catalog from providers, and opens them with nothing but the keys of the seed.
#include "actors/model/encryption/archive_keys.hpp"
#include "actors/recovery/monitor/outside_calls.hpp"
#include "actors/store/piece_reader/blocking_reader.hpp"

namespace weir::recovery {

class part_read_back {
public:
  /// `outside` must outlive it.
  part_read_back(const outside_calls& outside, seed_keys keys) : outside_{outside}, keys_{std::move(keys)} {}

  /// Reads the piece's part, or only its header. The value says why no provider has returned it intact. It blocks.
  result<problem> read(const cid& piece_id, bool is_whole);

private:
  status read_from(const std::vector<provider_endpoint>& from, const piece& p, bool is_whole);

  const outside_calls& outside_;
  seed_keys keys_;
  blocking_piece_reader reader_{outside_.providers(), 1 << 20};
};

} // namespace weir::recovery
