#pragma once
// What small objects ask of the disk account.
#include "actors/store/holdings/disk_account.hpp"
#include "messages/actors/collections.hpp"

namespace weir::collections {

inline std::uint64_t room_to_store(const std::vector<put_small_object>& objects) {
  std::uint64_t size = 0;
  for (const auto& each : objects)
    size += each.data->size() + disk_account::file_overhead;
  return size;
}

} // namespace weir::collections
