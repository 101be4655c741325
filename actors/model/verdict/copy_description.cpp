#include "actors/model/verdict/copy_description.hpp"

#include "actors/model/deals/vault_copy.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/warm/payer.hpp"
#include "messages/types/text.hpp"
#include "messages/types/units.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr const char* open_term_text = "until it is removed";

const char* state_of_copy(const copy_grade& graded) {
  if (graded.stage == copy_stage::ended)
    return "ended";
  if (graded.stage < copy_stage::active)
    return "pending";
  return graded.counts(copy_stage::active, doubt::no_recent_check) ? "sound" : "in-doubt";
}

std::string doubts_of_copy(const deal& d, const copy_grade& graded) {
  std::vector<std::string> found;
  for (const auto& [what, text] : {std::pair{doubt::faulty, d.is_warm() ? "proof missing" : "faulty sector"},
                                   {doubt::unpaid, "rent unpaid"},
                                   {doubt::terminated, "data set terminated"},
                                   {doubt::missing, "missing on chain"},
                                   {doubt::away, "vault absent"},
                                   {doubt::same_disk, "on the same disk"}})
    if (graded.has(what))
      found.emplace_back(text);
  if (graded.has(doubt::shared_operator))
    found.push_back("same operator as " + filecoin::to_text(d.same_operator_as));
  if (graded.has(doubt::written_off))
    found.emplace_back("not counted");
  return join_with(found, ", ");
}

copy_description with_grade(copy_terms terms, std::string holder, const deal& d) {
  const auto graded = grade(d);
  return {std::move(terms), std::move(holder), state_of_copy(graded),
          graded.stage == copy_stage::ended ? std::string{} : doubts_of_copy(d, graded), d.piece};
}

thread_local copy_description derived_copy;

/// An optional that is always there. A writer is done with one value before it asks for the next, and what a reader
/// decodes is dropped.
schema::type derived_copy_type() {
  return {.is = schema::type::kind::optional,
          .item = &schema::type_of<copy_description>(),
          .size = [](const void*) -> std::size_t { return 1; },
          .at = [](const void* d, std::size_t) -> const void* {
            return &(derived_copy = copy_description::of(*static_cast<const deal*>(d)));
          },
          .append = [](void*) -> void* { return &(derived_copy = {}); }};
}

} // namespace

copy_terms copy_terms::of_market(std::uint64_t padded_size, const token_amount& total, epoch_delta term) {
  return {.kind = "market",
          .size = padded_size,
          .price = total,
          .unit = "FIL",
          .period = "term",
          .price_text = total.fil() + " for " + epochs_text(term),
          .term = term,
          .term_text = epochs_text(term),
          .removal = "Providers keep their copies until the deals expire, and anyone who knows the CID can retrieve "
                     "data that is not encrypted.",
          .outlasts_removal = true};
}

copy_terms copy_terms::of_warm(std::uint64_t size, const token_amount& monthly_rent) {
  return {.kind = "warm",
          .size = size,
          .price = monthly_rent,
          .unit = "USDFC",
          .period = "month",
          .price_text = warm::rounded_usdfc_text(monthly_rent) + " a month",
          .term_text = open_term_text,
          .removal = "Warm copies are removed once no content needs their piece, which ends their rent."};
}

copy_terms copy_terms::of_vault(std::uint64_t size, bool keeps_all) {
  return {.kind = "vault",
          .size = size,
          .price_text = "none",
          .term_text = keeps_all ? "for ever" : open_term_text,
          .removal = keeps_all ? "This vault never deletes a file."
                               : "A vault deletes a piece 30 days after its catalog last needed it.",
          .outlasts_removal = true};
}

void copy_terms::describe(schema::builder& f) {
  f.named("CopyTerms");
  f("kind", kind).one_of("market warm vault");
  f("size", size, "The bytes that are paid for, or that a vault's file has.");
  f("attoAmount", price, "The price in 10^-18 of `unit`, for each `period`.");
  f("unit", unit, "FIL or USDFC; empty for a vault.");
  f("period", period, "`term` or `month`; empty for a vault.");
  f("priceText", price_text, "The price with its unit and period.");
  f("term", term, "In epochs; 0 for a copy that stays until it is removed.");
  f("termText", term_text);
  f("removal", removal, "A sentence on what a removal of the data does to such copies.");
  f("outlastsRemoval", outlasts_removal, "It stays for a time after the data is removed.");
}

copy_description copy_description::of(const deal& d) {
  const auto term = std::max<epoch_delta>(d.end - d.start, 0);
  auto made = with_grade(
      d.is_warm() ? of_warm(d.warm.size, d.warm.rent)
                  : of_market(d.padded_size, d.price_per_epoch * token_amount{static_cast<std::uint64_t>(term)}, term),
      filecoin::to_text(d.provider), d);
  if (d.state == deal_state::rejected || d.state == deal_state::failed)
    return made;
  made.start = d.is_warm() ? epoch_of(d, deal_state::published) : d.start;
  made.end = d.state == deal_state::slashed ? epoch_of(d, d.state) : d.end == open_end ? no_epoch : d.end;
  return made;
}

void copy_description::describe(schema::builder& f) {
  copy_terms::describe(f);
  f.named("CopyDescription");
  f("holder", holder, "The provider's address, or the vault's name.");
  f("piece", piece);
  f("state", state, "A copy in doubt may not count. The age of its checks and proofs is left out.")
      .one_of("pending sound in-doubt ended");
  f("doubts", doubts, "What is wrong with it, besides a failed read or retrieval check.");
  f("start", start, "-1 for a vault, for a copy that has failed, and until a warm one is on chain.");
  f("end", end, "-1 while it has none.");
}

result<std::vector<copy_description>> describe_vault_copies(const records::reader& state, const cid& piece_id) {
  std::vector<copy_description> found;
  WEIR_TRY(const auto files, vaults::files_of_piece(state, piece_id));
  for (const auto& file : files) {
    WEIR_TRY(const auto holder, state.find<vaults::vault>(file.vault));
    if (holder)
      found.push_back(with_grade(copy_terms::of_vault(file.size, holder->value.keeps_all), file.vault,
                                 copy_in_vault(file, holder->value)));
  }
  return found;
}

void describe_copy_field(schema::builder& f, deal& d) {
  static const auto derived = derived_copy_type();
  f.add("copy", &d, derived, "Its price, term and state, in the form that all kinds of copies share.")
      .omit_empty()
      .since(10);
}

epoch epoch_of(const deal& d, deal_state state) {
  const auto found = std::ranges::find(d.life, static_cast<std::uint8_t>(state), &moment::state);
  return found == d.life.end() ? no_epoch : found->at;
}

} // namespace weir
