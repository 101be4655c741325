#pragma once
// Keeps the dead bytes of the store's own packs across a clean stop, so that the next compaction need not read every
// block (internal to storage/blocks). The numbers only decide when a pack is examined, so errors are ignored.
#include "storage/blocks/pack_set.hpp"

namespace weir {

void save_pack_counts(const pack_set& packs, const std::filesystem::path& store);
/// Removes the file, so that the packs are counted again after a crash.
void load_pack_counts(const pack_set& packs, const std::filesystem::path& store);

} // namespace weir
