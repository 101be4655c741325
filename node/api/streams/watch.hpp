#pragma once
// GET /watch: the event stream. Each watcher is a hosted actor that has a log
// watch of its own: the hub sends it the next batch when the one before has
// left for the network, so a slow watcher reads from the journal at its pace
// and costs no memory. Loop thread only.
//
//   id: 42
//   event: transaction
//   data: {"revision":42,"time":…,"events":[…],"changes":[…]}
//
// `event: node` comes at most once a second, when the node's figures changed;
// `event: compacted` when the revision is no longer kept, and ends the stream.
#include "adapters/http/sse.hpp"
#include "adapters/loop/hosted.hpp"
#include "messages/actors/records.hpp"
#include "node/api/core/http_call.hpp"
#include "node/api/core/open_requests.hpp"
#include "node/operations/events/transactions.hpp"

#include <map>
#include <memory>
#include <string>
#include <vector>

namespace weir::api {

struct stream_request {
  std::optional<revision> from;

  void describe(schema::builder& f);
  /// The revision that the stream starts after. The header Last-Event-ID takes precedence over `from`.
  result<std::optional<revision>> start(const http_call& c) const;
};

class watch_service : public std::enable_shared_from_this<watch_service> {
public:
  /// `host` lives on `owner`; both outlive the service's watchers.
  watch_service(services& node, loop::host& host, loop::uv_loop& owner);

  void open(const http_call& c, event_filter filter, revision after);
  /// Calls `drop_revoked` after each revocation from now on.
  void follow_revocations();
  /// Ends every stream: before the listener stops.
  void end_all();
  std::size_t watchers() const { return streams_.size(); }

  /// The stream ends when the token or the cookie of the call does.
  void joined(http::sse_stream* stream, caf::actor_addr watcher, const http_call& c);
  /// Ends the streams and the other open requests whose credential is no longer valid.
  void drop_revoked();
  void left(http::sse_stream* stream);
  open_requests& requests() { return requests_; }
  loop::uv_loop& owner() { return owner_; }
  loop::host& host() { return host_; }

private:
  void drop_expired();
  void tell_node();

  services& node_;
  loop::host& host_;
  loop::uv_loop& owner_;
  std::unique_ptr<loop::timer> pulse_;
  struct watching {
    caf::actor_addr who;
    weir::caller caller;
    std::string secret; ///< the token or the cookie
  };
  std::map<http::sse_stream*, watching> streams_;
  std::string last_told_;
  open_requests requests_;
};

} // namespace weir::api
