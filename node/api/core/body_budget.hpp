#pragma once
// The memory for request bodies: one budget for each owner and one for the node, shared by all front ends. A body is
// read only after its room is reserved, so a client that waits is held back by its own socket.
#include "adapters/http/exchange.hpp"
#include "node/operations/core/context.hpp"

#include <list>
#include <mutex>

namespace weir::api {

/// Each kind has its own third of a budget. Long uploads then cannot keep other requests waiting, and a Cap'n Proto
/// connection can read the bytes for which its calls have reserved room.
enum class body_kind : std::uint8_t {
  stream,  ///< the buffer of an upload of any length
  request, ///< a body, or the beginning of one, that is kept whole
  message, ///< a Cap'n Proto message
};

/// Any thread may use it.
class body_budget : public std::enable_shared_from_this<body_budget> {
public:
  /// A body of at most this size needs no room. The number of connections limits these, as it limits the headers.
  static constexpr std::uint64_t free_size = 16 << 10;
  /// These four apply to each kind. No claim is larger than `crowded_owner_limit`.
  static constexpr std::uint64_t owner_limit = 32 << 20, node_limit = 160 << 20;
  /// Beyond `crowded_size` the limit of an owner is `crowded_owner_limit`, so that a few owners cannot take all.
  static constexpr std::uint64_t crowded_size = 96 << 20, crowded_owner_limit = 8 << 20;
  /// HTTP requests that wait for room. Each holds the input buffer of its connection.
  static constexpr std::size_t max_waiting = 1024, max_waiting_per_owner = 256;

  struct claim {
    owner_id owner;
    std::uint64_t size = 0;
    body_kind kind = body_kind::request;
  };

  /// Returns its room when it is destroyed.
  class reservation {
  public:
    reservation(std::shared_ptr<body_budget> budget, claim granted)
        : budget_{std::move(budget)}, claim_{std::move(granted)} {}
    reservation(const reservation&) = delete;
    reservation& operator=(const reservation&) = delete;
    ~reservation() { shrink(0); }

    std::uint64_t size() const { return claim_.size; }
    void shrink(std::uint64_t size);

  private:
    std::shared_ptr<body_budget> budget_;
    claim claim_;
  };
  using reservation_ptr = std::shared_ptr<reservation>;

  /// errc::overloaded if the room is not free now.
  result<reservation_ptr> try_reserve(const claim& wanted);
  /// Ends on `self` when the room is free. The claims of one owner and kind are granted in order. errc::overloaded if
  /// too many wait.
  task<reservation_ptr> reserve(caf::scheduled_actor* self, const claim& wanted);

private:
  using share = std::pair<owner_id, body_kind>;
  struct waiter {
    claim wanted;
    std::function<void(reservation_ptr)> on_granted;
  };

  bool enqueue(waiter next);
  void release(const claim& granted, std::uint64_t size);
  void grant_waiting();
  /// Counts the claim if it fits. The caller holds the mutex.
  bool take(const claim& wanted);

  std::mutex mutex_;
  std::map<share, std::uint64_t> used_;
  std::map<body_kind, std::uint64_t> totals_;
  std::list<waiter> waiting_;
};

/// Waits for the room to buffer the request's body, or `max_buffered` bytes of it, and charges it to the caller's owner
/// while the exchange lives. Call it before the body is read. The value is null if the body needs no room.
task<body_budget::reservation_ptr> reserve_for_body(const context& c, const http::exchange_ptr& x,
                                                    std::uint64_t max_buffered, body_kind kind = body_kind::request);
/// Reads the whole body of a request within the budget. errc::too_large beyond `limit`.
task<std::string> collect_body(const context& c, const http::exchange_ptr& x, std::uint64_t limit);

} // namespace weir::api
