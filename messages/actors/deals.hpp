#pragma once
// Making and following storage deals. The carrier is implemented by
// adapters/deals (mk12 over HTTP first); the rest by actors/filecoin/deals.
#include "messages/actors/chain.hpp"
#include "messages/actors/clock.hpp"
#include "messages/types/records.hpp"

#include <optional>
#include <vector>

namespace weir {

/// What a provider charges and takes (signed storage ask).
struct storage_ask {
  token_amount price; ///< attoFIL per GiB and epoch
  token_amount verified_price;
  std::uint64_t min_piece = 0; ///< padded bytes
  std::uint64_t max_piece = 0;
  epoch expiry = no_epoch;
  std::optional<bool> has_http_retrieval = true; ///< empty: the request for its transports failed
};

/// Where a provider can be talked to.
struct provider_endpoint {
  address provider;
  std::vector<std::string> multiaddrs; ///< text
};

/// Everything that a proposal needs besides the record.
struct proposal_parcel {
  provider_endpoint to;
  deal record;
  bytes signature;                 ///< type byte and data, over the CBOR of the proposal
  cid payload_root;                ///< "deal data root"
  std::string transfer_url;        ///< of the piece host
  std::string transfer_token;      ///< sent by the provider as a bearer token
  std::uint64_t transfer_size = 0; ///< bytes that it downloads
  bool offline = false;            ///< the provider gets the data in another way, and nothing is downloaded
  bool skip_announce = false;      ///< the provider does not announce the blocks to IPNI
};

/// What the provider answered to a proposal that did arrive.
struct proposal_answer {
  bool accepted = false;
  std::string message; ///< its own words
};

/// What the provider says of a deal; hints only, the chain decides.
struct provider_deal_status {
  bool known = false;
  bool failed = false; ///< it will never become active
  std::string status;
  std::string message;
  cid publish_message;
  deal_id id;
};

/// The providers that have as many deals as they get before one of their copies has been read back.
struct trial_limits {
  std::vector<address> awaited{}; ///< their first check is expected soon, so they keep their place in a selection
  std::vector<address> overdue{}; ///< the next provider takes their place
  bool is_upkeep = false;         ///< a repair or a renewal, which takes any of them if no other provider is left
};

struct selection_request {
  cid piece;
  std::uint64_t padded_size = 0; ///< 0: not packed yet, so that size limits do not apply
  std::uint32_t wanted = 0;
  std::vector<address> exclude; ///< hold a good deal of this piece already, or just refused it
  bool verified = false;
  deal_terms terms;               ///< of the content, if it has its own
  std::vector<address> holders{}; ///< hold a copy: no provider of the same operator is chosen
  std::vector<address> named{};   ///< by a replication's criteria; its `terms.only` has all that match
  trial_limits trials{};
};

/// The chosen providers with their asks, and why the others are not.
struct selection_answer {
  std::vector<provider> chosen;
  std::vector<rejection> rejections;
  std::uint32_t deferred = 0; ///< places that are kept for `trial_limits::awaited`
};

struct wallet_balance {
  wallet_address wallet;
  token_amount balance;
  market_balance market;
};

struct get_ask {
  provider_endpoint of;
};
struct get_deal_status {
  provider_endpoint at;
  deal record;
  bytes signature; ///< over the UUID's 16 bytes
};

} // namespace weir

CAF_BEGIN_TYPE_ID_BLOCK(weir_deals, WEIR_TYPE_IDS(4))
WEIR_MESSAGE(weir_deals, (weir::storage_ask))
WEIR_MESSAGE(weir_deals, (weir::proposal_parcel))
WEIR_MESSAGE(weir_deals, (weir::proposal_answer))
WEIR_MESSAGE(weir_deals, (weir::provider_deal_status))
WEIR_MESSAGE(weir_deals, (weir::get_ask))
WEIR_MESSAGE(weir_deals, (weir::get_deal_status))
WEIR_MESSAGE(weir_deals, (weir::bytes))
CAF_END_TYPE_ID_BLOCK(weir_deals)

namespace weir {

/// A way to talk to providers. Errors: unreachable (it surely did not
/// arrive), outcome_unknown (it may have: ask for the status before sending
/// again), protocol (garbage), timeout, unsupported (no address that it speaks).
using deal_carrier_actor = caf::typed_actor<caf::replies_to<get_ask>::with<storage_ask>,
                                            caf::replies_to<proposal_parcel>::with<proposal_answer>,
                                            caf::replies_to<get_deal_status>::with<provider_deal_status>>;

/// Hears chain heads; feeds the ticker and whoever tracks deals.
using chain_watcher_actor = caf::typed_actor<caf::reacts_to<head_changes>, caf::reacts_to<chain_health>,
                                             caf::replies_to<atom::status>::with<error>>;

} // namespace weir
