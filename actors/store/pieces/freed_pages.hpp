#pragma once
#include <cstddef>

/// Null in a program without jemalloc.
extern "C" [[gnu::weak]] int mallctl(const char* name, void* old_value, std::size_t* old_size, void* value,
                                     std::size_t size);

namespace weir {

/// Returns freed memory to the system. jemalloc keeps it for seconds, so the phases of a packing would add up.
inline void release_freed_pages() {
  if (mallctl != nullptr)
    mallctl("arena.4096.purge", nullptr, nullptr, nullptr, 0); // 4096 is MALLCTL_ARENAS_ALL
}

} // namespace weir
