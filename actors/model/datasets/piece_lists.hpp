#pragma once
// The piece lists that a data set serves for Filecoin's Cold Storage. While a list is served, anyone can download it
// and its pieces. The pieces are derived from the data set as it was when the list was made.
#include "actors/model/datasets/replications.hpp"

namespace weir::datasets {

/// Key: dataset, scan.
struct piece_list {
  static constexpr std::uint32_t version = 1;
  std::string dataset;
  std::uint32_t scan = 0;
  std::uint32_t next_generation = 0; ///< the list has the CARs before this one
  cid index;
  content_id index_content;

  /// On the pieces listener.
  std::string path() const { return "/piece-list/" + dataset + "/" + std::to_string(scan); }
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("dataset", s.dataset);
    v("scan", s.scan);
    v("nextGeneration", s.next_generation);
    v("index", s.index);
    v("indexContent", s.index_content);
  }
};

/// The lists that are served, oldest first.
result<std::vector<piece_list>> piece_lists_of(const records::reader& state, const std::string& dataset_id);
/// The list of the data set as it is now, which need not be served. errc::precondition if the market would refuse it.
result<piece_list> current_piece_list(const records::reader& state, const std::string& dataset_id);
/// Each piece once. The last one has the root of the index.
result<std::vector<replica>> pieces_of(const records::reader& state, const piece_list& list);
/// Nothing unless a list that is served has the piece.
result<std::optional<replica>> find_listed_piece(const records::reader& state, const cid& piece_id);

/// Serves the current list, and returns it in `served`.
result<transaction_builder> serve_piece_list(const records::reader& state, const std::string& dataset_id,
                                             piece_list& served);
result<transaction_builder> withdraw_piece_lists(const records::reader& state, const std::string& dataset_id);

} // namespace weir::datasets

template <>
struct weir::records::table_of<weir::datasets::piece_list> {
  static constexpr table_id id = table_id::piece_lists;
  using key_type = std::tuple<std::string, std::uint32_t>;
  static key_type key(const datasets::piece_list& r) { return {r.dataset, r.scan}; }
  static std::string encoded_key(const datasets::piece_list& r) { return encode_key(key(r)); }
};
