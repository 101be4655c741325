#pragma once
// The blocks of data set indexes that were downloaded from providers. They lie in a file without a name, and their
// positions in memory.
#include "actors/recovery/rebuild/remote_pieces.hpp"
#include "storage/datasets/index_reader.hpp"

namespace weir::recovery {

struct index_car {
  const remote_piece* piece = nullptr;
  cid root{}; ///< its last block
  std::uint64_t size = 0;
};

class remote_indexes : public block_source {
public:
  /// What was read since `begin_reading`.
  struct usage {
    std::vector<const index_car*> cars; ///< that have all those blocks; the first has the root
    std::set<cid> blocks{};
    std::uint64_t size = 0;
  };

  remote_indexes(remote_pieces& pieces, const std::filesystem::path& folder)
      : pieces_{pieces}, path_{folder / "indexes.tmp"} {}

  /// Downloads the piece if it is a CAR of an index. Returns null for any other, of which it reads only the beginning.
  /// errc::unreachable if no provider has it intact.
  result<const index_car*> add(const remote_piece& p);
  void begin_reading(const index_car& last) { used_ = {{&last}}; }
  const usage& used() const { return used_; }

private:
  struct spooled_block {
    std::uint64_t offset = 0, size = 0;
    std::vector<const index_car*> cars{};
  };

  result<const index_car*> download(const remote_piece& p, const encrypted::range_reader& from, std::uint64_t size);
  status spool(const cid& id, bytes_view block);
  status read(const cid& id, bytes& out) override;

  remote_pieces& pieces_;
  std::filesystem::path path_;
  file_descriptor file_;
  std::uint64_t file_size_ = 0;
  std::map<cid, index_car> cars_; ///< by piece
  std::map<cid, spooled_block> blocks_;
  usage used_;
};

} // namespace weir::recovery
