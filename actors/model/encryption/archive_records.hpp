#pragma once
// The shared records of encryption: the node's settings, and the keys of seeds that were replaced.
#include "actors/model/encryption/archive_context.hpp"
#include "storage/records/reader.hpp"
#include "storage/records/tables.hpp"

namespace weir {

/// A setting of the configuration that a recovery brings back; see node/config/recovered_settings.hpp.
struct stored_limit {
  std::string name, value;
  bool is_inherited = false; ///< from a lost node; it applies until the configuration has this setting

  friend bool operator==(const stored_limit&, const stored_limit&) = default;
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("name", s.name);
    v("value", s.value);
    v("isInherited", s.is_inherited);
  }
};

/// Stored, so that they hold for every member, after a start without the flags, and after a recovery.
struct archive_settings {
  static constexpr std::uint32_t version = 7;
  static constexpr const char* key = "node";
  bool encrypt = false;
  bool catalog = false;
  epoch_delta catalog_interval = 0; ///< 0: the default
  std::string shown_seed{};         ///< id of the last seed whose words were shown or entered
  storage_choice storage = storage_choice::inherit;
  storage_choice catalog_storage = storage_choice::inherit; ///< of the catalog's own pieces; `inherit` is `storage`
  epoch_delta warm_wait = 0;                                ///< 0: the default
  std::vector<stored_limit> limits{};                       ///< sorted by name
  bool is_rent_ended = false;  ///< from `weir warm end` until new data or a deposit. The catalog is off meanwhile.
  bool data_reduction = false; ///< see data_reduction.hpp
  /// The operator has turned the setting off, so the default does not turn it on again.
  bool no_encrypt = false, no_catalog = false;
  /// The node has a vault and no network, so its data needs a copy there: see piece_copies.hpp. The catalog with
  /// providers is off meanwhile.
  bool needs_vault = false;
  bool has_left_network = false; ///< `weir warm end` has kept the data, and no deposit has followed

  /// Whether providers or vaults get a catalog.
  bool has_catalog() const { return catalog || needs_vault; }

  friend bool operator==(const archive_settings&, const archive_settings&) = default;
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("encrypt", s.encrypt);
    v("catalog", s.catalog);
    v("catalogInterval", s.catalog_interval);
    v("shownSeed", s.shown_seed);
    v("storage", s.storage, 2);
    v("catalogStorage", s.catalog_storage, 2);
    v("warmWait", s.warm_wait, 3);
    v("limits", s.limits, 3);
    v("isRentEnded", s.is_rent_ended, 4);
    v("dataReduction", s.data_reduction, 5);
    v("noEncrypt", s.no_encrypt, 6);
    v("noCatalog", s.no_catalog, 6);
    v("needsVault", s.needs_vault, 7);
    v("hasLeftNetwork", s.has_left_network, 7);
  }
};

/// Lets the words of a later seed open the pieces of a replaced one. Key: seed.
struct retired_seed {
  static constexpr std::uint32_t version = 1;
  std::string seed;
  std::string successor; ///< id of the seed that replaced it
  bytes wrapped_keys;    ///< both of its identities, as an age file for the successor's catalog identity

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("seed", s.seed);
    v("successor", s.successor);
    v("wrappedKeys", s.wrapped_keys);
  }
};

template <>
struct records::table_of<archive_settings> {
  static constexpr table_id id = table_id::archive_settings;
  using key_type = std::string;
  static key_type key(const archive_settings&) { return archive_settings::key; }
  static std::string encoded_key(const archive_settings& r) { return encode_key(key(r)); }
};

template <>
struct records::table_of<retired_seed> {
  static constexpr table_id id = table_id::retired_seeds;
  using key_type = std::string;
  static key_type key(const retired_seed& r) { return r.seed; }
  static std::string encoded_key(const retired_seed& r) { return encode_key(key(r)); }
};

inline constexpr epoch_delta default_warm_wait = epochs_per_day;

/// Gives the built-in value to each setting that the operator has not chosen, in the records or at this start.
void add_default_settings(archive_settings& settings, const archive_context& archive);

/// The settings that apply. A flag or default that turns one on counts before it is stored; a flag that turns it off
/// only afterwards. `archive` may be null.
result<archive_settings> effective_archive_settings(const records::reader& state, const archive_context* archive);

} // namespace weir
