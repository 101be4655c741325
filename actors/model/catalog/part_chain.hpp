#pragma once
// The parts of the catalog as the records of pieces show them. A chain is a base and the increments that follow it
// without a gap. Increments may overlap, because two pieces can be packed from the same state.
#include "actors/model/catalog/catalog_check.hpp"
#include "actors/model/catalog/catalog_state.hpp"
#include "actors/model/catalog/part_format.hpp"
#include "actors/model/catalog/vault_state.hpp"
#include "actors/model/encryption/archive_context.hpp"

namespace weir::recovery {

struct known_part : earlier_part {
  std::uint32_t copies = 0; ///< promised for its piece
  bool is_current = false;  ///< of this generation and seed, and written after the last erasure
  bool is_kept = false;     ///< its piece is renewed, and has deals or nothing that keeps it from them
  /// A deal that the seed's words can find is active, and has passed its last retrieval check. No read-back has failed.
  bool is_retrievable = false;
  bool has_final_copy = false; ///< the same, but the deal may still await its first proof and its first check
  problem read_problem{};      ///< of the last read-back
  epoch kept_until = no_epoch; ///< the last end of an active deal that the words can find; `open_end` for a warm copy
  epoch paid_until = no_epoch; ///< the same with the deals that are not active yet
  /// The time of its records. After a clock that was ahead, the journal and with it `part.time` stay in the future.
  unix_ms as_of{};

  bool is_of_base() const { return part.is_base() || part.segment > 0; }
};

using part_chain = std::vector<known_part>;

class seed_addresses;

struct catalog_survey {
  std::optional<records::stored<catalog_state>> state;
  std::string seed; ///< id; empty if the node has none
  address payer;    ///< the node's default address; may be empty
  bool is_payer_from_seed = false;
  bool has_pieces = false;
  /// The most that any piece of data is promised, but at most `default_copies`. 0 if no piece has a promise.
  std::uint32_t data_copies = 0;
  std::uint32_t own_copies = 0; ///< without `data_copies`, the same for the data that has terms of its own
  std::vector<known_part> parts;
  std::vector<catalog_check> foreign;
  std::optional<vaults::catalog_reach> in_vaults; ///< set instead of `parts` if the data needs a vault
  std::shared_ptr<seed_addresses> addresses;      ///< a cache, so a survey is for one thread at a time

  /// The copies that the piece of a part needs.
  std::uint32_t wanted_copies() const {
    return data_copies != 0 ? data_copies : own_copies != 0 ? own_copies : default_copies;
  }
};

result<bool> holds_only_a_marker(const records::reader& state, const piece& p);

/// Reads every piece record, so it blocks.
result<catalog_survey> survey_catalog(const records::reader& state, const archive_context& archive);

/// The chain that the next part extends. If it is empty, that part is a base.
part_chain current_chain(const catalog_survey& survey);
/// The newest chain that a recovery could read now. It may belong to an earlier generation.
part_chain retrievable_chain(const catalog_survey& survey);
/// The same, but the parts that the node's own recovery has read count while their copies await a proof or a check.
/// It says what the words bring back. Nothing is safe or may be given up because of it.
part_chain recoverable_chain(catalog_survey survey);
/// The segments so far of a base that is newer than that of the current chain. The next marker continues it.
part_chain unfinished_base(const catalog_survey& survey);

/// A piece of another history that a recovery might prefer to the chain, or null.
const cid* find_rival(const catalog_survey& survey, const part_chain& chain);
/// Whether the piece is encrypted for the seed, and has an active deal that the words can find and that has passed its
/// last retrieval check.
result<bool> is_found_by_words(const records::reader& state, const catalog_survey& survey, const piece& p);

} // namespace weir::recovery
