#pragma once
// A stretch is a content with some blocks of a file that is too large for the disk. It is packed, sent and offloaded
// like any other, and removed when the file takes its place in the pieces. docs/internals/stretches.md has the rules.
#include "actors/model/contents/clock_reading.hpp"
#include "actors/support/committer.hpp"
#include "messages/types/records.hpp"

#include <span>

namespace weir::queue {
struct queue_job;
}

namespace weir::stretches {

/// The stretches of a file expire this long after the newest one was stored.
inline constexpr epoch_delta max_idle_time = 30 * epochs_per_day;

/// What the name of a stretch says.
struct stretch_name {
  std::string file;     ///< see `file_label`
  cid root{};           ///< of the file, in the stretch that completes its blocks
  bool is_kept = false; ///< it may be a part of a file whose record a recovery has not found, so it never expires

  std::string text() const;
};

struct stretch {
  content record;
  stretch_name name;
};

/// Turns a random UUID into one of version 8, which no other content has.
content_id make_id(const std::string& uuid);
/// `COLLECTION/PATH`, without control characters.
std::string file_label(const std::string& collection_name, const std::string& path);

/// Whether the job stores into the collection of the stretch's file.
bool belongs_to(const queue::queue_job& job, const stretch& s);
/// Whether it does, and is running.
bool is_continued_by(const queue::queue_job& job, const stretch& s);

/// Those that are not removed. One that its owner has renamed or linked into a collection is an ordinary content.
result<std::vector<stretch>> list(const records::reader& state);
/// Removes those of `ids` that are still stretches.
result<transaction_builder> remove_all(const records::reader& state, std::span<const content_id> ids,
                                       const clock_reading& when);
/// Removes the selected stretches of which no provider has accepted a copy, so that they are not sent.
result<transaction_builder> remove_unsent(const records::reader& state,
                                          const std::function<bool(const stretch&)>& is_selected,
                                          const clock_reading& when);
/// Removes the stretches of the files that no job has continued for `max_idle_time`, at most 1,024. A running job
/// may wait for room for longer than that.
result<transaction_builder> remove_expired(const records::reader& state, const clock_reading& when);

} // namespace weir::stretches
