#pragma once
// The requests of the service that owns the account of Warm Storage.
#include "actors/model/warm/tables.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/deals.hpp"

#include <map>
#include <set>

namespace weir::service_ids {
inline constexpr service_id warm_accounts{"warm_account", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir::warm {

/// The item of the account's service whose pass pings all warm providers, and records which ones answer.
inline constexpr const char* providers_item = "providers";

struct copy_plan {
  selection_answer answer;
  std::vector<deal> intents; ///< one for each chosen provider
  std::vector<set_record> new_sets;
  std::vector<fee_charge> charges; ///< the service commits them; each counts once its deal exists
  error shortage{errc::none};      ///< a budget or the funds keep further copies from being made
  std::set<owner_id> over_budget;  ///< if they leave the piece, its other owners can have their copies
};

/// Chooses providers and makes intents within the budgets and the funds. It commits none of them. The deal maker sends
/// one such request at a time.
struct plan_copies {
  static constexpr auto service = service_ids::warm_accounts;
  using response = copy_plan;
  piece what;
  content_id own; ///< the content, if it has terms of its own
  selection_request wanted;
  std::uint32_t lasting = 0; ///< copies that count
  std::uint32_t repairs = 0; ///< how many of the wanted copies replace others
  /// The rent that new copies must leave free for the replacements of other pieces. The node has the empty owner.
  std::map<owner_id, token_amount> kept_free{};
};

/// Returns the account. Unless `from_chain` is set, a node that does not use Warm Storage asks nothing of the chain,
/// and then only `payer` is known.
struct read_account {
  static constexpr auto service = service_ids::warm_accounts;
  using response = account_record;
  bool from_chain = false;
  bool with_providers = false; ///< also brings the records of the warm providers up to date
};

/// Reads the prices and the account, and checks one addition or removal against them. errc::insufficient_funds if the
/// contracts would refuse it, or if the removal would stop the set's proofs. No budget applies.
struct check_set_change {
  static constexpr auto service = service_ids::warm_accounts;
  using response = nothing;
  std::string set; ///< the key of its record. An addition may be the one that creates it.
  bool is_removal = false;
  std::uint64_t pieces = 0, size = 0; ///< `size` is their sum, in bytes
  bool permits_nothing_new = false;   ///< for a pull or a repetition, a recent reading that covers it is enough
};

/// Moves tokens between the wallet and Filecoin Pay, or from the wallet to another account. The response is the CID of
/// the message.
struct move_funds {
  static constexpr auto service = service_ids::warm_accounts;
  using response = cid;
  std::string id; ///< the same for a repeated request; may be empty
  bool is_deposit = true;
  std::optional<token_amount> amount; ///< none withdraws or sends all that is available
  address recipient{};                ///< f410; with it, the tokens leave the wallet
  bool is_automatic = false;
};

struct set_rent_budget {
  static constexpr auto service = service_ids::warm_accounts;
  using response = nothing;
  owner_id owner;                    ///< empty: the whole node
  std::optional<token_amount> limit; ///< none removes the budget
};

} // namespace weir::warm
