#pragma once
// The optional settings of a data set, and the tables of its publication. A data set with the defaults has no such
// record.
#include "messages/types/datasets.hpp"
#include "messages/types/encryption.hpp"
#include "messages/types/replication.hpp"
#include "storage/records/reader.hpp"
#include "storage/records/tables.hpp"

namespace weir {

/// Key: dataset.
struct dataset_options {
  static constexpr std::uint32_t version = 3;
  std::string dataset;
  bool preserve_mode = false, preserve_mtime = false;
  std::uint64_t piece_size = 0;                              ///< smaller pieces are padded to it; 0 for no padding
  encryption_choice encryption = encryption_choice::inherit; ///< decided at creation: only `on` encrypts
  storage_choice storage = storage_choice::inherit;          ///< the default of its replication
  bool fits_deal_size = false;                               ///< unused; it keeps its place in the record

  // As for a backup.
  std::vector<std::string> exclude{};
  bool deletes_excluded = false, ignores_ctime = false;

  std::uint32_t prune_scan = 0; ///< the last scan that takes the unneeded CARs out, instead of reading the source
  /// The indexes that were replicated then. The CARs that were taken out stay for as long as one of these is.
  std::vector<content_id> indexes_before_prune{};

  bool is_encrypted() const { return encryption == encryption_choice::on; }
  bool is_default() const {
    return !preserve_mode && !preserve_mtime && piece_size == 0 && encryption == encryption_choice::inherit
           && storage == storage_choice::inherit && exclude.empty() && !ignores_ctime;
  }
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("dataset", s.dataset);
    v("preserveMode", s.preserve_mode);
    v("preserveMtime", s.preserve_mtime);
    v("pieceSize", s.piece_size);
    v("encryption", s.encryption, 2);
    v("storage", s.storage, 3);
    v("fitDealSize", s.fits_deal_size, 3);
    v("exclude", s.exclude, 3);
    v("deleteExcluded", s.deletes_excluded, 3);
    v("ignoreCtime", s.ignores_ctime, 3);
    v("pruneScan", s.prune_scan, 3);
    v("indexesBeforePrune", s.indexes_before_prune, 3);
  }
};

template <>
struct records::table_of<dataset_options> {
  static constexpr table_id id = table_id::dataset_options;
  using key_type = std::string;
  static key_type key(const dataset_options& r) { return r.dataset; }
  static std::string encoded_key(const dataset_options& r) { return encode_key(key(r)); }
};

template <>
struct records::table_of<dataset_publication> {
  static constexpr table_id id = table_id::dataset_publications;
  using key_type = std::string;
  static key_type key(const dataset_publication& r) { return r.dataset; }
  static std::string encoded_key(const dataset_publication& r) { return encode_key(key(r)); }
};

template <>
struct records::table_of<exported_car> {
  static constexpr table_id id = table_id::exported_cars;
  using key_type = std::tuple<std::string, cid>;
  static key_type key(const exported_car& r) { return {r.dataset, r.piece}; }
  static std::string encoded_key(const exported_car& r) { return encode_key(key(r)); }
};

namespace datasets {

inline result<dataset_options> options_of(const records::reader& state, const std::string& dataset_id) {
  WEIR_TRY(const auto found, state.find<dataset_options>(dataset_id));
  return found ? found->value : dataset_options{dataset_id};
}

} // namespace datasets

} // namespace weir
