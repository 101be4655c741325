#pragma once
// The state watches of the hub, as plain logic. Like a log watch, but what
// is sent is the newest state of each record: a watch that was behind is not
// told of states that are already superseded, and always of the last one. A
// watch without a starting revision gets every record first, page by page, as
// of the head when it is told the first one.
#include "actors/records/log_tail.hpp"
#include "actors/records/watch_index.hpp"
#include "actors/records/watch_turns.hpp"
#include "messages/actors/records.hpp"

#include <cstdint>
#include <functional>
#include <span>

namespace weir {

class state_watches {
public:
  using id = std::uint64_t;
  using send = std::function<void(id, state_batch)>;

  state_watches(std::shared_ptr<const records::record_store> store, send deliver)
      : store_{std::move(store)}, deliver_{std::move(deliver)} {}

  void add(id watch, open_state_watch wish, revision head);
  void remove(id watch);
  bool knows(id watch) const { return watches_.knows(watch); }
  std::size_t size() const { return watches_.size(); }

  void announce(std::span<const committed_ptr> entries);
  void acknowledge(id watch, const log_tail& log, revision head);
  void all_behind(revision from) { watches_.all_behind(from); }
  bool waiting() const { return watches_.waiting(); }
  void step(const log_tail& log, revision head);

private:
  struct watch : watch_turn {
    bool has_word() const { return !due.empty() || failed; }
    std::vector<table_id> tables;
    std::string prefix;
    std::size_t table = 0; ///< of `tables`, while filling
    std::string last;      ///< key, while filling
    std::vector<state_change> due;
    std::optional<error> failed; ///< a transaction could not be expanded, which ends the watch
  };

  static bool covers(const watch& w, const mutation& m);
  static void take(watch& w, const mutation& m, revision rev);
  void touch(id name, watch& w, const mutation& m, revision rev);
  committed_ptr with_member_rows(const committed_ptr& entry);
  void gather(const committed& entry, revision from);
  void tell(id name, watch& w, revision upto);
  void end(id name, const watch& w, const error& why);
  void go_on_filling(id name, watch& w, revision head);
  result<std::shared_ptr<const records::reader>> state_of(watch& w) const;
  result<state_batch> fill(watch& w) const;

  std::shared_ptr<const records::record_store> store_;
  send deliver_;
  watch_turns<watch> watches_;
  prefix_index index_;
  std::vector<id> touched_;
};

} // namespace weir
