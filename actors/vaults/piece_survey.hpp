#pragma once
// Compares the pieces in a vault with the node's records.
#include "actors/vaults/vault_runs.hpp"
#include "storage/vault/vault_layout.hpp"

#include <map>
#include <vector>

namespace weir::vaults {

/// Changes of the records of one vault's pieces.
struct piece_changes {
  std::vector<stored_piece> put{}, erased{};
  std::uint64_t damaged = 0; ///< how many of them say that a file is damaged or gone

  bool empty() const { return put.empty() && erased.empty(); }
};

struct surveyed_file {
  stored_piece record;
  piece_file file;
  bool is_retired = false;

  /// Whether the vault's own catalog does not know that yet.
  bool is_newly_retired() const { return is_retired && record.retired.value == 0; }
};

struct piece_survey {
  piece_changes corrections{}; ///< where the records differ from the listing; the rest is as it will be after them
  std::vector<surveyed_file> files{};
  std::vector<piece> missing{}; ///< needed, and not intact in the vault; those with a local file first
  held_pieces held{};
  vault_totals totals{};
  bool has_lost_files = false;           ///< a needed file is damaged, or has just been found gone
  std::vector<std::string> lost_files{}; ///< up to 20 of the files in those pieces, and in pieces without a source
  std::vector<piece> elsewhere{};        ///< missing, and only vaults that are not attached can give them
  std::vector<cid> to_carry{};           ///< intact here, and to be kept on the node for another vault
};

/// The file that a vault has of this piece.
piece_file file_for(const piece& p);

/// Blocks, and reads every piece's record. A file of a piece that the records lack is left alone.
result<piece_survey> survey_pieces(const records::reader& state, const vault& in,
                                   const std::map<cid, listed_piece>& listed);

} // namespace weir::vaults
