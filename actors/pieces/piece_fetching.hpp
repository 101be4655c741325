#pragma once
// Brings one piece back: the file that is here, if its bytes are the piece, else
// a download from one provider after the other until the commitment is right.
// Part of the restorer, on its thread.
#include "actors/holdings/pieces/shelf.hpp"
#include "actors/pieces/examiner.hpp"
#include "actors/pieces/losses.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/handles.hpp"
#include "messages/actors/fetch.hpp"

#include <deque>

namespace weir {

class piece_fetching {
public:
  using done_fn = std::function<void(const status&)>;

  piece_fetching(restorer_actor::pointer self, domain d, std::shared_ptr<piece_shelf> shelf, fetcher_actor fetcher,
                 examiner_actor examiner)
      : self_{self}, domain_{std::move(d)}, shelf_{std::move(shelf)}, fetcher_{std::move(fetcher)},
        examiner_{std::move(examiner)}, losses_{domain_.commits.records, shelf_, domain_.cluster} {}

  /// The piece is a pack of the block store when `done` hears no error. errc::unreachable: no provider could give it.
  void bring(const cid& id, done_fn done);
  /// The same for a file that is damaged or gone, whatever was known of it.
  void mend(const cid& id);

private:
  struct download {
    piece what;
    std::deque<provider_endpoint> sources;
    std::deque<std::string> members; ///< of the cluster, which have the file and are asked first
    bool may_salvage = false;        ///< when the members fail
    bool has_holders = false;        ///< `members` was not empty at the start
    std::string problems;
    std::vector<done_fn> done;
    std::vector<std::shared_ptr<const void>> claims; ///< the dropper leaves these files alone
    std::deque<cid> old;                             ///< where its contents were before, to be brought first
  };

  void salvage_if_leading(const cid& id);
  void look_elsewhere(const cid& id);
  void examine(const cid& id);
  void next_member(const cid& id);
  void next_source(const cid& id);
  result<bool> keep_if_piece(const cid& id, const std::filesystem::path& file);
  void verify(const cid& id, const provider_endpoint& from, const std::filesystem::path& file);
  void failed(const cid& id, const provider_endpoint& from, const error& e);
  void count(const address& from, const cid& id, const error& e);
  void here(const cid& id, bool fresh);
  void finish(const cid& id, const status& s);

  restorer_actor::pointer self_;
  domain domain_;
  std::shared_ptr<piece_shelf> shelf_;
  fetcher_actor fetcher_;
  examiner_actor examiner_;
  piece_losses losses_;
  std::map<cid, download> downloads_;
};

} // namespace weir
