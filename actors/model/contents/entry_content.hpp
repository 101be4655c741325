#pragma once
// The content behind an entry of a collection, for a verdict.
#include "storage/records/reader.hpp"

namespace weir {

/// An entry outlives the content of a data set that it links. Its bytes are then lost, which is no reason for a
/// listing to fail.
inline result<content> content_of_entry(const records::reader& state, const content_id& id) {
  WEIR_TRY(auto record, state.find<content>(id));
  if (record && record->value.state != content_state::removed)
    return std::move(record->value);
  content gone{id};
  gone.state = content_state::failed;
  gone.local = false;
  return gone;
}

} // namespace weir
