#include "actors/store/holdings/pieces/copy_reader.hpp"

#include "actors/store/holdings/holdings.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/holdings/stored_copies.hpp"

namespace weir {

status copy_reader::read(const cid& id, bytes& out) {
  auto outcome = store_.get(id, out); // it reports its own copies
  if (outcome || !is_unusable(outcome.error()))
    return outcome;
  WEIR_TRY(const auto places, block_index{records_}.find(id));
  for (const auto& place : places) {
    auto read = read_piece_copy(local_piece_path(pieces_, place.piece), place.offset, place.length, id, out);
    if (read || !is_unusable(read.error()))
      return read;
    if (is_damage(read.error())) {
      report_(id);
      outcome = std::move(read);
    }
  }
  if (!is_damage(outcome.error()) && is_block_held(*records_, id.multihash()).value_or(false))
    report_(id);
  return outcome;
}

} // namespace weir
