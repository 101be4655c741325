#pragma once
// The log watches of the hub, as plain logic: who is told what when. A watch
// is *level* while everything wanted up to the head was sent, or is remembered
// by its revision until the batch that is out was acknowledged. One that missed
// more falls *behind* and keeps only how far it came. From there the journal is
// read at its own pace, for all together who are at the same place.
//
//            more wanted than fits a batch while one is out
//   level ────────────────────────────────────────────────► behind
//     ▲                                                       │ batch acknowledged: in the queue,
//     └──────────────────── read up to the head ──────────────┘ a slice of the journal at a time
//
// Who is level and had nothing to hear for long is sent an empty batch: it may
// note how far it came, and need not look there again after a restart.
//
// Transactions wait in their stored form. Groups are expanded when a batch is sent, and a batch ends with the
// transaction that takes it past `max_expanded_bytes`.
#include "actors/records/log_tail.hpp"
#include "actors/records/watch_index.hpp"
#include "actors/records/watch_turns.hpp"

#include <functional>
#include <span>

namespace weir {

class log_watches {
public:
  using id = watch_index::id;
  /// `batch` may be shared by many: the same object is meant for all listeners in a row that get it.
  using send = std::function<void(id, const std::shared_ptr<const log_batch>&)>;

  /// `log` outlives the watches.
  log_watches(const log_tail& log, send deliver) : log_{log}, deliver_{std::move(deliver)} {}

  void add(id watch, open_log_watch wish, revision head);
  void remove(id watch);
  bool knows(id watch) const { return watches_.knows(watch); }
  std::size_t size() const { return watches_.size(); }

  /// New entries in order; the head is now the last one's revision.
  void announce(std::span<const committed_ptr> entries);
  /// The last batch was dealt with: what came meanwhile is sent, or the watch waits for the journal.
  void acknowledge(id watch, const log_tail& log, revision head);

  /// The head went on to `head` without an announcement: what comes from `from` on is read by all.
  void all_behind(revision from) { watches_.all_behind(from); }

  /// Somebody waits for the journal.
  bool waiting() const { return watches_.waiting(); }
  /// Reads one slice of the journal, for all who are where it is.
  void step(const log_tail& log, revision head);

private:
  struct watch : watch_turn {
    /// Also when there was nothing for long.
    bool has_word() const { return !due.empty() || (level && cursor.value - told.value >= long_silence); }
    log_filter filter;
    std::vector<committed_ptr> due; ///< to be sent
    content_events contents = content_events::per_content;
    std::vector<committed_ptr> unsent; ///< the rest of a batch that grew too large by expansion
  };
  /// Revisions without a word for a listener.
  static constexpr std::uint64_t long_silence = 1000;
  static constexpr std::size_t max_expanded_bytes = 256U << 10;
  using batch_ptr = std::shared_ptr<const log_batch>;

  template <class F>
  void each_wanting(const committed& entry, F visit);
  template <class F>
  void each_wanting_member(const event& set_event, revision at, F visit);
  static bool expands(const watch& w, const committed& entry);
  void send_expanded(id name, watch& w);
  void touch(id name, watch& w, const committed_ptr& entry, std::size_t size);
  /// Listeners that are due the same as the one before share its batch.
  void tell(id name, watch& w, revision upto, batch_ptr& before);
  void tell_quiet(revision head);

  const log_tail& log_;
  send deliver_;
  watch_turns<watch> watches_;
  watch_index index_;
  std::vector<id> touched_; ///< level ones that an announcement has entries for
  revision quiet_told_;     ///< when those that are level were last looked through
};

} // namespace weir
