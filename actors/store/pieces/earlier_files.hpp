#pragma once
// Finds the packed files whose leaves a new large file may share. All have its owner. It reads one snapshot.
#include "storage/records/reader.hpp"

#include <map>

namespace weir::earlier_files {

/// A file's part in one piece. It is never a place that the file is leaving.
struct file_part {
  cid file; ///< the root of its DAG
  placement at;
};

/// Whether the content is a large file of a collection, and is packed for the first time or after a loss.
result<bool> may_reuse(const records::reader& state, const content& c);

/// The parts of one other content with the same CID; empty if none is packed.
result<std::vector<file_part>> parts_of_duplicate(const records::reader& state, const content& c);

/// The length of the piece's CAR; 0 if no content is placed in it.
result<std::uint64_t> car_length_of(const records::reader& state, const cid& piece_id);

/// The owner's large files in the piece, including removed ones, newest first and at most 256. Of the versions that
/// share a part, it has the one that was packed there and the two newest.
result<std::vector<file_part>> large_files_in(const records::reader& state, const piece& p, const owner_id& owner);

/// Finds the other contents that a path has had.
class path_history {
public:
  explicit path_history(const records::reader& state) : state_{state} {}

  /// The parts of the newest other version whose inner nodes can be expected to be read; empty if there is none.
  result<std::vector<file_part>> parts_of_previous(const content& c);

private:
  using overwritten_files = std::multimap<std::string, content_id>;

  result<std::vector<content_id>> at_path(const collection_id& parent, const std::string& path);
  result<const overwritten_files*> overwritten_in(const collection_id& parent);

  const records::reader& state_;
  std::map<collection_id, overwritten_files> overwritten_;
};

} // namespace weir::earlier_files
