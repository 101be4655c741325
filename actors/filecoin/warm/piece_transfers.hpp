#pragma once
// Brings the bytes of warm copies to their providers, for the upload service. A provider pulls a piece from another one
// if it can. Otherwise the node uploads it. Nothing here is stored. See docs/internals/warm-storage.md.
#include "actors/filecoin/warm/warm_service_base.hpp"
#include "actors/model/transfers/requests.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"

#include <map>
#include <set>

namespace weir::warm {

/// What a copy needs next.
struct transfer_step {
  enum class kind : std::uint8_t {
    none,    ///< its provider has the bytes
    wait,    ///< a transfer is queued or running, whose end marks the copy's set
    report,  ///< its upload has failed, or its pull with an error that an upload would have met too
    pull,    ///< from `source`
    upload,  ///< from the local file
    restore, ///< it must be uploaded, and the piece is offloaded
  };
  kind what = kind::none;
  deal source{};
  transfer_rank rank{}; ///< of an upload
};

/// Whether the copy replaces one that the piece has had.
bool is_repair(const deal& copy, std::span<const deal> of_piece);

/// Marks the owner's items, which are the ids of data sets.
class piece_transfers {
public:
  struct transfer {
    epoch delivered_at = no_epoch; ///< the provider keeps the bytes for two hours from here
    epoch pull_began_at = no_epoch;
    unix_ms delivery_time{}, pull_time{}, awaits_file_until{};
    bool is_uploading = false, is_pulling = false, was_pulled = false;
    bool has_damaged_file = false; ///< no upload can succeed
    unsigned pulls = 0, failed_pulls = 0, interrupted_pulls = 0, failed_uploads = 0;
    error failure{errc::none};
    std::set<std::string> waiting_sets; ///< whose copies pull the piece after this upload
  };

  piece_transfers(service& owner, chain_actor chain, std::shared_ptr<piece_shelf> shelf, std::chrono::seconds timeout)
      : owner_{owner}, chain_{std::move(chain)}, shelf_{std::move(shelf)}, timeout_{timeout} {}

  transfer& of(const deal& copy) { return *shared_state_of(copy); }
  /// A pull that is still running ends without an effect on the copy.
  void forget(const deal_uuid& copy) { transfers_.erase(copy); }
  result<transfer_step> next_step(const deal& copy);

  /// Runs outside the pass, and waits for its turn in the transfer queue.
  void start_upload(std::string url, const deal& copy, const transfer_rank& rank);
  /// Keeps the provider from deleting a delivered piece, which it does after two hours. Returns false if it has done
  /// so, and the piece must be delivered again.
  task<bool> renew_upload(std::string url, deal copy);
  /// Whether the first upload of the piece cannot end in time. True only once for a piece and a provider, because the
  /// deal maker may be unable to repack it.
  bool needs_smaller_piece(const deal& copy);
  /// Whether the node has been offline since that time, or reaches none of the other providers either.
  task<bool> was_link_down(address silent, unix_ms since) const;
  bool goes_first(const transfer_rank& a, const transfer_rank& b) const;
  /// Runs outside the pass. `addition` adds this piece alone, and its permission authorizes the pull.
  status start_pull(const deal& copy, const deal& source, add_pieces addition);
  /// Returns whether the provider lacks any piece whose pull it has reported as complete. All of those are pulled
  /// again.
  task<bool> find_lost_pulls(std::string url, std::vector<deal> copies);

  /// Asks the deal maker for the file. If that does not come in time, the copy is pulled again.
  void request_file(const deal& copy);
  bool awaits_file(const deal& copy);
  /// Marks the sets in which copies of the piece are waiting.
  status mark_sets_of(const cid& piece);

private:
  struct pull_job {
    deal copy;
    std::shared_ptr<transfer> state;
    pull_piece request;
    std::string unconfirmed_source; ///< the URL of a source that may still be storing its upload
    epoch source_delivered_at;      ///< of that upload
  };

  const std::shared_ptr<transfer>& shared_state_of(const deal& copy);
  bool may_pull(const address& provider) const;
  std::chrono::milliseconds time_since(unix_ms time) const;
  using byte_count = std::shared_ptr<std::atomic<std::uint64_t>>;
  task<nothing> run_upload(std::string url, deal copy, transfer_rank rank);
  task<nothing> send_file(std::string url, deal copy, byte_count sent);
  task<nothing> verify_file(deal copy, piece p);
  void count_failed_pull(transfer& state) const;
  task<nothing> run_pull(pull_job job);
  task<bool> await_source(const pull_job* job);
  task<bool> await_pull(const pull_job* job);

  service& owner_;
  chain_actor chain_;
  std::shared_ptr<piece_shelf> shelf_;
  std::chrono::milliseconds timeout_;
  std::map<deal_uuid, std::shared_ptr<transfer>> transfers_;
  std::map<address, unix_ms> no_pulls_until_; ///< providers that lack the route, or have let a pull stall
  std::set<address> failing_providers_;       ///< whose last upload failed, so no other copy waits for their next
  std::multiset<std::string> pulling_sets_;   ///< one entry for each running pull
  std::multiset<std::string> uploading_sets_; ///< one entry for each upload that is queued or running
  std::set<std::pair<cid, address>> too_large_;
};

} // namespace weir::warm
