#pragma once
// Which member of a cluster runs which step of a preparation. A lease only prevents duplicate work: the transaction of
// a step does nothing if it finds the step done. So any member may take the lease of one that is silent or removed.
//
// A generation stays leased until enough members have its CAR. The member that takes such a lease over generates the
// CAR again if no member that is up has it.
#include "actors/datasets/car_files.hpp"
#include "actors/model/cluster/context.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"
#include "messages/types/datasets.hpp"

namespace weir::datasets {

/// 0 for scanning, indexing and removing; otherwise the index of a generation plus 1.
using lease_key = std::tuple<std::string, std::uint32_t>;

struct preparation_lease {
  static constexpr std::uint32_t version = 1;
  std::string dataset;
  std::uint32_t step = 0;
  cluster::member_id member;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("dataset", s.dataset);
    v("step", s.step);
    v("member", s.member);
  }
};

/// Whether there is no such lease, or it is this member's, or its holder is silent or removed.
bool is_lease_available(const cluster::cluster_context& cluster, const records::reader& state, const lease_key& key);
/// errc::cancelled unless it is available.
result<transaction_builder> take_lease(const cluster::cluster_context& cluster, const records::reader& state,
                                       const lease_key& key);
/// Does nothing unless it is this member's. When the data set is completed or gone, all its leases go.
result<transaction_builder> release_lease(const cluster::cluster_context& cluster, const records::reader& state,
                                          const lease_key& key);
/// Records this member's file of the CAR as a replica, if it has one.
result<transaction_builder> register_car(const cluster::cluster_context& cluster, const records::reader& state,
                                         piece_shelf& shelf, const cid& piece_id);
/// Adds to a step's transaction that this member has the CARs which it has stored. Without that, the leader could see a
/// CAR that no member has, and report it as lost. It changes nothing on a node that is alone.
build_transaction with_replicas(const domain& d, std::vector<stored_car> cars, build_transaction step);
/// Of all data sets if the id is empty.
std::vector<preparation_lease> leases_of(const records::reader& state, const std::string& dataset_id);

/// Those that are responsive.
result<std::vector<cluster::member_id>> other_core_members(const cluster::cluster_context& cluster,
                                                           const records::reader& state);
/// --ack-replicas, or fewer if fewer core members are up.
result<std::uint32_t> needed_copies(const cluster::cluster_context& cluster, const records::reader& state);

/// Whether the cluster should have the CAR, and neither this member nor a responsive one has it.
result<bool> is_car_missing(const cluster::cluster_context& cluster, const records::reader& state, piece_shelf& shelf,
                            const cid& piece_id);

} // namespace weir::datasets

template <>
struct weir::records::table_of<weir::datasets::preparation_lease> {
  static constexpr table_id id = table_id::preparation_leases;
  using key_type = datasets::lease_key;
  static key_type key(const datasets::preparation_lease& r) { return {r.dataset, r.step}; }
  static std::string encoded_key(const datasets::preparation_lease& r) { return encode_key(key(r)); }
};
