#pragma once
// Inclusion proofs as JSON, as `weir piece prove` prints them and `weir piece
// verify` reads them: CIDs as text, nodes in hex, shown bytes in multibase.
#include "node/operations/schema/json.hpp"
#include "storage/pieces/piece_prover.hpp"

namespace weir::api {

struct proof_path {
  std::uint64_t index = 0;
  std::vector<std::string> nodes;
  void describe(schema::builder& f);
};

struct proof_view {
  using path = proof_path;
  struct range {
    weir::cid cid;
    std::uint64_t offset = 0, length = 0;
    void describe(schema::builder& f);
  };
  struct excerpt {
    std::uint64_t offset = 0;
    std::string data;
    void describe(schema::builder& f);
  };
  struct position {
    std::vector<range> blocks;
    std::vector<excerpt> shown;
    std::vector<std::string> nodes;
    void describe(schema::builder& f);
  };

  weir::cid piece, segment, root;
  std::uint64_t piece_size = 0, segment_size = 0, offset = 0;
  path subtree;
  std::optional<path> entry;
  std::optional<position> place;
  void describe(schema::builder& f);
};

proof_view view_of(const content_proof& proof);

} // namespace weir::api

namespace weir::json {

/// The members of an object that the caller opens and closes.
void proof_members(writer& w, const content_proof& proof);
/// errc::malformed, errc::invalid_cid.
result<content_proof> read_proof(const value& v);

} // namespace weir::json
