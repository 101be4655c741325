#pragma once
// What counts as damage to a stored copy, and how to read one again.
#include "messages/types/result.hpp"

#include <cstdint>

namespace weir {

/// Whether a failed read shows a fault of the copy: wrong bytes, a short file, or an error of the disk. A lack of
/// descriptors or memory says nothing about it, and neither does a disk that refuses writes.
bool is_damage(const error& failure);
/// Whether the copy is damaged or missing, so that another one is needed.
inline bool is_unusable(const error& failure) {
  return failure.code == errc::not_found || is_damage(failure);
}

/// What a search for intact blocks does where the disk returns an error. A caller that deletes whatever it does not
/// find must fail.
enum class unreadable_sectors : std::uint8_t { fail, skip };

/// Makes the next read of these bytes come from the disk, unless they are dirty. A size of 0 is the rest of the file.
void drop_cached(int fd, std::uint64_t offset = 0, std::uint64_t size = 0);

} // namespace weir
