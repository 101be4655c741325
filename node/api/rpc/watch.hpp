#pragma once
// One log watch of a remote client: a hosted actor that the hub sends batches
// to, and a window of calls to the client that it has not answered. The next
// batch is asked for when all of the last one has left, so a client that does
// not answer costs one window and one batch, and reads on from the journal.
#include "node/api/rpc/core.hpp"
#include "node/operations/events/transactions.hpp"

namespace weir::rpc {

struct watch_wish {
  api::event_filter filter;
  revision after;
  std::uint32_t window = 32;
  bool all_records = false; ///< otherwise only the records that Change.record has a member for
};

/// Begins it; the subscription ends it when it is dropped.
kj::Promise<wire::Subscription::Client> open_watch(session_ptr s, watch_wish wish, wire::Watcher::Client watcher);

/// Resolves when a member of a cluster has applied the revision, which a client may have seen on another member.
kj::Promise<void> revision_applied(core& node, std::optional<revision> wanted);

} // namespace weir::rpc
