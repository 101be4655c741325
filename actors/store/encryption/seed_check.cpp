#include "actors/store/encryption/seed_check.hpp"

#include "actors/model/warm/tables.hpp"
#include "storage/filecoin/keystore.hpp"

namespace weir {

result<problem> check_seed(const records::reader& state, const filecoin::keystore& keys,
                           const std::set<std::string>& needed) {
  const auto current = keys.seed();
  const bool has_no_seed = !current && current.error().code == errc::not_found && current.error().value.empty();
  if (!current && !has_no_seed) // an error that names a file comes from a seed that was there
    return problem{errc::corrupt, "The node's seed cannot be read, so it cannot encrypt, decrypt or pay for warm "
                                  "storage. "
                                      + current.error().message};
  if (!current) {
    WEIR_TRY(const auto account, state.find<warm::account_record>(warm::account_record::key));
    if (needed.empty() && (!account || account->value.funds.zero()))
      return problem{};
    return problem{
        errc::not_found,
        "The node's seed is missing or cannot be read, and its encrypted data or its warm storage needs it."};
  }
  for (const auto& seed : needed) {
    WEIR_TRY(const bool is_opened, is_opened_by(state, seed, current->id));
    if (!is_opened)
      return problem{errc::precondition, "Some pieces were encrypted with a seed that this node does not have."};
  }
  return problem{};
}

} // namespace weir
