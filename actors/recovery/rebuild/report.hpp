#pragma once
// What a recovery has found, and what it could not bring back.
#include "messages/types/records.hpp"

namespace weir::recovery {

struct warning {
  std::string code; ///< stable, as in "fork"
  std::string message;
};

struct lost_content {
  content_id id;
  owner_id owner;
  std::string name;
};

/// A piece with deals that holds data which the catalog does not name.
struct unknown_piece {
  cid piece;
  std::uint64_t contents = 0;
  std::string problem; ///< why it could not be listed; it is then one content
};

struct report {
  static constexpr std::size_t max_listed_lost = 10'000;

  catalog_part newest;          ///< of the parts that were applied; it does not exist if there was none
  std::uint64_t generation = 0; ///< of the recovered node
  std::uint64_t parts = 0, contents = 0, bytes = 0, entries = 0, pieces = 0, deals = 0;
  std::uint64_t fetched_bytes = 0;
  std::uint64_t lost_count = 0;
  std::vector<lost_content> lost;
  std::vector<unknown_piece> unknown;
  std::vector<cid> missing_parts;    ///< the pieces that carry them
  std::vector<address> missing_keys; ///< of wallet addresses that do not derive from the words
  std::vector<warning> warnings;

  void warn(std::string code, std::string message) { warnings.push_back({std::move(code), std::move(message)}); }
};

} // namespace weir::recovery
