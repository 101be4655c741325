#include "actors/cluster/consensus/hash_comparison.hpp"

namespace weir::cluster {

namespace {

constexpr std::size_t max_recent_hashes = 16'384;

} // namespace

std::string greeting::encode() const {
  records::wire_writer out;
  for (const auto number : {head.value, level, session, index, newest.rev.value, newest.hash, confirmed.value,
                            std::uint64_t{suspect}, std::uint64_t{stalled}})
    out.number(number);
  return out.take();
}

greeting greeting::decode(std::string_view data) {
  records::wire_reader in{data};
  greeting g;
  for (auto* number :
       {&g.head.value, &g.level, &g.session, &g.index, &g.newest.rev.value, &g.newest.hash, &g.confirmed.value})
    *number = in.number();
  g.suspect = in.number() != 0;
  g.stalled = in.number() != 0;
  return g;
}

void hash_comparison::applied(const apply_report& report) {
  recent_.insert(recent_.end(), report.hashes.begin(), report.hashes.end());
  index_ = report.between_entries ? report.index : 0;
  head_ = report.head;
  if (const auto source = peers_.find(report.differs_from); source != peers_.end())
    source->second.differs_at = source->second.differs_at.value_or(head_);
  for (auto& [id, peer] : peers_) {
    compare(peer, std::exchange(peer.pending, {}));
    compare_heads(peer);
  }
  while (recent_.size() > max_recent_hashes)
    recent_.pop_front();
}

void hash_comparison::heard(const member_id& from, const greeting& g) {
  auto& peer = peers_[from];
  if (peer.last.session != g.session) // it may have copied the records since
    peer = {};
  peer.last = g;
  compare(peer, g.newest);
  compare_heads(peer);
}

void hash_comparison::set_members(const std::vector<member>& members) {
  member_count_ = members.size();
  std::erase_if(peers_,
                [&](const auto& p) { return std::ranges::find(members, p.first, &member::id) == members.end(); });
}

void hash_comparison::compare(comparison& peer, revision_hash claim) const {
  if (claim.hash == 0 || peer.differs_at)
    return;
  const auto own = std::ranges::lower_bound(recent_, claim.rev.value, {}, [](auto& h) { return h.rev.value; });
  if (own == recent_.end())
    peer.pending = peer.pending.hash == 0 ? claim : peer.pending;
  else if (own->rev == claim.rev && own->hash == claim.hash)
    peer.agreed = std::max(peer.agreed, claim.rev);
  else if (own->rev == claim.rev)
    peer.differs_at = claim.rev;
}

/// A transaction that only one side has committed shows here before the next one changes the hashes.
void hash_comparison::compare_heads(comparison& peer) const {
  if (!peer.differs_at && !recent_.empty() && peer.last.newest.hash != 0 && index_ != 0 && peer.last.index == index_
      && peer.last.head != head_)
    peer.differs_at = std::min(recent_.back().rev, peer.last.newest.rev);
}

revision hash_comparison::confirmed() const {
  std::vector<revision> agreed{head_};
  for (const auto& [id, peer] : peers_)
    if (!peer.differs_at)
      agreed.push_back(peer.agreed);
  std::sort(agreed.rbegin(), agreed.rend());
  return agreed.size() > member_count_ / 2 ? agreed[member_count_ / 2] : revision{};
}

void hash_comparison::describe(greeting& own) const {
  own.index = index_;
  own.newest = recent_.empty() ? revision_hash{} : recent_.back();
  own.confirmed = confirmed();
}

hash_comparison::verdict hash_comparison::judge(const member_id& leader) const {
  verdict found;
  std::size_t compared = 1;
  for (const auto& [id, peer] : peers_) {
    compared += peer.differs_at || peer.agreed.value != 0 ? 1 : 0;
    if (!peer.differs_at || confirmed() >= *peer.differs_at)
      continue;
    if (peer.last.confirmed >= *peer.differs_at)
      return {id, true};
    if (id == leader && !peer.last.suspect)
      found.outranked_by = id;
  }
  found.is_final = compared >= member_count_;
  return found;
}

bool hash_comparison::is_in_dispute(const member_id& peer) const {
  const auto found = peers_.find(peer);
  return found != peers_.end() && (found->second.differs_at || found->second.last.suspect);
}

} // namespace weir::cluster
