#pragma once
// The service that retrieves the blocks of `peer_retrievals` from providers, or from the other members of a cluster.
// It stores nothing, and nothing survives a restart: peers ask again.
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/content.hpp"

namespace weir::service_ids {
inline constexpr service_id auto_retrieve{"auto_retrieve"};
} // namespace weir::service_ids

namespace weir::ipfs {

class peer_retrievals;

std::shared_ptr<service> make_auto_retrieve_service(std::shared_ptr<peer_retrievals> wanted,
                                                    const retriever_actor& retriever);

} // namespace weir::ipfs
