#pragma once
// Groups storage providers by operator. One Curio cluster serves many miner ids, so distinct ids do not imply
// independent copies.
#include "storage/records/reader.hpp"

#include <map>
#include <span>

namespace weir {

/// Providers that share a peer id, a host, an owner or a worker, directly or through another of the given providers,
/// belong to one operator. On loopback a host is a host and a port.
class operator_groups {
public:
  operator_groups() = default;
  explicit operator_groups(std::span<const provider> providers);

  /// Names the operator by its lowest provider id. A provider that was not given is its own operator.
  address of(const address& provider) const;

private:
  void merge(const address& a, const address& b);

  std::map<address, address> parent_; ///< disjoint sets; a root has no entry
};

/// Groups the providers of the good deals among these.
result<operator_groups> operators_of(const records::reader& state, std::span<const deal> deals);

} // namespace weir
