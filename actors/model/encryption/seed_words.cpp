#include "actors/model/encryption/seed_words.hpp"

#include "storage/filecoin/keystore.hpp"

namespace weir {

result<std::set<std::string>> seeds_in_use(const records::reader& state) {
  std::set<std::string> seeds;
  WEIR_CHECK(state.each<piece>([&seeds](const records::stored<piece>& p) {
    if (p.value.encrypted && p.value.state != piece_state::retired)
      seeds.insert(p.value.cipher.seed);
  }));
  return seeds;
}

result<bool> is_opened_by(const records::reader& state, std::string seed, const std::string& opener) {
  for (std::set<std::string> seen; seed != opener && seen.insert(seed).second;) {
    WEIR_TRY(const auto retired, state.find<retired_seed>(seed));
    if (retired)
      seed = retired->value.successor;
  }
  return seed == opener;
}

result<bool> are_words_shown(const records::reader& state, const std::string& seed) {
  WEIR_TRY(const auto settings, effective_archive_settings(state, nullptr));
  return is_opened_by(state, seed, settings.shown_seed);
}

result<problem> find_unshown_words(const records::reader& state, const archive_context* archive,
                                   const std::set<std::string>& in_use) {
  WEIR_TRY(const auto settings, effective_archive_settings(state, archive));
  if (archive == nullptr || !archive->keys || (!settings.encrypt && !settings.has_catalog() && in_use.empty()))
    return problem{};
  const auto seed = archive->keys->seed();
  WEIR_TRY(const bool is_shown, seed ? are_words_shown(state, seed->id) : result<bool>{true});
  if (is_shown)
    return problem{};
  return problem{errc::precondition,
                 "The seed words were never shown, so the only key to the encrypted data is on the node's own disk."};
}

} // namespace weir
