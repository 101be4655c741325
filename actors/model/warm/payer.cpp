#include "actors/model/warm/payer.hpp"

#include "messages/types/text.hpp"
#include "storage/ethereum/account.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::warm {

result<filecoin::secret_key> payer_key(const filecoin::keystore* keys, const address& expected) {
  auto words = keys != nullptr ? keys->seed_words() : result<std::string>{fail(errc::not_found)};
  if (!words && words.error().code == errc::not_found)
    return fail(errc::precondition, "The node has no seed yet. If it had one before, run `weir wallet restore`. "
                                    "Otherwise create one with `weir wallet new`.");
  if (!words)
    return words.error();
  auto key = ethereum::account_key(*words);
  filecoin::wipe_memory(words->data(), words->size());
  if (key && !expected.empty() && ethereum::address_of(*key).to_filecoin() != expected)
    return fail(errc::precondition, "The account of warm storage belongs to another seed. Restore that seed.",
                filecoin::to_text(expected));
  return key;
}

result<bool> is_account_in_use(const records::reader& state) {
  WEIR_TRY(const auto known, state.find<account_record>(account_record::key));
  bool in_use = known && !known->value.funds.zero();
  WEIR_CHECK(state.each<set_record>(
      [&](const records::stored<set_record>& s) { in_use = in_use || (s.value.data_set != 0 && !s.value.settled); }));
  return in_use;
}

status check_account_is_unused(const records::reader& state) {
  WEIR_TRY(const bool in_use, is_account_in_use(state));
  if (!in_use)
    return {};
  return fail(errc::precondition, "The seed cannot be replaced while its account has warm copies or deposited funds. "
                                  "Remove those contents, and run `weir wallet withdraw allUSDFC`.");
}

std::string usdfc_text(const token_amount& amount) {
  const auto text = amount.fil(); // both tokens have 18 decimals
  return text.substr(0, text.find(' ')) + " USDFC";
}

std::string rounded_usdfc_text(const token_amount& amount) {
  constexpr std::uint64_t step = 1'000'000'000'000;
  return usdfc_text((amount + token_amount{step - 1}).divided_by(step) * token_amount{step});
}

result<token_amount> parse_usdfc(std::string_view text) {
  constexpr std::string_view unit = "usdfc";
  auto amount = ascii_lower(std::string{text}).ends_with(unit)
                    ? token_amount::parse_fil(std::string{text.substr(0, text.size() - unit.size())} + "FIL")
                    : token_amount::parse(text);
  if (!amount || amount->negative())
    return fail(errc::invalid_argument, "Write the amount as in 10USDFC, or as an integer of attoUSDFC.",
                std::string{text.substr(0, 100)});
  return amount;
}

} // namespace weir::warm
