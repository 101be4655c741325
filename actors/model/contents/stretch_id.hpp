#pragma once
// The id of a stretch (actors/store/content/stretches.hpp) is a UUID of version 8, which no other content has.
#include "messages/types/ids.hpp"

#include <string_view>

namespace weir::stretches {

inline constexpr std::string_view id_prefix = "00000000-0000-8";

inline bool is_stretch_id(const content_id& id) {
  return id.value.starts_with(id_prefix);
}

} // namespace weir::stretches
