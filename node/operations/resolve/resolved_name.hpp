#pragma once
// The request that resolves NAME[@TIME][/PATH], and its response.
#include "actors/model/verdict/verdict_fields.hpp"
#include "node/operations/core/operation.hpp"

namespace weir::api {

struct name_candidate {
  std::string kind; ///< content, pin, collection, dataset, ffs or cid
  std::string id, name;
  owner_id owner;
  weir::cid cid;
  unix_ms created;
  void describe(schema::builder& f);
};

struct name_recovery {
  bool recoverable = false;
  std::uint64_t missing = 0, waiting = 0;
  std::vector<std::string> examples;
  std::optional<unix_ms> kept_until;
  std::string detail, fix;
  bool lacks_words = false;
  void describe(schema::builder& f);
};

struct name_summary {
  assessment safety;
  std::uint64_t files = 0, size = 0, contents = 0, local = 0;
  std::uint64_t safe = 0, in_progress = 0, unprotected = 0, at_risk = 0, lost = 0;
  content_id example;
  std::optional<std::uint64_t> pieces, active_deals, rented_size, old_versions_rented_size;
  std::optional<token_amount> cost, rent, old_versions_cost, old_versions_rent;
  std::optional<std::vector<content_id>> parts;
  std::optional<name_recovery> names;
  void describe(schema::builder& f);
};

struct resolved_name : name_candidate {
  std::string path{}, encoded_path{};
  std::optional<unix_ms> time{};
  std::vector<content_id> contents{};
  std::vector<name_candidate> others{};
  std::optional<name_summary> summary{};
  std::optional<std::uint64_t> run{};
  std::string warning{}, selector{};
  void describe(schema::builder& f);
};

struct resolve_name_request {
  using response = resolved_name;
  std::string name, prefer;
  owner_id owner;
  bool whole_name = false, own = false, exact = false, summary = false, cost = false, parts = false, names = false;
  std::int64_t utc_offset = 0; ///< in seconds
  void describe(schema::builder& f);
};

} // namespace weir::api
