#pragma once
// Chunks of an open file that wait for more of them: leaves are hashed several
// at a time (docs/decisions/0024-hash-kernels.md). They are not copied. All
// uploads of the process hold back 64 MiB at most; who finds no room goes on
// with what he has.
#include "messages/actors/content.hpp"
#include "storage/unixfs/file_importer.hpp"

namespace weir {

class chunk_queue {
public:
  /// `importer` outlives it.
  explicit chunk_queue(unixfs::file_importer& importer) : importer_{importer} {}
  ~chunk_queue() { clear(); }
  chunk_queue(const chunk_queue&) = delete;
  chunk_queue& operator=(const chunk_queue&) = delete;

  /// Errors are the importer's, perhaps of chunks that came before.
  status write(const chunk& data);
  /// Nothing waits any more: before the file ends.
  status flush();

private:
  void clear();

  unixfs::file_importer& importer_;
  std::vector<chunk> waiting_;
};

} // namespace weir
