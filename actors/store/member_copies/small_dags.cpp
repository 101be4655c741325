#include "actors/store/member_copies/small_dags.hpp"

#include "actors/model/replicas/batches.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/member_copies/member_reads.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/links.hpp"

#include <map>

namespace weir::cluster {

namespace small_dag_copying {

/// It leaves room for the CIDs of a full batch.
constexpr std::uint64_t max_reply_bytes = 2 * max_batch_bytes;

struct dags_request {
  static constexpr std::uint32_t version = 1;
  std::vector<cid> roots;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("roots", s.roots);
  }
};

struct sent_block {
  cid id;
  std::string data;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("id", s.id);
    v("data", s.data);
  }
};

struct dags_reply {
  static constexpr std::uint32_t version = 1;
  std::vector<sent_block> blocks;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("blocks", s.blocks);
  }
};

/// The verified blocks that members have sent, and the references of the DAGs that they complete.
class received_dags {
public:
  status ask(const domain& d, const member_id& source, const std::vector<const content*>& wanted) {
    dags_request request;
    std::ranges::transform(wanted, std::back_inserter(request.roots), &content::cid);
    WEIR_TRY(const auto body, call_member(d, source, dags_method, records::encode(request)));
    WEIR_TRY(auto reply, records::decode<dags_reply>(body));
    for (auto& block : reply.blocks)
      if (!block.id.empty() && verify_block(block.id, as_bytes(block.data)))
        blocks_.try_emplace(std::move(block.id), std::move(block.data));
    return {};
  }

  /// Returns false, and changes nothing, if a block of the DAG is missing.
  bool take(const cid& root, const content_id& holder) {
    const auto before = holdings_.size();
    const auto walked = walk_dag(root, [&](const cid& id, std::vector<cid>& links) -> status {
      if (id.hash_code() == hash_code::identity)
        return links_of(id, id.digest(), links);
      const auto found = blocks_.find(id);
      if (found == blocks_.end())
        return block_not_found(id);
      holdings_.push_back({holder, id});
      return links_of(id, as_bytes(found->second), links);
    });
    if (!walked)
      holdings_.resize(before);
    return walked.ok();
  }

  status store(block_ledger& ledger, disk_use use) const {
    if (holdings_.empty())
      return {};
    std::uint64_t size = 0;
    for (const auto& [id, block] : blocks_)
      size += block.size();
    WEIR_CHECK(ledger.disk().admit(use, size));
    WEIR_CHECK(ledger.hold_all(holdings_));
    const auto writer = ledger.blocks().writer();
    for (const auto& held : holdings_)
      WEIR_CHECK(writer->put(held.block, as_bytes(blocks_.at(held.block))));
    WEIR_CHECK(writer->commit());
    return ledger.sync();
  }

private:
  std::map<cid, std::string> blocks_;
  std::vector<block_holding> holdings_;
};

} // namespace small_dag_copying

result<std::string> serve_small_dags(block_store& blocks, const std::string& request) {
  using namespace small_dag_copying;
  WEIR_TRY(const auto wanted, records::decode<dags_request>(request));
  if (wanted.roots.size() > max_batch_contents || std::ranges::any_of(wanted.roots, &cid::empty))
    return fail(errc::invalid_argument, "The request names an empty CID, or too many.", {},
                std::to_string(max_batch_contents));
  dags_reply reply;
  std::uint64_t size = 0;
  const auto add = [&](const cid& id, bytes_view block) -> status {
    size += id.data().size() + block.size();
    if (size > max_reply_bytes)
      return fail(errc::too_large);
    reply.blocks.push_back({id, std::string{as_text(block)}});
    return {};
  };
  for (const auto& root : wanted.roots)
    if (size <= max_reply_bytes)
      (void)for_each_block(root, blocks, add); // the receiver finds out which DAGs are incomplete
  return records::encode(reply);
}

result<std::vector<const content*>> copy_small_dags(const domain& d, block_ledger& ledger,
                                                    std::vector<const content*> wanted,
                                                    const std::vector<member>& sources, const content_id& holder) {
  const bool is_large = wanted.size() == 1 && wanted[0]->dag_size > max_batched_size;
  if (is_large || !d.detach) // the calls need a thread of their own
    return wanted;
  small_dag_copying::received_dags received;
  for (const auto& source : sources)
    if (!wanted.empty() && is_responsive(*d.cluster, source.id) && received.ask(d, source.id, wanted))
      std::erase_if(wanted,
                    [&](const content* c) { return received.take(c->cid, holder.value.empty() ? c->id : holder); });
  WEIR_CHECK(received.store(ledger, holder.value.empty() ? disk_use::copy : disk_use::packing));
  return wanted;
}

} // namespace weir::cluster
