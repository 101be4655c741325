#pragma once
// FFS instances (in Powergate: Manager and Auth) as transactions: plain logic,
// built from the newest state, doing nothing when the work is found done.
// An instance owns contents as `ffs::owner_of(id)`; its tokens open that
// owner's data and nothing else.
#include "actors/support/committer.hpp"
#include "messages/types/ffs.hpp"

namespace weir::ffs {

inline constexpr std::size_t max_name = 100;         ///< bytes
inline constexpr std::size_t max_instances = 10'000; ///< names are compared with all of them

/// 1 to max_name bytes, printable.
status check_name(const std::string& name);

/// errc::already_exists when another one has the name.
status check_rename(const records::reader& state, const instance& renamed);

/// errc::already_exists for the name, errc::overloaded over max_instances.
result<transaction_builder> create(const records::reader& state, const instance& made, const access_token& first);

/// errc::not_found also for one that is being deleted.
result<instance> find(const records::reader& state, const instance_id& id);
/// For a transaction that gives it something: errc::not_found as `find`, errc::conflict if its deletion begins now.
status must_live(const records::reader& state, const instance_id& id, transaction_builder& t);

/// Wires it to `to`, if it is not.
void wire(instance& what, const std::string& to);
/// From now on it is wired to `to`, which takes over what it wants of its CIDs
/// (scheduler_moves.cpp). errc::not_found.
result<transaction_builder> move(const records::reader& state, const instance_id& id, const std::string& to);

/// Not revoked ones, by name.
result<std::vector<access_token>> tokens_of(const records::reader& state, const instance_id& id);
/// errc::already_exists for a name that the instance has given.
result<transaction_builder> add_token(const records::reader& state, const access_token& made);
/// errc::not_found.
result<transaction_builder> revoke_token(const records::reader& state, const instance_id& id, const std::string& name);

} // namespace weir::ffs
