#include "actors/store/encryption/seed_check.hpp"

#include "actors/model/warm/tables.hpp"
#include "storage/filecoin/keystore.hpp"

namespace weir {

namespace {

/// Follows the seeds that have replaced `seed`.
result<bool> is_opened_by(const records::reader& state, std::string seed, const std::string& current) {
  for (std::set<std::string> seen; seed != current && seen.insert(seed).second;) {
    WEIR_TRY(const auto retired, state.find<retired_seed>(seed));
    if (retired)
      seed = retired->value.successor;
  }
  return seed == current;
}

} // namespace

result<std::set<std::string>> seeds_in_use(const records::reader& state) {
  std::set<std::string> seeds;
  WEIR_CHECK(state.each<piece>([&seeds](const records::stored<piece>& p) {
    if (p.value.encrypted && p.value.state != piece_state::retired)
      seeds.insert(p.value.cipher.seed);
  }));
  return seeds;
}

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
