#pragma once
// The requests of the wallet. No type here has a text form, so that seed words and keys reach no log.
#include "actors/support/service/service_id.hpp"
#include "messages/actors/deals.hpp"

#include <chrono>
#include <optional>

namespace weir {

namespace service_ids {
inline constexpr service_id wallet{"wallet", actor_placement::leader_only};
}

// Addresses and keys

/// Creates the default address if the node has none.
struct get_default_address {
  static constexpr auto service = service_ids::wallet;
  static constexpr std::chrono::minutes timeout{2};
  using response = address;
};

/// Errors: not_found (no key), precondition (it belongs to an instance).
struct set_default_address {
  static constexpr auto service = service_ids::wallet;
  static constexpr std::chrono::minutes timeout{1};
  using response = wallet_address;
  address addr;
};

struct create_node_address {
  static constexpr auto service = service_ids::wallet;
  static constexpr std::chrono::minutes timeout{1};
  using response = wallet_address;
  std::string name;
};

/// Creates an address of an FFS instance. errc::already_exists if the name is taken.
struct create_address {
  static constexpr auto service = service_ids::wallet;
  static constexpr std::chrono::minutes timeout{1};
  using response = wallet_address;
  instance_id instance;
  std::string name; ///< unique in the instance
};

struct import_key {
  static constexpr auto service = service_ids::wallet;
  static constexpr std::chrono::minutes timeout{1};
  using response = wallet_address;
  std::string name;
  std::string secret; ///< hex of the private key, or Lotus's exported form; never logged
};

struct exported_key {
  std::string secret;
};

/// Returns the key as `lotus wallet export` prints it.
struct export_key {
  static constexpr auto service = service_ids::wallet;
  static constexpr std::chrono::minutes timeout{1};
  using response = exported_key;
  address addr;
};

/// Returns the type byte and the data of the signature.
struct signature_request {
  static constexpr auto service = service_ids::wallet;
  static constexpr std::chrono::minutes timeout{1};
  using response = bytes;
  address signer;
  bytes message;
};

/// Addresses without a record are left out. An amount that the chain did not report is `untold`.
struct list_balances {
  static constexpr auto service = service_ids::wallet;
  using response = std::vector<wallet_balance>;
  std::optional<std::vector<address>> addresses{}; ///< by default those of the node itself
  std::chrono::milliseconds timeout = std::chrono::minutes{1};
};

// The seed

struct seed_answer {
  std::string id; ///< says nothing about the words
  std::uint32_t next = 0;
  std::string words;            ///< empty unless asked for
  std::vector<address> strange; ///< keys that its words do not bring back
};

/// errc::not_found if there is no seed yet.
struct show_seed {
  static constexpr auto service = service_ids::wallet;
  static constexpr std::chrono::minutes timeout{1};
  using response = seed_answer;
  bool words = false; ///< also the secret
};

struct restored_seed {
  std::string id;
  std::uint32_t next = 0;
  std::vector<address> addresses; ///< by index
};

/// Derives new keys from this seed, and restores its earlier ones. Errors: malformed (the words), already_exists
/// (another seed), no_network (the number of addresses is unknown), too_large.
struct restore_seed {
  static constexpr auto service = service_ids::wallet;
  static constexpr std::chrono::minutes timeout{10};
  using response = restored_seed;
  std::string words;
  std::optional<std::uint32_t> addresses; ///< how many come back; without: as many as the chain knows
  std::uint32_t gap = 20;                 ///< the chain is asked until so many in a row were never used
  bool replace = false;                   ///< another seed was in use
};

// Funds for deals

/// Answers when this much more is available in escrow, after a deposit if necessary. errc::insufficient_funds says
/// how much is missing.
struct escrow_need {
  static constexpr auto service = service_ids::wallet;
  static constexpr std::chrono::minutes timeout{60};
  using response = nothing;
  address wallet;
  token_amount amount;
  /// What it is for. Committed after the answer and before the next need, or never:
  /// the next one sees them as reserved, whether or not their events were heard.
  std::vector<deal_uuid> deals = {};
};

/// The same for DataCap. errc::no_providers: the piece is too small. errc::overloaded: other deals reserve it.
struct datacap_need {
  static constexpr auto service = service_ids::wallet;
  static constexpr std::chrono::minutes timeout{2};
  using response = nothing;
  address wallet;
  std::uint64_t padded_size = 0; ///< of the piece
  std::vector<deal_uuid> deals;  ///< one for each provider
};

// Payments. Each returns the CID of its message once that is in the pool. Nothing was sent after errc::no_network or
// errc::insufficient_funds.

/// The wallet reports within this time that nothing was sent, or the outcome. Giving up sooner could pay twice.
inline constexpr std::chrono::minutes payment_timeout{10};

struct send_fil {
  std::string purpose; ///< "send", "fund"
  address from;        ///< empty: the node's default address
  address to;
  token_amount amount; ///< attoFIL, more than nothing
};

/// Pays once, however often it is requested with the same `id`, and gives the same answer.
struct send_once {
  static constexpr auto service = service_ids::wallet;
  static constexpr auto timeout = payment_timeout;
  using response = cid;
  std::string id; ///< of this order; empty: it is not asked for again
  send_fil what;
};

struct escrow_request {
  address wallet;
  token_amount amount; ///< to add
};

/// The same for FIL that goes into the market's escrow.
struct escrow_once {
  static constexpr auto service = service_ids::wallet;
  static constexpr auto timeout = payment_timeout;
  using response = cid;
  std::string id;
  escrow_request what;
};

/// Moves FIL that no deal needs from the market's escrow back to the address.
struct withdraw_escrow {
  static constexpr auto service = service_ids::wallet;
  static constexpr auto timeout = payment_timeout;
  using response = cid;
  address wallet;
  std::optional<token_amount> amount; ///< attoFIL, more than nothing; without: all that is free
  std::string id = {};                ///< as of `send_once`
};

/// Calls a contract from the Ethereum account of the node's seed.
struct call_contract {
  static constexpr auto service = service_ids::wallet;
  static constexpr auto timeout = payment_timeout;
  using response = cid;
  std::string id; ///< as of `send_once`
  std::string purpose;
  address from, to;
  bytes data;
};

} // namespace weir
