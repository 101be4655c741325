#pragma once
// Reads twins back from their providers, for the release gate (actors/model/gate/unread_twins.hpp). It verifies every
// block and stores none. Part of the evictor, on its thread. Survives a restart: nothing.
#include "actors/model/gate/unread_twins.hpp"
#include "actors/store/local_store/store_parts.hpp"
#include "actors/store/piece_reader/piece_reader.hpp"
#include "actors/support/work_queue.hpp"

namespace weir::local_store {

/// A subject is the piece whose file waits for the read. The empty CID stands for the blocks of all sets.
class twin_reader {
public:
  /// `on_done` gets the subject after each read, also after one that has failed.
  twin_reader(const store_parts& parts, std::function<void(const cid&)> on_done)
      : parts_{parts}, on_done_{std::move(on_done)} {}

  /// Does nothing if the subject has a read or unused evidence already, or `max_subjects` others have.
  void request(const cid& subject, twin_places twins);
  /// Returns what was read for the subject and forgets it, so that a later release needs a read of its own.
  twin_evidence take_evidence(const cid& subject);
  /// Takes back the evidence of a release that was permitted and has not happened yet.
  void keep_evidence(const cid& subject, std::set<cid> read) { read_[subject].merge(read); }
  /// Allows another try with the pieces that could not be read.
  void forget_failures() { failed_pieces_.clear(); }

private:
  static constexpr std::size_t max_subjects = 256;

  task<nothing> serve(std::optional<cid> subject);
  task<nothing> read_dags(std::vector<cid> pieces, std::vector<cid> pending);
  task<nothing> read_samples(piece_reader& reader, cid piece_id);
  task<chunk> read_range(piece_reader& reader, const cid& piece_id, const std::vector<checked_range>& parts);

  const store_parts& parts_;
  std::function<void(const cid&)> on_done_;
  provider_traffic traffic_;
  work_queue<cid> queue_{2};
  std::map<cid, twin_places> requests_;
  std::map<cid, std::set<cid>> read_;
  std::set<cid> failed_pieces_;
};

} // namespace weir::local_store
