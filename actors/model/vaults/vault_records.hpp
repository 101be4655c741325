#pragma once
// The records of vaults (docs/internals/vaults.md). piece_copies.hpp says when a vault's file counts as a copy.
#include "messages/types/collections.hpp"
#include "messages/types/records.hpp"
#include "storage/records/reader.hpp"
#include "storage/vault/bucket_access.hpp"

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace weir::vaults {

inline constexpr std::uint64_t default_expect_every_s = std::uint64_t{30} * 24 * 3600;

/// The newest run of a collection that the vault and the seed words bring back whole.
struct vault_run {
  collection_id collection;
  std::uint64_t number = 0;
  unix_ms ended{};

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("collection", s.collection);
    v("number", s.number);
    v("ended", s.ended);
  }
};

/// Counts the requests of one kind. Those up to `served` have ended.
struct request_count {
  std::uint64_t requested = 0, served = 0;

  bool is_open() const { return served < requested; }

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("requested", s.requested);
    v("served", s.served);
  }
};

struct vault_totals {
  std::uint64_t pieces = 0, bytes = 0; ///< intact, including the retired ones
  std::uint64_t missing = 0;           ///< needed pieces that it lacks
  std::uint64_t left_out = 0;          ///< plain pieces, and the CARs of data sets

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("pieces", s.pieces);
    v("bytes", s.bytes);
    v("missing", s.missing);
    v("leftOut", s.left_out);
  }
};

/// Key: name.
struct vault {
  static constexpr std::uint32_t version = 3;
  std::string name;
  std::string place{}; ///< an absolute path, or s3://BUCKET/PREFIX
  std::string id{};    ///< that of its mark; two disks can take turns at one place
  bool allows_plain = false, keeps_all = false;
  std::uint64_t expect_every_s = default_expect_every_s;
  unix_ms added{};

  bool is_attached = true, is_read_only = false;
  std::string foreign_part{}; ///< the path of its newest part, if that is not of this node's history
  weir::problem problem{};
  unix_ms seen{};
  unix_ms checked{}; ///< the end of the last scrub or check
  unix_ms written{}; ///< the time of its newest part
  std::vector<vault_run> runs{};
  vault_totals totals{};
  std::uint64_t damaged = 0; ///< files that were found damaged or gone since the last check began
  request_count syncs{}, checks{};
  epoch sync_at = no_epoch; ///< a sync waits for the buckets that were closed until then

  revision through{};                    ///< of its newest part; 0 if that is damaged or of an earlier generation
  std::string shares_disk{};             ///< the node's folder or a backup's source that is on its file system
  std::uint64_t device = 0, inode = 0;   ///< of its folder, when it was last attached
  unix_ms failed{};                      ///< when it was last absent, or a file was found damaged
  std::vector<cid> carried{};            ///< pieces that the node keeps for it, because only other vaults have them
  std::vector<std::string> lost_files{}; ///< some of those in damaged pieces that could not be written again
  std::string accepted_part{};           ///< a foreign part after which the operator lets the node write
  request_count prunes{};

  bucket_endpoint endpoint{};
  bool reads_versions = false; ///< the node was recovered from files that were deleted or overwritten

  bool is_folder() const { return place.starts_with('/'); }

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("name", s.name);
    v("place", s.place);
    v("id", s.id);
    v("allowsPlain", s.allows_plain);
    v("keepsAll", s.keeps_all);
    v("expectEvery", s.expect_every_s);
    v("added", s.added);
    v("isAttached", s.is_attached);
    v("isReadOnly", s.is_read_only);
    v("foreignPart", s.foreign_part);
    v("problem", s.problem);
    v("seen", s.seen);
    v("checked", s.checked);
    v("written", s.written);
    v("runs", s.runs);
    v("totals", s.totals);
    v("damaged", s.damaged);
    v("syncs", s.syncs);
    v("checks", s.checks);
    v("syncAt", s.sync_at);
    v("through", s.through, 2);
    v("sharesDisk", s.shares_disk, 2);
    v("device", s.device, 2);
    v("inode", s.inode, 2);
    v("failed", s.failed, 2);
    v("carried", s.carried, 2);
    v("lostFiles", s.lost_files, 2);
    v("acceptedPart", s.accepted_part, 2);
    v("prunes", s.prunes, 2);
    v("endpoint", s.endpoint, 3);
    v("readsVersions", s.reads_versions, 3);
  }
};

/// A vault had a file of the piece when it was last seen. Key: piece, vault.
struct stored_piece {
  static constexpr std::uint32_t version = 2;
  cid piece;
  std::string vault;
  std::uint64_t size = 0;
  std::uint64_t checksum = 0;     ///< see `piece_digest`; 0 for a file that this node has neither written nor read
  unix_ms checked{};              ///< when it was last read back
  std::uint64_t check_number = 0; ///< of the last requested check that covers it
  bool is_damaged = false;        ///< it is still a source of its intact ranges
  unix_ms retired{};              ///< since when the vault's own catalog calls the piece retired
  bool is_named = false;          ///< that catalog has the piece

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("piece", s.piece);
    v("vault", s.vault);
    v("size", s.size);
    v("checksum", s.checksum);
    v("checked", s.checked);
    v("checkNumber", s.check_number);
    v("isDamaged", s.is_damaged);
    v("retired", s.retired);
    v("isNamed", s.is_named, 2);
  }
};

} // namespace weir::vaults

namespace weir::records {

template <>
struct table_of<vaults::vault> {
  static constexpr table_id id = table_id::vaults;
  using key_type = std::string;
  static key_type key(const vaults::vault& r) { return r.name; }
  static std::string encoded_key(const vaults::vault& r) { return encode_key(key(r)); }
};

template <>
struct table_of<vaults::stored_piece> {
  static constexpr table_id id = table_id::vault_pieces;
  using key_type = std::tuple<cid, std::string>;
  static key_type key(const vaults::stored_piece& r) { return {r.piece, r.vault}; }
  static std::string encoded_key(const vaults::stored_piece& r) { return encode_key(key(r)); }
};

} // namespace weir::records

namespace weir::vaults {

result<bool> has_vaults(const records::reader& state);
result<bool> has_attached_vault(const records::reader& state);
/// One for each vault that has the piece.
result<std::vector<stored_piece>> files_of_piece(const records::reader& state, const cid& piece);
result<bool> is_in_vault(const records::reader& state, const cid& piece);
result<bool> is_intact_in_vault(const records::reader& state, const cid& piece);
/// The name of a vault for which the node keeps the piece's file; empty if there is none.
result<std::string> find_carrier_target(const records::reader& state, const cid& piece);

} // namespace weir::vaults
