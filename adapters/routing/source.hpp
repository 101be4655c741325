#pragma once
// A system that the router can ask. Calls and callbacks run on the router's loop, and a callback may run at once.
// A source answers errc::unsupported to a call that it does not have.
#include "adapters/libp2p/core/address.hpp"
#include "messages/actors/routing.hpp"

#include <functional>
#include <map>
#include <memory>
#include <stop_token>

namespace weir::routing {

template <class T>
using callback = std::function<void(const result<T>&)>;

class source {
public:
  virtual ~source() = default;
  /// Whether it is on a private network, so that the private addresses that it names may be dialed.
  virtual bool is_local() const { return false; }
  virtual void providers_of(const find_providers& wanted, const callback<peer_routes>& done) = 0;
  /// Passes providers to `found` as they arrive. They may lack addresses.
  virtual void stream_providers(const cid& block, const std::stop_token& /* stop */,
                                const std::function<void(const peer_routes&)>& found, const callback<nothing>& done) {
    providers_of({block}, [found, done](const result<peer_routes>& providers) {
      found(providers.value_or({}));
      done(nothing{});
    });
  }
  /// `name` is the peer's id in base36. Returns no route for an unknown peer.
  virtual void addresses_of(const std::string& name, const callback<peer_routes>& done) = 0;
  /// The same for a peer whose addresses have failed. A source with several answers looks for one that has others.
  virtual void other_addresses_of(const libp2p::peer_info& failed, const callback<peer_routes>& done) {
    addresses_of(failed.id.ipns_name(), done);
  }
  /// The caller validates the record. errc::not_found.
  virtual void record_of(const std::string& name, const callback<bytes>& done) = 0;
  /// The same, but never from the source's own memory alone.
  virtual void remote_record_of(const std::string& name, const callback<bytes>& done) { record_of(name, done); }
  /// Returns how many peers accepted it.
  virtual void publish(const announce& what, const callback<std::size_t>& done) = 0;
};
using sources = std::vector<std::unique_ptr<source>>;

/// Calls `ask(item, callback)` for all items at once, and returns the answers that are not errors. Fails if there is
/// none: with the most telling error, or with errc::precondition if no item supports the call.
template <class T, class Items, class Ask>
void ask_all(const Items& items, const Ask& ask, callback<std::vector<T>> done) {
  struct progress {
    std::size_t left;
    callback<std::vector<T>> done;
    std::vector<T> answers{};
    error failure = fail(errc::precondition, "This node has no routing for this. Start it with --swarm or --routers.");
  };
  const auto state = std::make_shared<progress>(progress{items.size() + 1, std::move(done)});
  const callback<T> collect = [state](const result<T>& answer) {
    if (answer)
      state->answers.push_back(*answer);
    else if (answer.error().code != errc::unsupported && state->failure.code == errc::precondition)
      state->failure = answer.error();
    if (--state->left == 0)
      state->done(state->answers.empty() ? result<std::vector<T>>{state->failure} : state->answers);
  };
  for (const auto& item : items)
    ask(item, collect);
  collect(fail(errc::unsupported));
}

/// Lets concurrent calls with the same key share one lookup.
template <class T>
class merged_calls {
public:
  explicit merged_calls(std::size_t max_lookups) : max_lookups_{max_lookups} {}

  /// Calls `start` unless a lookup of `key` is running.
  void call(const std::string& key, const callback<T>& done, const std::function<void(const callback<T>&)>& start) {
    if (waiting_.size() >= max_lookups_ && !waiting_.contains(key))
      return done(
          fail(errc::overloaded, "Too many lookups are running. Retry later.", {}, std::to_string(max_lookups_)));
    auto& callers = waiting_[key];
    callers.push_back(done);
    if (callers.size() == 1)
      start([this, key](const result<T>& outcome) {
        const auto finished = waiting_.extract(key);
        for (const auto& caller : finished.mapped())
          caller(outcome);
      });
  }

private:
  std::size_t max_lookups_;
  std::map<std::string, std::vector<callback<T>>> waiting_;
};

} // namespace weir::routing
