#pragma once
// Reads whole files to find the damage that no reader has met, and hands it to the repairers.
#include "actors/store/local_store/block_repairer.hpp"

#include <stop_token>

namespace weir::local_store {

class scrub {
public:
  scrub(const store_parts& parts, block_repairer& blocks, piece_restorer& pieces)
      : parts_{parts}, blocks_{blocks}, pieces_{pieces} {}
  scrub(const scrub&) = delete;
  scrub& operator=(const scrub&) = delete;
  ~scrub() { stop_.request_stop(); }

  /// A `scrub_pass` over the loose blocks, the store's own packs and the piece files.
  task<std::string> run(std::string cursor, std::uint64_t bytes_per_second);
  /// Repairs the blocks of a piece file that may be damaged. It is downloaded whole only if that is not enough,
  /// and the CAR of a data set is generated from its source if that fails too.
  task<nothing> repair_piece(cid id);

private:
  task<bool> check_file(std::filesystem::path file, std::uint64_t bytes_per_second);

  const store_parts& parts_;
  block_repairer& blocks_;
  piece_restorer& pieces_;
  std::set<cid> repairing_;
  std::stop_source stop_;
};

} // namespace weir::local_store
