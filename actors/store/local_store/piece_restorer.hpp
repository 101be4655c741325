#pragma once
// Makes a piece's file present and intact. It takes the first of these that verifies: the local file, that file with
// its damaged frames from providers if it is compressed, a member's file, a vault's or a provider's, a data set's
// source. A damaged file is replaced only by a verified one. A partial download is resumed after a restart, and the
// records change last.
#include "actors/store/local_store/fetch_queue.hpp"
#include "actors/store/local_store/losses.hpp"
#include "actors/store/local_store/piece_verifier.hpp"
#include "actors/store/piece_reader/piece_reader.hpp"

namespace weir::local_store {

class piece_restorer {
public:
  explicit piece_restorer(const store_parts& parts) : parts_{parts} {}

  /// The file is a pack of the block store after a success. Calls for one piece share their work.
  /// errc::unreachable if no source could give it.
  task<nothing> restore(const restore_piece& request);
  task<nothing> restore(const cid& id) { return restore(restore_piece{id}); }

  fetch_queue& queue() { return queue_; }
  provider_traffic& traffic();

private:
  struct attempt {
    piece what;
    std::vector<std::shared_ptr<const void>> claims{};
    std::string problems{}; ///< of the sources that were tried
  };

  task<nothing> run(cid id);
  task<bool> verify_local_file(attempt& x);
  task<bool> repair_local_file(attempt& x);
  task<bool> copy_from_member(attempt& x, std::string member);
  task<bool> download(attempt& x);
  task<bool> generate_from_source(attempt& x);
  task<bool> keep_if_intact(const attempt& x, std::filesystem::path file);
  task<bool> is_leader();
  task<nothing> restore_former_pieces(attempt& x);
  task<nothing> attach(piece p, bool is_new_file);
  piece_losses losses() const;

  const store_parts& parts_;
  std::optional<provider_traffic> traffic_; ///< made on demand, because it needs the running actor
  piece_verifier verifier_{parts_};
  fetch_queue queue_{parts_};
  std::map<cid, std::vector<task_promise<nothing>>> waiting_;
};

} // namespace weir::local_store
