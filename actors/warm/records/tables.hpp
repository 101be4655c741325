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

/// The account that pays for all warm copies, as the chain last showed it. It exists once Warm Storage was used.
struct account_record {
  static constexpr std::uint32_t version = 1;
  static constexpr const char* key = "node";
  address payer;   ///< f410
  std::string tag; ///< the value of `node_key`, which tells this node's sets from those of another with the same seed
  epoch read_at = no_epoch;
  token_amount fil, tokens; ///< in the wallet; `fil` is attoFIL
  token_amount funds, available, rent;
  token_amount rent_allowance, lockup_allowance; ///< what is left of them
  epoch top_up_by = no_epoch;                    ///< none while no rent runs
  epoch kept_until = no_epoch;                   ///< the locked funds pay until here
  token_amount tib_price, set_price;
  std::string contract_version;
  weir::problem problem; ///< an alert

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
  }
};

/// A data set: the node's pieces at one provider. It is committed before its creation is permitted. Key: id.
struct set_record {
  static constexpr std::uint32_t version = 2;
  std::string id; ///< the client's id of the set on chain, in hexadecimal without leading zero bytes
  address payer, provider, payee;
  bool indexed = false;
  epoch created_at = no_epoch;
  std::uint64_t data_set = 0;       ///< the chain's id, once it is final
  std::uint64_t rail = 0;           ///< that pays for it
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

  bool is_open() const { return !foreign && closed_at == no_epoch && end == no_epoch && !settled; }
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
  }
};

/// The most rent that an owner's data may cost. The whole node has the owner `node_budget_key`. Key: owner.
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

} // namespace weir::records
