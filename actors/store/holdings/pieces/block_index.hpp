#pragma once
// Where each block of our pieces lies: (multihash, piece) → offset and length
// in the unpadded piece. A local table: lets one block be read from a piece
// file, or from a provider by range. Thread-safe. Survives a restart, and the
// piece file's removal.
#include "storage/records/store.hpp"

#include <filesystem>
#include <memory>
#include <optional>
#include <vector>

namespace weir {

struct block_place {
  cid piece;
  std::uint64_t offset = 0; ///< of the block's own bytes
  std::uint64_t length = 0;
};

class block_index {
public:
  explicit block_index(std::shared_ptr<records::record_store> records) : records_{std::move(records)} {}

  struct entry {
    cid block;
    std::uint64_t offset = 0, length = 0;

    template <class Self, class V>
    static void fields(Self& s, V& v) {
      v("block", s.block);
      v("offset", s.offset);
      v("length", s.length);
    }
  };
  /// Durable when it returns.
  status add(const cid& piece, const std::vector<entry>& entries);
  /// Out of the piece's file, if the piece has no rows: they were lost, or it
  /// was not built here.
  status complete(const cid& piece, const std::filesystem::path& file);
  /// The rows of a piece that nobody needs go. Looks for each of them, or
  /// through the whole table when the piece has very many, or was added by an
  /// older version. Again after a crash.
  status remove(const cid& piece);
  bool contains(const cid& piece) const;
  /// Writes the whole index into another store. Durable when it returns. errc::cancelled once `stop` returns true.
  status copy_to(records::record_store& other, const std::function<bool()>& stop) const;
  /// The piece's blocks after `after` in the order of their multihashes, named by raw CIDs. errc::not_found.
  result<std::vector<entry>> list(const cid& piece, const cid& after, std::size_t limit) const;
  /// Every piece that has the block.
  result<std::vector<block_place>> find(const cid& block) const;
  /// One block of the piece, chosen by `random` and named by a raw CID. Nothing if the piece is not indexed, or if it
  /// has over 100,000 blocks and none of them is among the 50,000 rows that are searched.
  result<std::optional<entry>> sample(const cid& piece, std::uint64_t random) const;

private:
  std::shared_ptr<records::record_store> records_;
};

} // namespace weir
