#pragma once
// The shared records of Warm Storage besides its deals and providers. Amounts are in attoUSDFC, rents per month.
#include "storage/records/reader.hpp"
#include "storage/records/tables.hpp"

namespace weir::warm {

/// The metadata of the node's data sets on chain.
inline constexpr const char* source_key = "source";
inline constexpr const char* source_value = "weir";
inline constexpr const char* node_key = "weirNode";
inline constexpr const char* indexing_key = "withIPFSIndexing";

/// The prices besides rent, and the forecast at the last reading.
struct account_costs {
  token_amount create_fee, add_fee, add_fee_per_piece, removal_fee, termination_fee;
  token_amount reserve, reserve_threshold;
  std::int64_t lockup_epochs = 0;
  token_amount rent_rise;       ///< what the sets cost more once their next change applies the current prices
  token_amount reserves;        ///< locked in the sets for their fees
  token_amount next_refill;     ///< the free funds that the next refill of reserves takes
  token_amount recent_fees;     ///< of the last 30 days
  token_amount monthly_fees;    ///< the forecast, without one-time fees
  token_amount message_gas;     ///< the most attoFIL that the account's last message could cost
  epoch runs_out_at = no_epoch; ///< when the free funds no longer cover rent and refills

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("createFee", s.create_fee);
    v("addFee", s.add_fee);
    v("addFeePerPiece", s.add_fee_per_piece);
    v("removalFee", s.removal_fee);
    v("terminationFee", s.termination_fee);
    v("reserve", s.reserve);
    v("reserveThreshold", s.reserve_threshold);
    v("lockupEpochs", s.lockup_epochs);
    v("rentRise", s.rent_rise);
    v("reserves", s.reserves);
    v("nextRefill", s.next_refill);
    v("recentFees", s.recent_fees);
    v("monthlyFees", s.monthly_fees);
    v("messageGas", s.message_gas);
    v("runsOutAt", s.runs_out_at);
  }
};

/// The automatic deposits or withdrawals that were refused in a row before they became messages.
struct move_refusal {
  std::uint32_t count = 0;
  epoch at = no_epoch; ///< of the last one
  weir::problem problem{};

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("count", s.count);
    v("at", s.at);
    v("problem", s.problem);
  }
};

/// The account that pays for all warm copies, as the chain last showed it. It exists once Warm Storage was used.
struct account_record {
  static constexpr std::uint32_t version = 3;
  static constexpr const char* key = "node";
  address payer;   ///< f410
  std::string tag; ///< the value of `node_key`, which tells this node's sets from those of another with the same seed
  epoch read_at = no_epoch;
  token_amount fil, tokens; ///< in the wallet; `fil` is attoFIL
  token_amount funds, available, rent;
  token_amount rent_allowance, lockup_allowance; ///< what is left of them
  epoch top_up_by = no_epoch;                    ///< if no further fee is paid; none while no rent runs
  epoch kept_until = no_epoch;                   ///< the locked funds pay until here
  token_amount tib_price, set_price;
  std::string contract_version;
  weir::problem problem; ///< an alert
  account_costs costs;
  epoch tokens_since = no_epoch; ///< the wallet has had tokens that `auto-deposit` asks to deposit
  move_refusal refusal;

  /// The forecast for 30 days: the rent at today's prices, and the fees.
  token_amount monthly_cost() const { return rent + costs.rent_rise + costs.monthly_fees; }
  bool is_in_debt(epoch now) const { return top_up_by != no_epoch && top_up_by < now; }
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("payer", s.payer);
    v("tag", s.tag);
    v("readAt", s.read_at);
    v("fil", s.fil);
    v("tokens", s.tokens);
    v("funds", s.funds);
    v("available", s.available);
    v("rent", s.rent);
    v("rentAllowance", s.rent_allowance);
    v("lockupAllowance", s.lockup_allowance);
    v("topUpBy", s.top_up_by);
    v("keptUntil", s.kept_until);
    v("tibPrice", s.tib_price);
    v("setPrice", s.set_price);
    v("contractVersion", s.contract_version);
    v("problem", s.problem);
    v("costs", s.costs, 2);
    v("tokensSince", s.tokens_since, 3);
    v("refusal", s.refusal, 3);
  }
};

/// Calls that have a fee, and their pieces.
struct fee_counts {
  std::uint64_t additions = 0, added_pieces = 0, removals = 0, removed_pieces = 0;

  fee_counts& operator+=(const fee_counts& more) {
    additions += more.additions;
    added_pieces += more.added_pieces;
    removals += more.removals;
    removed_pieces += more.removed_pieces;
    return *this;
  }
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("additions", s.additions);
    v("addedPieces", s.added_pieces);
    v("removals", s.removals);
    v("removedPieces", s.removed_pieces);
  }
};

/// The calls of one set in the 24 hours from `first`.
struct fee_day {
  epoch first = no_epoch;
  std::uint32_t hours = 0; ///< has a bit for each hour with a call
  fee_counts counts{};

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("first", s.first);
    v("hours", s.hours);
    v("counts", s.counts);
  }
};

/// A data set: the node's pieces at one provider. It is committed before its creation is permitted. Key: id.
struct set_record {
  static constexpr std::uint32_t version = 3;
  /// The contract's listing scans removed ids too, and runs out of gas at 7,000 or more.
  static constexpr std::uint64_t max_piece_ids = 4000;
  std::string id; ///< the client's id of the set on chain, in hexadecimal without leading zero bytes
  address payer, provider, payee;
  bool indexed = false;
  epoch created_at = no_epoch;
  std::uint64_t data_set = 0;       ///< the chain's id, once it is final
  std::uint64_t rail = 0;           ///< that pays for it; 0 if its id has more than 64 bits
  std::uint64_t intents = 0;        ///< counts the copies made for it, so that a new one conflicts with closing it
  std::uint64_t pieces = 0;         ///< on chain
  std::uint64_t unknown_pieces = 0; ///< those without a deal, as after a restore. They are never removed.
  epoch proven_at = no_epoch;       ///< end of the last proven period
  epoch unproven_since = no_epoch;  ///< end of the first unproven period after it
  epoch closed_at = no_epoch;       ///< when the node decided to terminate it
  epoch end = no_epoch;             ///< once the chain shows it as terminated
  bool settled = false;             ///< it has ended, and its locked funds are free
  /// A recovery found it, and it may belong to another node with the same seed. It is read, and never changed or ended.
  bool foreign = false;
  std::vector<fee_day> fees; ///< at most 30, the oldest first

  bool is_open() const { return !foreign && closed_at == no_epoch && end == no_epoch && !settled; }
  bool takes_pieces() const { return is_open() && intents < max_piece_ids; }
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("id", s.id);
    v("payer", s.payer);
    v("provider", s.provider);
    v("payee", s.payee);
    v("indexed", s.indexed);
    v("createdAt", s.created_at);
    v("dataSet", s.data_set);
    v("rail", s.rail);
    v("intents", s.intents);
    v("pieces", s.pieces);
    v("unknownPieces", s.unknown_pieces);
    v("provenAt", s.proven_at);
    v("unprovenSince", s.unproven_since);
    v("closedAt", s.closed_at);
    v("end", s.end);
    v("settled", s.settled);
    v("foreign", s.foreign, 2);
    v("fees", s.fees, 3);
  }
};

/// A key cannot be empty, so the record of the whole node's budget has this owner, which is no valid user name.
inline const owner_id node_budget_key{"/node"};

/// The most that an owner's data may cost a month. The whole node has the owner `node_budget_key`. Key: owner.
struct rent_budget {
  static constexpr std::uint32_t version = 1;
  owner_id owner;
  token_amount limit;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("owner", s.owner);
    v("limit", s.limit);
  }
};

/// The share of a copy's fees that falls to an owner with a budget. It outlives the owner's contents, and is deleted
/// after 30 days. Key: owner, deal.
struct fee_charge {
  static constexpr std::uint32_t version = 1;
  owner_id owner;
  deal_uuid deal;
  epoch at = no_epoch;
  token_amount amount;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("owner", s.owner);
    v("deal", s.deal);
    v("at", s.at);
    v("amount", s.amount);
  }
};

} // namespace weir::warm

namespace weir::records {

template <>
struct table_of<warm::account_record> {
  static constexpr table_id id = table_id::warm_accounts;
  using key_type = std::string;
  static key_type key(const warm::account_record&) { return warm::account_record::key; }
  static std::string encoded_key(const warm::account_record& r) { return encode_key(key(r)); }
};

template <>
struct table_of<warm::set_record> {
  static constexpr table_id id = table_id::warm_sets;
  using key_type = std::string;
  static key_type key(const warm::set_record& r) { return r.id; }
  static std::string encoded_key(const warm::set_record& r) { return encode_key(key(r)); }
};

template <>
struct table_of<warm::rent_budget> {
  static constexpr table_id id = table_id::rent_budgets;
  using key_type = owner_id;
  static key_type key(const warm::rent_budget& r) { return r.owner; }
  static std::string encoded_key(const warm::rent_budget& r) { return encode_key(key(r)); }
};

template <>
struct table_of<warm::fee_charge> {
  static constexpr table_id id = table_id::fee_charges;
  using key_type = std::tuple<owner_id, deal_uuid>;
  static key_type key(const warm::fee_charge& r) { return {r.owner, r.deal}; }
  static std::string encoded_key(const warm::fee_charge& r) { return encode_key(key(r)); }
};

} // namespace weir::records
