#pragma once
// The pieces that one warm provider holds: one file each, named by the version 1 CID, as Curio keys them. A lease keeps
// an upload for two hours. After that, only a data set on chain does.
#include "messages/types/ids.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/support/file.hpp"

#include <functional>
#include <map>
#include <set>

namespace weir::devnet {

inline constexpr epoch_delta upload_lease_epochs = 240;

/// A piece that is being received. Its file is removed unless the shelf has taken it.
class incoming_piece {
public:
  explicit incoming_piece(std::filesystem::path path);
  incoming_piece(const incoming_piece&) = delete;
  incoming_piece& operator=(const incoming_piece&) = delete;
  ~incoming_piece();

  void append(bytes_view data);
  /// The commitment to the received bytes, whose count decides the height of the tree; or the first write error.
  result<commitment> finish();
  const std::filesystem::path& path() const { return path_; }

private:
  std::filesystem::path path_;
  file_descriptor file_;
  commp_stream hash_;
  status written_;
};

/// All CIDs are of version 1.
class piece_shelf {
public:
  explicit piece_shelf(std::filesystem::path folder) : folder_{std::move(folder)} {}
  /// Reads the folder, and removes unfinished uploads.
  status open();

  std::filesystem::path incoming_path(const std::string& upload) const { return folder_ / "incoming" / upload; }
  std::filesystem::path path_of(const cid& piece) const { return folder_ / "pieces" / piece.text(); }
  /// The bytes that were uploaded; nothing if the piece is not here.
  std::optional<std::uint64_t> size_of(const cid& piece) const;
  std::size_t count() const { return sizes_.size(); }

  status take(const incoming_piece& received, const commitment& of, epoch now);
  status renew_lease(const cid& piece, epoch now);
  void end_lease(const cid& piece);
  /// Ends the leases that have run out, and tells whether there were any.
  bool expire_leases(epoch now, const std::function<bool(const cid&)>& spared);
  /// Deletes the pieces that have no lease and are not among these.
  void keep_only(const std::set<cid>& on_chain);

private:
  std::filesystem::path lease_path(const cid& piece) const { return folder_ / "leases" / piece.text(); }

  std::filesystem::path folder_;
  std::map<cid, std::uint64_t> sizes_;
  std::map<cid, epoch> leases_; ///< when each ends
};

} // namespace weir::devnet
