#include "node/runtime/cluster/shared_keys.hpp"

#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/encryption/seed_words.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/support/file.hpp"

namespace weir::cluster {

namespace {

constexpr std::string_view wallet_prefix = "wallet/", ipns_prefix = "ipns/";
constexpr const char* seed_name = "seed";

/// What a `shared_key` encrypts.
struct key_material {
  static constexpr std::uint32_t version = 1;
  filecoin::key_secret secret; ///< a key, or the words of a seed
  std::string seed;            ///< the id of the seed that a wallet key was derived from
  std::uint32_t index = 0;     ///< of that key, or the next index of a seed

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("secret", s.secret.words);
    v("seed", s.seed);
    v("index", s.index);
  }
};

shared_key seal_material(const filecoin::key_lock& lock, const std::string& name, const key_material& material) {
  const filecoin::key_secret plain{records::encode(material)};
  return {name, lock.seal(name, plain.words)};
}

} // namespace

shared_keys::shared_keys(bytes_view cluster_secret, filecoin::keystore wallet, const std::filesystem::path& data,
                         std::shared_ptr<records::record_store> store)
    : lock_{filecoin::key_lock::with_key(cluster_secret)}, wallet_{std::move(wallet)},
      ipns_folder_{data / "ipns"}, store_{std::move(store)} {}

status shared_keys::share_wallet(records::transaction_builder& t, const address& of) const {
  const auto key = wallet_.load(of);
  if (!key) // an address may be only watched, or be signed for elsewhere
    return key.error().code == errc::not_found ? status{} : key.error();
  WEIR_TRY(const auto origin, wallet_.origin(of));
  const auto from = origin.value_or(filecoin::key_origin{});
  t.put(seal_material(lock_, std::string{wallet_prefix} + filecoin::to_text(of),
                      {filecoin::key_secret{std::string{as_text(key->reveal())}}, from.seed, from.index}));
  return {};
}

status shared_keys::share_seed(records::transaction_builder& t) const {
  const auto seed = wallet_.seed();
  if (!seed)
    return seed.error().code == errc::not_found ? status{} : seed.error();
  WEIR_TRY(auto words, wallet_.seed_words());
  t.put(seal_material(lock_, seed_name, {filecoin::key_secret{std::move(words)}, seed->id, seed->next}));
  return {};
}

status shared_keys::share_name(records::transaction_builder& t, const std::string& name) const {
  auto key = read_small_file(ipns_folder_ / (name + ".key"));
  if (!key)
    return key.error().code == errc::not_found ? status{} : key.error();
  t.put(seal_material(lock_, std::string{ipns_prefix} + name, {filecoin::key_secret{*std::move(key)}, {}, 0}));
  return {};
}

status shared_keys::share_all(records::transaction_builder& t) const {
  WEIR_TRY(const auto addresses, wallet_.list());
  for (const auto& of : addresses)
    WEIR_CHECK(share_wallet(t, of));
  WEIR_TRY(const auto names, store_->snapshot()->list<ipns_key>());
  for (const auto& key : names)
    WEIR_CHECK(share_name(t, key.value.name));
  return share_seed(t);
}

/// After the loss of its key folder, the only member restores keys whose addresses already have their records.
status shared_keys::share_missing(records::transaction_builder& t) const {
  const auto newest = store_->snapshot();
  WEIR_TRY(const auto addresses, wallet_.list());
  for (const auto& of : addresses) {
    WEIR_TRY(const auto shared, newest->find<shared_key>(std::string{wallet_prefix} + filecoin::to_text(of)));
    if (!shared)
      WEIR_CHECK(share_wallet(t, of));
  }
  WEIR_TRY(const auto seed, newest->find<shared_key>(seed_name));
  return seed ? status{} : share_seed(t);
}

status shared_keys::share_change(records::transaction_builder& t, const mutation& m) const {
  if (m.table == table_id::cluster_members && m.fresh)
    return share_missing(t);
  if (m.table == table_id::wallets && m.value) {
    WEIR_TRY(const auto wallet, records::decode<wallet_address>(*m.value));
    WEIR_TRY(const auto shared,
             store_->snapshot()->find<shared_key>(std::string{wallet_prefix} + filecoin::to_text(wallet.addr)));
    if (!shared)
      WEIR_CHECK(share_wallet(t, wallet.addr));
    return share_seed(t);
  }
  if (m.table != table_id::ipns_keys)
    return {};
  if (m.value) {
    WEIR_TRY(const auto key, records::decode<ipns_key>(*m.value));
    return share_name(t, key.name);
  }
  WEIR_TRY(const auto removed, store_->snapshot()->find<ipns_key>(m.key));
  if (removed)
    t.erase(shared_key{std::string{ipns_prefix} + removed->value.name, {}});
  return {};
}

status shared_keys::share_for(transaction& t) const {
  records::transaction_builder keys;
  for (const auto& m : t.mutations)
    WEIR_CHECK(share_change(keys, m));
  for (const auto& e : t.events)
    if (e.kind == event_kind::archive_changed && e.subject == new_seed_subject)
      WEIR_CHECK(share_seed(keys));
  for (auto& m : keys.take().mutations)
    t.mutations.push_back(std::move(m));
  return {};
}

status shared_keys::install_key(const std::string& name, const std::optional<std::string>& encoded) const {
  const auto is_name = name.starts_with(ipns_prefix) && name.find('/', ipns_prefix.size()) == std::string::npos;
  const auto name_file = is_name ? ipns_folder_ / (name.substr(ipns_prefix.size()) + ".key") : "";
  if (!encoded)
    return is_name ? remove_file(name_file) : status{};
  WEIR_TRY(const auto shared, records::decode<shared_key>(*encoded));
  WEIR_TRY(auto unsealed, lock_.unseal(name, shared.sealed));
  const filecoin::key_secret plain{std::move(unsealed)};
  WEIR_TRY(const auto material, records::decode<key_material>(plain.words));
  const auto secret = as_bytes(material.secret.words);
  if (is_name) {
    WEIR_CHECK(make_folder(ipns_folder_, 0700));
    std::error_code ignored;
    return std::filesystem::exists(name_file, ignored) ? status{} : write_file_durably(name_file, secret, 0600);
  }
  if (name == seed_name) {
    if (const auto own = wallet_.seed(); !own || own->id != material.seed || own->next < material.index)
      WEIR_CHECK(wallet_.take_over(material.secret.words, material.index));
    return {};
  }
  WEIR_TRY(const auto key, filecoin::secret_key::from_bytes(secret));
  if (wallet_.load(key.address()))
    return {};
  return material.seed.empty() ? wallet_.add(key)
                               : wallet_.add(key, filecoin::key_origin{material.seed, material.index});
}

void shared_keys::install(const committed& applied, bool is_leader) const {
  for (const auto& m : applied.mutations) {
    // A write may have failed earlier, and the leader needs every key.
    const auto done = m.table == table_id::cluster_leader && !is_leader ? install_all()
                      : m.table == table_id::cluster_keys && !(is_leader && m.key == seed_name)
                          ? install_key(m.key, m.value)
                          : status{};
    if (!done)
      spdlog::error("cluster: cannot store a shared key: {}", to_string(done.error()));
  }
}

status shared_keys::install_all() const {
  status first_failure;
  WEIR_CHECK(store_->snapshot()->scan_raw(
      table_id::cluster_keys, {}, [&](std::string_view name, std::string_view value, revision) {
        // Decrypting the files of thousands of tenants would delay a failover.
        const auto of = name.starts_with(wallet_prefix) ? name.substr(wallet_prefix.size()) : std::string_view{};
        if (std::error_code ignored;
            !of.empty() && std::filesystem::exists(ipns_folder_.parent_path() / "keys" / of, ignored))
          return true;
        if (const auto done = install_key(std::string{name}, std::string{value}); !done && first_failure)
          first_failure = done;
        return true;
      }));
  return first_failure;
}

} // namespace weir::cluster
