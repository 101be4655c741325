#pragma once
// Whoever adds his archive again, whole, because a part of it is new, pays for
// the rest no second time, also when he removed it before: what lies in pieces
// that have their deals, or are here and get them, is placed there once more
// instead of being packed anew. Part of the piece builder.
#include "actors/model/deals/repair_rule.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "messages/actors/pieces.hpp"

#include <map>

namespace weir {

class piece_dedup {
public:
  /// `out` gets the placements, and the records and claims of their pieces.
  piece_dedup(const records::reader& state, piece_shelf& shelf, epoch now, built_pieces& out,
              std::function<status()> go_on)
      : state_{state}, shelf_{shelf}, now_{now}, out_{out}, go_on_{std::move(go_on)} {}

  /// Returns false if the content has to be packed: no suitable piece has it, it has terms of its own, or a new piece
  /// costs less than more deals of a larger one.
  result<bool> place(const content& c);

private:
  struct known_piece {
    piece record;
    bool is_whole = false;
    repair::copy_census copies;
    bool was_read = false;
  };

  result<known_piece*> examine(const cid& id);
  result<bool> can_take(const cid& id, const content& c);
  result<std::vector<placement>> usable_places(const content_id& twin, const content& c);
  result<std::vector<placement>> find_places(const content& c);

  const records::reader& state_;
  piece_shelf& shelf_;
  epoch now_;
  built_pieces& out_;
  std::function<status()> go_on_;
  std::map<cid, known_piece> pieces_;
  /// The results of long searches, by all that they depend on, so that identical files share one.
  std::map<std::tuple<cid, bool, std::uint32_t, provider_filter>, std::vector<placement>> searches_;
};

/// For each id, true if no other content has its CID, and false if that is unknown. It reads the index of CIDs for as
/// long as these contents are frequent enough in it to make that cheaper than a search for each.
std::vector<bool> find_unique_contents(const records::reader& state, std::span<const content_id> ids);

/// Both are one answer: a piece that both name comes once, for the most copies.
void join(built_pieces& all, built_pieces more);

} // namespace weir
