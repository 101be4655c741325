#pragma once
// Which role of a node runs an actor: for whoever asked one that is not there.
#include "messages/actors/content.hpp"
#include "messages/actors/store.hpp"
#include "messages/types/result.hpp"

#include <string>
#include <type_traits>

namespace weir {

template <class Handle>
inline constexpr bool is_of_role_api =
    std::is_same_v<Handle,
                   content_actor> || std::is_same_v<Handle, retriever_actor> || std::is_same_v<Handle, keeper_actor>;

/// errc::unsupported, and whom to ask instead.
template <class Handle>
error not_in_this_role() {
  return fail(errc::unsupported, "This node's role does not support the request. Send it to a node with the role "
                                     + std::string{is_of_role_api<Handle> ? "api" : "core"} + " or both.");
}

} // namespace weir
