#pragma once
// The dropper's logic (internal to actors/content; see dropper.hpp).
#include "actors/content/dropper.hpp"
#include "actors/content/release_gate.hpp"
#include "actors/pieces/losses.hpp"
#include "actors/support/piece_throttle.hpp"

#include <set>

namespace weir {

struct dropper_state {
  explicit dropper_state(dropper_actor::pointer self) : self{self} {}

  static std::vector<event_kind> kinds() {
    using enum event_kind;
    return {content_offloaded, content_removed,  content_failed, piece_retired,  piece_placed,
            deal_activated,    deal_active,      deal_failed,    deal_rejected,  deal_slashed,
            deal_expired,      piece_built,      piece_restored, job_done,       job_failed,
            job_cancelled,     content_requeued, content_active, member_removed, deal_checked};
  }

  // dropper.cpp: what it hears, and the blocks of contents
  void start();
  void hear(const event& e);
  void give_back(const content_id& id);
  void drop_contents_of(const cid& root);
  void drop_contents(const std::vector<content_id>& ids);
  bool drop_blocks(const content_id& id);
  void complete_content(const content_id& id);
  void complete_soon();
  void compact();
  void on_tick(epoch now);
  void retry_held();
  /// Takes what has nothing left to release off the list of held releases.
  void unlist(const char* kind, const std::string& subject) const;
  // dropper_pieces.cpp: the files of pieces
  void shelve_piece(const cid& id);
  void lose_pieces_without_holder();
  void lose_piece(const cid& id);
  result<release_decision> ask_gate(const records::reader& state, const cid& id);
  bool take_back(const cid& id);
  void drop_piece(const cid& id, bool also_if_sparse = true);
  void delete_file(const cid& id);
  bool can_do_without(const records::reader& state, const cid& id);
  result<bool> has_deals(const cid& id) const;

  static constexpr const char* name = "dropper";
  dropper_actor::pointer self;
  domain d;
  std::shared_ptr<piece_shelf> shelf;
  std::unique_ptr<piece_losses> losses;
  restorer_actor restorer;
  deal_policy policy;
  piece_throttle throttle;
  // What the release gate has held back. It is asked again after a retrieval check, and every hour.
  std::set<cid> held_pieces;
  std::set<content_id> held_contents;
  epoch next_retry = no_epoch;
  std::set<cid> forced_pieces; ///< of forced offloads, until their files are gone
  bool completing = false;
  bool starting = true; ///< until the pass over all pieces has ended
};

} // namespace weir
