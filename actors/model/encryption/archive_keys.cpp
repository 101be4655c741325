#include "actors/model/encryption/archive_keys.hpp"

#include "storage/age/stream.hpp"
#include "storage/filecoin/keystore.hpp"
#include "storage/filecoin/mnemonic.hpp"
#include "storage/hash/digest.hpp"

#include <algorithm>
#include <mutex>

namespace weir {

namespace {

// Changing a label would make every existing piece unreadable.
constexpr std::string_view piece_identity_label = "weir/v1/piece-identity";
constexpr std::string_view catalog_identity_label = "weir/v1/catalog-identity";

using identity_pair = age::secret<2 * age::identity::size>;

result<seed_keys> unwrap_retired_keys(const retired_seed& retired, const seed_keys& successor) {
  WEIR_TRY(auto plain, age::decrypt(retired.wrapped_keys, age::identities{&successor.catalog, 1}));
  identity_pair both;
  const bool is_complete = plain.size() == both.reveal().size();
  if (is_complete)
    std::ranges::copy(plain, both.writable().begin());
  age::wipe(plain);
  if (!is_complete)
    return fail(errc::corrupt, "The keys of a replaced seed are damaged.", retired.seed);
  WEIR_TRY(const auto pieces, age::identity::from_bytes(both.reveal().first(age::identity::size)));
  WEIR_TRY(const auto catalog, age::identity::from_bytes(both.reveal().last(age::identity::size)));
  return seed_keys{retired.seed, pieces, catalog};
}

/// Keeps the last result, because the derivation takes milliseconds and each range of a download needs the keys.
result<seed_keys> cached_keys_from_words(const std::string& words) {
  static std::mutex mutex;
  static std::optional<std::pair<sha256_digest, seed_keys>> last;
  const auto digest = sha2_256(as_bytes(words));
  const std::lock_guard lock{mutex};
  if (!last || last->first != digest) {
    WEIR_TRY(auto keys, keys_from_words(words));
    last.emplace(digest, std::move(keys));
  }
  return last->second;
}

} // namespace

result<seed_keys> keys_from_words(const std::string& words) {
  WEIR_TRY(const auto line, filecoin::key_line::of(words));
  WEIR_TRY(const auto seed, filecoin::seed_of(words));
  WEIR_TRY(const auto pieces, age::identity::derive(seed.view(), piece_identity_label));
  WEIR_TRY(const auto catalog, age::identity::derive(seed.view(), catalog_identity_label));
  return seed_keys{line.id(), pieces, catalog};
}

result<seed_keys> current_keys(const archive_context& archive) {
  auto words = archive.keys ? archive.keys->seed_words() : result<std::string>{fail(errc::not_found)};
  if (!words && words.error().code == errc::not_found)
    return fail(errc::precondition, "Encryption needs the node's seed, and there is none. Run `weir wallet restore` if "
                                    "you have its words, or `weir wallet new` on a new node.");
  if (!words)
    return words.error();
  auto keys = cached_keys_from_words(*words);
  age::wipe(*words);
  return keys;
}

result<retired_seed> retire_seed(const seed_keys& replaced, const seed_keys& successor) {
  identity_pair both;
  const auto second = std::ranges::copy(replaced.pieces.reveal(), both.writable().begin()).out;
  std::ranges::copy(replaced.catalog.reveal(), second);
  WEIR_TRY(auto wrapped, age::encrypt(both.reveal(), successor.catalog));
  return retired_seed{replaced.seed, successor.seed, std::move(wrapped)};
}

result<std::vector<seed_keys>> with_retired_keys(const records::reader& state, const seed_keys& current) {
  WEIR_TRY(const auto retired, state.list<retired_seed>());
  std::vector<seed_keys> all{current};
  for (std::size_t i = 0; i < all.size(); ++i)
    for (const auto& r : retired) {
      if (r.value.successor != all[i].seed || std::ranges::count(all, r.value.seed, &seed_keys::seed) > 0)
        continue;
      WEIR_TRY(auto keys, unwrap_retired_keys(r.value, all[i]));
      all.push_back(std::move(keys));
    }
  return all;
}

result<age::identity> identity_of(const records::reader& state, const archive_context& archive, const piece& p) {
  WEIR_TRY(const auto current, current_keys(archive));
  WEIR_TRY(const auto all, with_retired_keys(state, current));
  const auto found = std::ranges::find(all, p.cipher.seed, &seed_keys::seed);
  if (found == all.end())
    return fail(errc::precondition,
                "The piece was encrypted with a seed that this node does not have. Restore that seed's words.",
                p.cipher.seed);
  return found->pieces;
}

void set_envelope(piece& p, const encrypted::envelope& envelope, const std::string& seed) {
  p.encrypted = true;
  p.root = envelope.root;
  p.payload_size = encrypted::outer_size(envelope.plain_size);
  p.segments = 1;
  p.cipher = {seed, envelope.plain_size, envelope.header, envelope.nonce};
}

} // namespace weir
