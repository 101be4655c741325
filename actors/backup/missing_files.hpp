#pragma once
// Counts the files of a collection that a folder job would delete, without reading or storing any file.
#include "actors/collections/entries.hpp"
#include "messages/types/queue.hpp"

namespace weir::queue {

struct missing_files {
  std::uint64_t count = 0, stored = 0; ///< `stored` counts all files of the collection
  std::string example;
};

/// Skips what the settings leave out. It blocks, with one `lstat` for each stored file.
result<missing_files> find_missing_files(const records::reader& state, const collection_id& id,
                                         const job_settings& settings);

} // namespace weir::queue
