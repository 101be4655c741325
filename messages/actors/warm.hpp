#pragma once
// Requests to the Warm Storage contracts and to the providers' PDP API, implemented by adapters/warm. The chain actor
// takes them, so that they share its call budget. Services use actors/support/service/ask_warm.hpp.
//
// The client holds no key. Permissions and transactions are made with storage/ethereum.
#include "messages/actors/chain.hpp"
#include "messages/types/warm.hpp"

#include <any>
#include <functional>
#include <variant>

namespace weir::warm {

// --- The contracts. Besides the chain's errors:
//   errc::unsupported   the endpoint has no `eth_call`, or the chain has no Warm Storage
//   errc::precondition  the call reverted; `value` has the selector of the contract's error
// `at` selects the state after that epoch, which must be below the head, such as the finalized one. `no_epoch` is the
// newest that the node knows.

/// The newest state is at most this far behind the head. If the endpoint has none so new, that is errc::out_of_sync.
inline constexpr epoch_delta max_read_lag = 5;

/// The members of `contracts` that have a getter of their own, which an upgrade can break. They are bits.
struct contract_parts {
  static constexpr unsigned none = 0, version = 1, view = 2, verifier = 4, payments = 8, registry = 16, token = 32,
                            proving = 64, all = 127;
};
/// Cached for an hour, and until a call to the view contract fails.
struct get_contracts {
  using response = contracts;
  bool refresh = false;
  unsigned needs = contract_parts::all; ///< any other part that cannot be read is left empty
};
struct get_prices {
  using response = price_list;
};
/// The approved providers, at most 1,000. It takes one call for each.
struct list_providers {
  using response = std::vector<provider_info>;
};
/// Also one that is not approved. errc::not_found.
struct get_provider {
  using response = provider_info;
  std::uint64_t id = 0;
  eth_address registered_as{}; ///< selects the provider by its account if `id` is 0
  epoch at = no_epoch;         ///< for its entry in the registry
};
struct get_account {
  using response = account;
  eth_address payer;
  bool with_deposit = true, with_allowance = true, with_tokens = true; ///< each takes one call
};
struct get_permit_terms {
  using response = permit_terms;
  eth_address payer;
};
/// All sets of the payer, including those of other programs, in pages of 100. At most 100,000.
struct list_data_sets {
  using response = std::vector<data_set>; ///< without those whose entry cannot be read
  eth_address payer;
};
/// errc::not_found for a set that never existed or was deleted.
struct get_data_set {
  using response = data_set_state;
  std::uint64_t set = 0;
  epoch at = no_epoch;
};
/// errc::not_found for a set that never existed or was deleted.
struct get_set_balance {
  using response = set_balance;
  std::uint64_t set = 0;
};
struct get_metadata {
  using response = metadata;
  std::uint64_t set = 0;
};
struct get_nonce_use {
  using response = nonce_use;
  eth_address payer;
  uint256 nonce;
  epoch at = no_epoch;
};
/// One call for each period, at most 64. Ask only for periods that have closed: see `closed_periods`.
struct get_proven_periods {
  using response = std::vector<bool>;
  std::uint64_t set = 0, first = 0, count = 1;
  epoch at = no_epoch;
};
/// A piece of a deleted set is not live.
struct get_piece {
  using response = piece_state;
  std::uint64_t set = 0, id = 0;
  epoch at = no_epoch;
};
/// Up to 100 live pieces, including those whose removal is scheduled. None for a deleted set. It works
/// however many pieces were removed, and is cheapest when `first_id` is 0 or that of a live piece.
struct list_pieces {
  using response = piece_page;
  std::uint64_t set = 0, first_id = 0;
  epoch at = no_epoch;
};
struct get_scheduled_removals {
  using response = std::vector<std::uint64_t>;
  std::uint64_t set = 0;
};
struct get_rail {
  using response = rail_state;
  uint256 rail;
};
/// For recovery: the payer's live sets whose metadata has `source`, with their pieces. At most a million pieces.
/// It does not read whether their providers are approved or endorsed.
struct list_stored_sets {
  using response = std::vector<stored_set>;
  eth_address payer;
  std::string source = "weir";
};

// --- A provider, at its `provider_info::url`. Each request is sent once, and is safe to repeat with the same
// permission.
//   errc::unreachable, errc::timeout, errc::protocol   no valid answer; the request may have taken effect
//   errc::overloaded     429, or too many requests are waiting here. After a `Retry-After` nothing is sent to that
//                        provider until it has passed, and `limit` has the remaining seconds.
//   errc::not_found      the provider does not know the set or the piece
//   errc::precondition   409: the set has ended. Five of these or of not_found in a minute block this IP address.
//   errc::deal_rejected  any other refusal, in the provider's words. A permission that the contract refuses ends so,
//                        also when its nonce is already used.

struct ping {
  using response = nothing;
  std::string url;
};
/// Sends the piece, unless the provider has it. The size is that in the CID. An upload times out only if it makes no
/// progress, but Curio ends it after 30 minutes. An error of the source is returned unchanged.
struct upload_piece {
  using response = nothing;
  std::string url;
  cid piece;        ///< version 2
  std::string path; ///< the file to send the first bytes of; zeros follow if it is shorter than the piece
  /// Used instead of `path` if set, like `hosted_piece::generate`. It is called in order on one thread, and may block.
  std::function<result<bytes>(std::uint64_t offset, std::size_t length)> generate = {};
  /// Gets the size of each part before it is sent, and returns how long that must wait. May be null.
  std::function<std::chrono::milliseconds(std::size_t)> pace = {};
};
enum class pull_state : std::uint8_t { pending, running, complete, failed };
/// Has the provider download the piece from another provider. A repetition with the same permission starts nothing, and
/// returns the state of the first request. errc::unsupported if the provider has no such route.
struct pull_piece {
  using response = pull_state;
  std::string url;
  std::uint64_t set = 0; ///< 0 for one that is not created yet
  cid piece;             ///< version 2
  std::string source;    ///< the `provider_info::url` of the other provider
  bytes permission;      ///< as for `add_pieces` with this piece alone. The provider checks it and does not send it.
};
/// Whether the provider has finished storing an upload, so that it can be added.
struct find_piece {
  using response = bool;
  std::string url;
  cid piece;
};
/// Whether the provider knows the set. It learns of a new one up to an epoch after the chain shows it.
struct find_data_set {
  using response = bool;
  std::string url;
  std::uint64_t set = 0;
};
/// Adds pieces to a set. With `set` 0 it also creates the set. The response is the provider's transaction hash.
struct add_pieces {
  using response = std::string;
  std::string url;
  std::uint64_t set = 0;
  std::vector<cid> pieces;
  bytes permission; ///< `permit_addition`, or `permit_creation_and_addition`
};
/// The removal takes effect in the next proving period.
struct remove_pieces {
  using response = nothing;
  std::string url;
  std::uint64_t set = 0;
  std::vector<std::uint64_t> ids;
  bytes permission; ///< `permit_removal` of the same ids in the same order
};
/// Also succeeds if the termination is already queued or done.
struct terminate_set {
  using response = nothing;
  std::string url;
  std::uint64_t set = 0;
  bytes permission; ///< `permit_termination`
};

/// All requests travel in one kind of CAF message, which is compiled once.
struct request_message {
  std::variant<get_contracts, get_prices, list_providers, get_provider, get_account, get_permit_terms, list_data_sets,
               get_data_set, get_metadata, get_nonce_use, get_proven_periods, get_piece, list_pieces,
               get_scheduled_removals, get_rail, list_stored_sets, ping, upload_piece, find_piece, add_pieces,
               remove_pieces, terminate_set, find_data_set, get_set_balance, pull_piece>
      body;
};
struct response_message {
  std::any body; ///< the request's `response`
};

template <class Request>
typename Request::response unpack(response_message message) {
  return std::any_cast<typename Request::response>(std::move(message.body));
}

} // namespace weir::warm

CAF_BEGIN_TYPE_ID_BLOCK(weir_warm, WEIR_TYPE_IDS(34))
WEIR_OWN_MESSAGE(weir_warm, (weir::warm::request_message))
WEIR_OWN_MESSAGE(weir_warm, (weir::warm::response_message))
CAF_END_TYPE_ID_BLOCK(weir_warm)
