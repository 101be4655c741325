#pragma once
// How the piece builder gets a part of the catalog to attach to an encrypted piece.
#include "messages/types/records.hpp"
#include "storage/encrypted/attachments.hpp"

#include <optional>

namespace weir {

/// Placements with an empty `piece`. They are made on demand, because those of a full bucket take 30 MB.
struct planned_placements {
  std::size_t count = 0;
  std::function<placement(std::size_t)> at;
};

/// An encrypted piece that is planned and not yet written.
struct catalog_carrier {
  bucket_id bucket;
  planned_placements placements;
  std::uint64_t free_room = 0; ///< size of the largest attachment that leaves the padded size as it is
  std::uint64_t max_room = 0;  ///< the same for the largest piece; only the catalog's own bucket may use it
  /// Asks for the room of further bytes in the part's temporary file.
  std::function<status(std::uint64_t)> admit = [](std::uint64_t) { return status{}; };
};

struct supplied_part {
  catalog_part part;       ///< becomes `piece::catalog`
  segment_source contents; ///< the age file. It owns its temporary file, if it has one
};

class catalog_supplier {
public:
  virtual ~catalog_supplier() = default;

  /// Nothing if the catalog is off, has no changes or does not fit. It changes no state: a part counts once the record
  /// of its piece is committed. It blocks, and may be called from any thread.
  virtual result<std::optional<supplied_part>> part_for(catalog_carrier carrier) = 0;
};

} // namespace weir
