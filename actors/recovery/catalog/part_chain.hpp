#pragma once
// The parts of the catalog as the records of pieces show them. A chain is a base and the increments that follow it
// without a gap. Increments may overlap, because two pieces can be packed from the same state.
#include "actors/encryption/archive_context.hpp"
#include "actors/recovery/format/catalog_state.hpp"
#include "actors/recovery/format/part_format.hpp"

namespace weir::recovery {

struct known_part : earlier_part {
  std::uint32_t copies = 0; ///< promised for its piece
  bool is_current = false;  ///< of this generation and seed, and written after the last erasure
  bool is_kept = false;     ///< its piece is renewed, and has deals or nothing that keeps it from them
  /// A deal that the seed's words can find is active, and has passed its last retrieval check.
  bool is_retrievable = false;
};

using part_chain = std::vector<known_part>;

struct catalog_survey {
  std::optional<records::stored<catalog_state>> state;
  std::string seed; ///< id; empty if the node has none
  address payer;    ///< the node's default address; may be empty
  bool is_payer_from_seed = false;
  bool has_pieces = false;
  /// The most that any piece of data is promised, but at most `default_copies`. 0 if no piece has a promise.
  std::uint32_t data_copies = 0;
  std::vector<known_part> parts;

  /// The copies that the piece of a part needs.
  std::uint32_t wanted_copies() const { return data_copies == 0 ? default_copies : data_copies; }
};

/// Reads every piece record, so it blocks.
result<catalog_survey> survey_catalog(const records::reader& state, const archive_context& archive);

/// The chain that the next part extends. If it is empty, that part is a base.
part_chain current_chain(const catalog_survey& survey);
/// The newest chain that a recovery could read now. It may belong to an earlier generation.
part_chain retrievable_chain(const catalog_survey& survey);

} // namespace weir::recovery
