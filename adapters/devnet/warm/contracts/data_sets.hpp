#pragma once
// The life of a data set in the service contract. The verifier calls these with the payer's `extraData`.
#include "adapters/devnet/warm/contracts/frame.hpp"

namespace weir::devnet::contracts {

/// The sender is the provider. Returns the set's id.
std::uint64_t create_data_set(frame& f, bytes_view extra_data);
/// The verifier has just appended `pieces` to the set.
void authorize_addition(frame& f, std::uint64_t id, const std::vector<bytes>& pieces, bytes_view extra_data);
void authorize_removal(frame& f, std::uint64_t id, const std::vector<std::uint64_t>& pieces, bytes_view extra_data);
/// With the payer's permission the set ends at once, and without it after the lock-up period.
void terminate_data_set(frame& f, std::uint64_t id, bytes_view extra_data);
/// For a set that has ended and is settled, or that its provider has abandoned.
void delete_data_set(frame& f, std::uint64_t id);

/// Sets the rail's rate from the set's size and the current prices, and pays the pending fees.
void update_rent(frame& f, data_set& set);

/// The bytes that rent is charged for.
std::uint64_t size_of_leaves(std::uint64_t leaves);

} // namespace weir::devnet::contracts
