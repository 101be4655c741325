#pragma once
// Fetches blocks that a content holds and that are not here any more: they lay
// in a piece that was lost, and other contents had them first. Any provider of
// any piece with the block can give it. Part of the restorer, on its thread.
#include "actors/holdings/pieces/block_index.hpp"
#include "actors/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/handles.hpp"
#include "messages/actors/fetch.hpp"

#include <deque>
#include <set>

namespace weir {

class block_filler {
public:
  using done_fn = std::function<void(const status&)>;

  block_filler(restorer_actor::pointer self, domain d, std::shared_ptr<piece_shelf> shelf, fetcher_actor fetcher)
      : self_{self}, domain_{std::move(d)}, shelf_{std::move(shelf)}, fetcher_{std::move(fetcher)},
        index_{domain_.commits.records} {}

  /// All that can be had comes, for a content or a pin. errc::unreachable names the first block that could not.
  void fill(const content_id& id, done_fn done);

private:
  struct filling {
    std::deque<cid> lacking;
    std::set<address> avoid; ///< did not give what they were asked for
    status problem;
    done_fn done;
  };
  using filling_ptr = std::shared_ptr<filling>;
  void next(filling_ptr x);
  void ask(filling_ptr x, const fetch_range& range);
  status keep(const cid& block, const bytes& data);

  restorer_actor::pointer self_;
  domain domain_;
  std::shared_ptr<piece_shelf> shelf_;
  fetcher_actor fetcher_;
  block_index index_;
};

} // namespace weir
