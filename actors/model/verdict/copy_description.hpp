#pragma once
// What a copy costs, how long it lasts and what a removal does to it, for market deals, warm copies and vaults. Every
// interface shows this description, and has no words of its own for a kind of copy.
#include "actors/support/schema/type.hpp"
#include "storage/records/reader.hpp"

namespace weir {

/// What holds for one copy, or for all those of one kind in an estimate.
struct copy_terms {
  std::string kind;
  std::uint64_t size = 0;
  token_amount price;
  std::string unit, period, price_text;
  epoch_delta term = 0;
  std::string term_text, removal;
  bool outlasts_removal = false;

  static copy_terms of_market(std::uint64_t padded_size, const token_amount& total, epoch_delta term);
  static copy_terms of_warm(std::uint64_t size, const token_amount& monthly_rent);
  static copy_terms of_vault(std::uint64_t size, bool keeps_all = false);
  void describe(schema::builder& f);
};

struct copy_description : copy_terms {
  std::string holder, state, doubts;
  weir::cid piece;
  epoch start = no_epoch, end = no_epoch;

  static copy_description of(const deal& d);
  void describe(schema::builder& f);
};

/// The vaults' files of the piece, whether or not the node needs them.
result<std::vector<copy_description>> describe_vault_copies(const records::reader& state, const cid& piece_id);

/// Adds the field `copy`, which is derived from the deal whenever that is written.
void describe_copy_field(schema::builder& f, deal& d);

/// The epoch in which the deal first reached the state, or no_epoch.
epoch epoch_of(const deal& d, deal_state state);

} // namespace weir
