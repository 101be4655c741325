#pragma once
// --owner, with which the operator or a grantee reaches a user's collection by its name. The node's operation `resolve`
// decides what the name means and who may see it.
#include "node/cli/context.hpp"

namespace weir::cli {

/// Gives the option to a command that names an existing collection, unless it has an --owner of its own.
void add_owner_option(command& c);
/// Whether the command has the option from `add_owner_option`.
bool takes_collection_owner(const command& c);
/// Whether the command puts its first argument into a route, which knows only ids and the caller's own names.
bool sends_collection_name(const command& c);

/// The id of the collection that has exactly this name or id, and belongs to --owner or else to the caller.
result<std::string> find_collection_id(context& c, const std::string& name);
/// With --owner, replaces the names of collections that go into a route with their ids.
status apply_collection_owner(context& c);

} // namespace weir::cli
