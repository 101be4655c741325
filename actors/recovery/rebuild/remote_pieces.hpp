#pragma once
// The pieces that have live deals, and what can be read of them by range. Paying for a piece proves nothing about it:
// an encrypted piece counts only if it opens with a key of the seed and matches its deal's label, and a part of the
// catalog only if it opens with the catalog's own key.
#include "actors/model/catalog/part_format.hpp"
#include "actors/model/encryption/archive_keys.hpp"
#include "actors/model/vaults/vault_sources.hpp"
#include "actors/recovery/rebuild/deal_search.hpp"
#include "actors/recovery/rebuild/provider_pool.hpp"
#include "storage/encrypted/attachments.hpp"
#include "storage/encrypted/name_list.hpp"
#include "storage/frames/seek_table.hpp"

namespace weir::recovery {

enum class piece_kind : std::uint8_t {
  unreadable, ///< no provider has sent a valid front
  plain,
  encrypted,
  foreign, ///< encrypted for another key
};

/// The summary of an authentic name list.
struct piece_list : encrypted::name_list_header {
  epoch added_at = no_epoch;    ///< when a user added its newest content
  unix_ms added{};              ///< likewise
  bool has_current_key = false; ///< and not that of a replaced seed, which may be in other hands
};

struct remote_piece {
  cid id;
  std::uint64_t padded_size = 0;
  std::vector<chain_deal>
      deals{}; ///< live, in the order of their ids; then warm copies and vaults, which have the id 0
  piece_kind kind = piece_kind::unreadable;
  cid root{};            ///< the label; empty if that is no CID
  std::string problem{}; ///< the last failure to read the piece or its part

  // Of an encrypted piece.
  std::string seed{};
  encrypted::envelope envelope{};
  std::optional<encrypted::piece_reader> opened{};
  std::shared_ptr<const encrypted::seek_table> frames{}; ///< if it is compressed
  encrypted::attachment_directory directory{};
  catalog_part part{};              ///< does not exist if the piece has none, or if it cannot be read
  bool has_current_key = false;     ///< the part opens with the key of the words, and not only with a replaced seed's
  std::optional<piece_list> list{}; ///< set by `probe_list`
  std::string list_problem{};       ///< why the piece's name list counts as absent

  // Of a piece with only warm copies, whose root comes from its providers.
  std::size_t root_witnesses = 0; ///< the providers that sent this root
  bool needs_download = false;    ///< its root counts only from bytes that match the piece CID

  std::size_t tried_deals = 0, tried_keys = 0;

  bool is_damaged = false; ///< only vaults have it, and none intact
  // Of a part in a vault, which stands for a piece that has nothing else.
  const found_vault* vault = nullptr;
  const vaults::vault_part* vault_part = nullptr;

  bool is_only_in_vaults() const { return vaults::is_vault_address(deals.front().provider); }
  bool has_only_warm_copies() const { return deals.front().id == deal_id{}; }
  std::uint64_t plain_size() const { return frames ? frames->plain_size() : envelope.plain_size; }
  std::uint64_t unpadded_size() const { return padded_size / 128 * 127; }
};

class remote_pieces {
public:
  remote_pieces(const sources& from, seed_keys current) : from_{from}, providers_{from}, keys_{std::move(current)} {}

  /// `keys` begins with those of the words. Returns whether there are more than before.
  bool set_keys(std::vector<seed_keys> keys);
  const seed_keys& current_keys() const { return keys_.front(); }

  /// Reads the front and the part's header of each piece that is new, or that new deals or keys may open.
  status probe(const deal_search& search);
  /// Downloads each warm piece whose root the catalog does not confirm, if only one provider sent that root or it
  /// contradicts what else is known. Returns whether a root has changed.
  result<bool> verify_warm_roots(const records::reader& catalog);
  /// Streams the piece's part. errc::unreachable if no provider has it intact; the piece then counts as without one.
  status read(remote_piece& p, const part_visitor& visitor);
  result<part_header> read_header(remote_piece& p);
  /// Downloads and authenticates the piece's name list, once. `probe` does not, because all lists can be gigabytes.
  void probe_list(remote_piece& p);
  /// The same for several pieces at once.
  void probe_lists(const std::vector<remote_piece*>& pieces);
  /// Streams the list. After `probe_list` has accepted it, every item is authentic: the piece's root fixes the bytes.
  status read_list(const remote_piece& p, const encrypted::name_list_visitor& visitor);
  /// The verified plain CAR of an encrypted piece.
  result<encrypted::range_reader> open_plain(const remote_piece& p);
  /// Calls `work` for several pieces at once, each on a thread, and shows the progress. `work` may read through this
  /// object and change its own piece. It stops at the first error.
  status for_each(const std::string& action, const std::vector<remote_piece*>& pieces,
                  const std::function<status(remote_piece&)>& work, std::size_t max_threads = 32);

  std::map<cid, remote_piece>& all() { return pieces_; }
  /// Those with a part that a recovery may start from, including the parts of vaults.
  std::vector<remote_piece*> carriers();
  remote_piece& carrier(const cid& id) { return (vault_parts_.contains(id) ? vault_parts_ : pieces_).at(id); }
  provider_pool& providers() { return providers_; }

private:
  status add_vault(const found_vault& vault);
  status check_network(const part_header& header) const;
  status probe_piece(remote_piece& p);
  result<encrypted::attachment_directory> find_directory(remote_piece& p);
  std::vector<retrieved_range> read_all_fronts(remote_piece& p);
  cid find_warm_root(remote_piece& p, std::span<const retrieved_range> fronts);
  status open_front(remote_piece& p, const cid& label, bytes_view front) const;
  void read_front(remote_piece& p, const cid& label, std::vector<retrieved_range> fronts = {});
  status read_with(const remote_piece& p, std::span<const seed_keys> keys, const part_visitor& visitor);

  const sources& from_;
  provider_pool providers_;
  std::vector<seed_keys> keys_;
  std::map<cid, remote_piece> pieces_, vault_parts_;
};

} // namespace weir::recovery
