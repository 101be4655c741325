#pragma once
// What a recovery has found, and what it could not bring back.
#include "actors/model/credentials/operator_credentials.hpp"
#include "messages/types/records.hpp"
#include "storage/encrypted/name_list.hpp"

#include <map>
#include <set>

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

struct history_summary {
  std::string id;
  std::uint64_t generation = 0;
  unix_ms began{}, written{};
  unix_ms changed{}; ///< by a user; 0 if it is unknown
  bool is_chosen = false;
  bool has_other_changes = false; ///< which the chosen history lacks
};

/// What came from name lists because the catalog lacked it.
struct listed_totals {
  std::uint64_t pieces = 0, contents = 0;
  encrypted::name_list_header newest{}; ///< of the last list whose names were used
};

/// A collection that has runs.
struct recovered_run {
  owner_id owner;
  std::string collection;
  unix_ms ended{};       ///< of its newest whole run; 0 if none is whole
  bool is_mixed = false; ///< its present files are not that run's
};

struct report {
  static constexpr std::size_t max_listed_lost = 10'000;

  catalog_part newest;          ///< of the parts that were applied; it does not exist if there was none
  std::uint64_t generation = 0; ///< of the recovered node
  std::uint64_t parts = 0, contents = 0, bytes = 0, entries = 0, pieces = 0, deals = 0;
  std::uint64_t fetched_bytes = 0;
  std::uint64_t lost_count = 0;
  std::vector<lost_content> lost;
  std::uint64_t undeleted_count = 0;
  std::vector<lost_content> undeleted; ///< entries whose deletion does not count; the name is collection/path
  std::vector<unknown_piece> unknown;
  std::vector<cid> missing_parts;    ///< the pieces that carry them
  std::vector<address> missing_keys; ///< of wallet addresses that do not derive from the words
  listed_totals listed;
  std::vector<std::string> rebuilt_datasets; ///< their names
  std::vector<recovered_run> runs;
  std::set<cid> unreadable_pieces;
  std::vector<warning> warnings;
  credentials::operator_credentials of_operator; ///< they work on the recovered node too

  std::vector<history_summary> histories;
  epoch kept_until = no_epoch; ///< when the first piece loses its last copy, unless the node pays again
  unix_ms kept_until_time{};
  std::uint64_t unreadable_count = 0;
  std::vector<lost_content> unreadable;      ///< have active copies, which no provider returns
  bool has_read_failures = false;            ///< data or a part of the catalog that had active copies cannot be read
  bool has_refusals = false;                 ///< a vault has refused a read, or not answered it
  std::map<std::string, std::string> limits; ///< the lost node's, by the name of the setting
  std::string network;                       ///< that the catalog names; empty for a node that had none
  bool is_read_only = false;                 ///< it names one, and the recovery had no chain

  void warn(std::string code, std::string message) { warnings.push_back({std::move(code), std::move(message)}); }
};

} // namespace weir::recovery
