#pragma once
// What the Warm Storage contracts and providers report. Amounts are in the token's smallest unit (18 decimals).
// See docs/internals/warm-storage.md.
#include "messages/types/cid.hpp"
#include "messages/types/ethereum.hpp"
#include "messages/types/ids.hpp"

#include <vector>

namespace weir::warm {

inline constexpr std::uint64_t epochs_per_month = 86'400;
/// Curio's limits for the bytes of one piece, and for the pieces of one request.
inline constexpr std::uint64_t min_piece_bytes = 127, max_piece_bytes = 1'065'353'216;
inline constexpr std::size_t max_pieces_per_addition = 40, max_pieces_per_removal = 35;
/// Newer releases of Curio do not limit removals. A request of this size takes a fifth of a block's gas, and the
/// verifier queues this many for each set.
inline constexpr std::size_t max_pieces_per_large_removal = 500, max_verifier_removals = 2000;
/// Stands for every epoch that has more than 62 bits.
inline const epoch never{std::int64_t{1} << 62};

struct metadata_entry {
  std::string key, value;

  friend bool operator==(const metadata_entry&, const metadata_entry&) = default;
};
using metadata = std::vector<metadata_entry>;

struct contracts {
  std::uint64_t chain_id = 0;
  eth_address service, view, verifier, payments, registry, token, endorsements;
  std::string version;                                   ///< `VERSION()` of the service
  bool is_known_version = false;                         ///< Weir was checked against this major and minor version
  std::int64_t proving_period = 0, challenge_window = 0; ///< epochs; the period is positive
};

struct price_list {
  token_amount per_tib_month, per_set_month;
  token_amount create_fee, add_fee, add_fee_per_piece, removal_fee, termination_fee;
  token_amount reserve, reserve_threshold; ///< locked for each set; the fees are paid from it
  std::int64_t lockup_epochs = 0;          ///< the rent of this many epochs is locked
};

/// An entry of the provider registry. Every text is the provider's own, reduced to printable characters.
struct provider_info {
  std::uint64_t id = 0; ///< of the registry; not a miner id
  eth_address account, payee;
  std::string name, location;
  std::string url;     ///< without a trailing slash; empty if the registry has no valid http or https URL
  bool active = false; ///< both the provider and its PDP product
  bool approved = false, endorsed = false;
  bool indexes_ipfs = false;
  std::uint64_t min_piece_size = min_piece_bytes, max_piece_size = max_piece_bytes; ///< within Curio's limits
};

/// What a payer allows the service to charge.
struct allowance {
  bool approved = false;
  token_amount rate, lockup; ///< `rate` is rent per epoch
  token_amount rate_used, lockup_used;
  std::int64_t max_lockup_epochs = 0; ///< at most `never`
};

struct account {
  token_amount fil, tokens;    ///< in the wallet
  token_amount funds;          ///< in Filecoin Pay, including locked funds and rent that is due but not settled
  token_amount available;      ///< the part of `funds` that can be withdrawn
  token_amount rent_per_epoch; ///< of all sets
  epoch funded_until = never;  ///< the lock-up period starts here
  warm::allowance allowed;
};

/// What the token needs to verify a permit.
struct permit_terms {
  std::string token_name, token_version;
  uint256 nonce;
};

struct data_set {
  std::uint64_t id = 0;
  uint256 client_id; ///< the nonce that created the set
  uint256 rail;      ///< a counter in Filecoin Pay V1, and a hash in V2
  std::uint64_t provider_id = 0;
  eth_address payer, payee, provider_account;
  epoch end = no_epoch; ///< set once the set is terminated
};

struct data_set_state {
  data_set set;
  bool live = false;           ///< the verifier has not deleted it; says nothing about proofs or termination
  epoch activation = no_epoch; ///< proving period 0 starts after this epoch; none before proving begins
};

/// What a set is charged.
struct set_balance {
  token_amount reserve, pending_fees; ///< the fees are taken from the reserve with the next change of the rent
  token_amount rent_per_epoch;        ///< at the prices of its last change
  std::uint64_t size = 0;             ///< bytes
};

/// The number of proving periods that have closed at `head`. Period n ends with the epoch activation + (n + 1) *
/// period.
std::uint64_t closed_periods(epoch activation, std::int64_t period, epoch head);

/// The rent per epoch of one set with these bytes, including the set's fee. An empty set costs nothing. The contract
/// rounds each piece up to its 32-byte leaves.
token_amount set_rent_per_epoch(const price_list& prices, std::uint64_t size);

/// What `clientNonces` says.
struct nonce_use {
  std::uint64_t set = 0;           ///< 0: the nonce is unused
  std::uint64_t next_piece_id = 0; ///< of an addition, whose pieces end just below this id; 0 for a creation
};

struct piece_state {
  bool live = false;
  bool challenged = false; ///< proofs of the current period cover it
  bool removal_scheduled = false;
  cid piece; ///< version 2; empty unless `live`
};

struct stored_piece {
  std::uint64_t id = 0;
  cid piece; ///< version 2
};

struct piece_page {
  std::vector<stored_piece> pieces;
  std::optional<std::uint64_t> next; ///< the `first_id` of the next page
};

/// A live set with all that is needed to read it.
struct stored_set {
  data_set set;
  warm::metadata metadata;
  provider_info provider;
  std::vector<stored_piece> pieces; ///< without those whose removal is scheduled
};

/// A payment rail of Filecoin Pay.
struct rail_state {
  bool open = false; ///< false once the rail has ended and is fully settled; its locked funds are then free
  epoch settled_until = no_epoch, end = no_epoch;
};

} // namespace weir::warm
