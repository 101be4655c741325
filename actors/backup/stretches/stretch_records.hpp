#pragma once
// The rules and transactions of a file that is stored in stretches. Pure functions of a reader.
#include "actors/model/queue/job_records.hpp"
#include "actors/store/content/stretches.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/collections.hpp"

namespace weir::queue {

/// What the stretches of a file and the file itself have in common.
struct file_settings {
  collection into;
  std::string path;
  std::string label{}; ///< see `stretches::file_label`
  content model{};     ///< has the owner, the copies, the providers and the encryption
  std::string seed{};  ///< the present one

  bool is_own(const stretches::stretch& s) const {
    return s.record.owner == model.owner && s.name.file == label && !s.name.is_kept;
  }
};

/// errc::precondition unless the file would be in encrypted warm pieces, and the catalog is on.
result<file_settings> read_file_settings(const domain& d, const records::reader& state, const collection& into,
                                         const std::string& path);

/// The placements of the owner's stretches, and of the path's newest version, in the pieces that the file may build on.
/// For that version, no other owner has a content in the piece.
result<std::vector<placement>> find_usable_parts(const records::reader& state, const piece_shelf& shelf,
                                                 const file_settings& file);

/// A placement in the newest of those pieces that the file may build on, that has contents of no other owner, and that
/// no content is leaving.
result<std::optional<placement>> find_other_part(const records::reader& state, const piece_shelf& shelf,
                                                 const file_settings& file, const std::vector<cid>& pieces);

/// Creates the stretch in a closed bucket of its own, so that it is packed at once and shares no piece.
/// errc::not_found if the job was removed: that has dropped the other stretches, and this one would be paid in vain.
result<transaction_builder> record_stretch(const domain& d, const records::reader& state, const job_key& job,
                                           const file_settings& file, content made, const bucket_id& id);

/// The file has to be read again.
error lost_piece_error();

/// A file whose blocks are all in pieces.
struct finished_file {
  content made;
  collection_entry entry;
  std::vector<placement> parts; ///< of other contents, one for each piece

  std::set<cid> pieces() const;
};

/// Creates the content as an offloaded one with its entry, places it in the pieces, and removes the stretches.
/// errc::changed if it may no longer build on a piece.
result<transaction_builder> record_file(const domain& d, const records::reader& state, const file_settings& file,
                                        const finished_file& finished);

} // namespace weir::queue
