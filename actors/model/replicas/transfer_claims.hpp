#pragma once
// Which members have served a deal's piece. Each member counts only the bytes that it serves itself, so only a member
// that is alone on this list can know that the provider lacks the piece, and may give the deal up.
#include "actors/model/cluster/context.hpp"
#include "actors/support/committer.hpp"

namespace weir::cluster {

/// A member adds itself before it sends the first byte. One that was chosen to serve a CAR is the first, from the
/// deal's intent on. The record is deleted when the transfer is over.
struct transfer_claim {
  static constexpr std::uint32_t version = 1;
  deal_uuid deal;
  std::vector<member_id> members;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("deal", s.deal);
    v("members", s.members);
  }
};

/// Empty if this member is on the list already, or if the deal no longer waits for a download.
result<transaction_builder> claim_transfer(const cluster_context& cluster, const records::reader& state,
                                           const deal_uuid& id);
/// A provider that got the last byte from a member just before that was lost has this long to publish the deal.
inline constexpr epoch_delta lost_member_timeout = 720; // six hours

/// Whether no other member has served the deal. Members that have failed or were removed no longer count when the
/// download has stood still for `lost_member_timeout`. Adds the precondition that keeps it so.
result<bool> serves_alone(const cluster_context& cluster, const records::reader& state, const deal_uuid& id,
                          epoch_delta stalled_for, transaction_builder& t);
/// Whether a failure of the deal may be the cluster's fault: the provider lacks the piece, and the member that was to
/// serve it has stopped leading or is down. False on a node that is alone.
result<bool> was_interrupted(const records::reader& state, const deal& before);
result<transaction_builder> delete_transfer_claim(const records::reader& state, const deal_uuid& id);

} // namespace weir::cluster

template <>
struct weir::records::table_of<weir::cluster::transfer_claim> {
  static constexpr table_id id = table_id::transfer_claims;
  using key_type = deal_uuid;
  static key_type key(const cluster::transfer_claim& r) { return r.deal; }
  static std::string encoded_key(const cluster::transfer_claim& r) { return encode_key(r.deal); }
};
