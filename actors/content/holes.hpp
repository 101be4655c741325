#pragma once
// Contents that wait to be packed, and of which a damaged block has no other
// copy: who added them may still have it, and is told now, not when packing
// fails. What is packed has the problems of its pieces (rollup). Part of the
// mender, on its thread. Survives a restart: the problem in the content's record.
#include "actors/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"

#include <map>

namespace weir {

class content_holes {
public:
  content_holes(caf::scheduled_actor* self, domain d, std::shared_ptr<piece_shelf> shelf)
      : self_{self}, domain_{std::move(d)}, shelf_{std::move(shelf)} {}

  /// Those that were known before the restart.
  void start(const records::reader& state);
  /// Nobody who can be asked has the block.
  void note(const cid& block);
  /// In a cluster: reports the unpacked contents that no member has any more.
  void report_without_holder();
  /// Blocks came: what is whole again has no such problem any more.
  void look();

private:
  void report_incomplete(const content_id& id, const cid& block);
  void tell(const content_id& id, const problem& now);

  caf::scheduled_actor* self_;
  domain domain_;
  std::shared_ptr<piece_shelf> shelf_;
  std::map<content_id, cid> known_; ///< and a block that it lacks
};

} // namespace weir
