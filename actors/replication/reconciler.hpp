#pragma once
// The frame of the actors that bring records to a wanted state. Events and ticks mark items by key, and each marked
// item gets one pass at a time. A pass that fails is repeated with back-off. All state is rebuilt from the records at
// the start, so another member of a cluster can take over.

#include "actors/replication/tables.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/work_queue.hpp"
#include "messages/actors/replication.hpp"

#include <map>
#include <set>

namespace weir::datasets {

class reconciler {
public:
  using done_function = std::function<void(const status&)>;

  /// At most `parallel` items are in a pass at once.
  reconciler(const char* name, std::vector<event_kind> kinds, std::size_t parallel = 1)
      : name_{name}, kinds_{std::move(kinds)}, queue_{parallel} {}
  virtual ~reconciler() = default;

  /// An actor that `blocks` gets its own thread.
  static reconciler_actor spawn(caf::actor_system& system, domain d, std::shared_ptr<reconciler> logic, bool blocks);

protected:
  /// Marks the items that the records have.
  virtual status start(const records::reader& state) = 0;
  virtual void on_event(const event& e) = 0;
  virtual void on_tick(epoch /* now */) {}
  /// Either returns an error, or returns success and calls `done` once.
  virtual status reconcile(const std::string& key, const done_function& done) = 0;
  /// Whether requests for the item are answered after a pass. If not, they wait for a later one.
  virtual bool is_settled(const std::string& /* key */) const { return true; }

  void mark(const std::string& key) { queue_.mark(key); }
  /// Commits, and returns success, so that a pass can end with it.
  status commit(build_transaction build, const done_function& done) const;

  caf::scheduled_actor* self_ = nullptr;
  domain domain_;

private:
  struct frame;

  void work();
  void finish(const std::string& key, const status& outcome);

  const char* name_;
  std::vector<event_kind> kinds_;
  work_queue<std::string> queue_;
  bool working_ = false;
  std::map<std::string, std::vector<done_function>> next_pass_, this_pass_; ///< requests that wait
  std::map<std::string, backoff> failing_;
  std::set<std::string> retrying_;
};

} // namespace weir::datasets
