#pragma once
// The `public_indexer` service makes contents and pins public, and keeps the index of public blocks (public_blocks.hpp)
// in step with the records. It also deletes the public root of a removed content.
//
// A pass indexes one slice of a root, so a large DAG does not delay a small one. Raw blocks are not read. Unfinished or
// lost parts of the index are rebuilt at the start.
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/dag_fetcher.hpp"

namespace weir::service_ids {
inline constexpr service_id public_indexer{"public_indexer"};
} // namespace weir::service_ids

namespace weir {

class block_store;

/// Makes a content or a pin public. The answer comes when the record is committed and peers can get every block.
/// Errors: not_found (no such content or pin), precondition (the content is not local).
struct publish_root {
  static constexpr auto service = service_ids::public_indexer;
  static constexpr std::chrono::milliseconds timeout{0}; ///< none
  using response = nothing;
  weir::cid cid;
  owner_id owner;     ///< of the content, or of the pin as `pins_as` names it
  content_id content; ///< empty for the owner's pin
};

std::shared_ptr<service> make_public_indexer(std::shared_ptr<block_store> blocks, std::shared_ptr<dag_fetcher> network);

} // namespace weir
