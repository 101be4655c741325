#include "node/support/folder/orphaned_data.hpp"

#include "actors/model/cluster/consensus_records.hpp"
#include "actors/store/holdings/holdings.hpp"
#include "actors/store/holdings/pins.hpp"
#include "actors/support/service/access.hpp"
#include "node/support/wall_clock.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/dag_cbor.hpp"
#include "storage/records/transaction_builder.hpp"
#include "storage/support/file.hpp"

namespace weir {

namespace orphaned_data {

constexpr std::size_t links_per_list = 8192;

/// Holds every block that is in no piece, and writes a DAG of two levels that links to them. It reads no block.
result<pin> hold_own_blocks(block_ledger& ledger, const content_id& holder) {
  pin made{operator_owner, {}, true, "blocks without records", wall_clock().value};
  std::vector<bytes> lists; // encoded, which is the smallest form
  ipld::list links;
  const auto end_list = [&]() -> status {
    WEIR_TRY(auto encoded, ipld::encode_dag_cbor({std::exchange(links, {})}));
    lists.push_back(std::move(encoded));
    return {};
  };
  WEIR_CHECK(ledger.blocks().for_each([&](bytes_view multihash, std::uint64_t size) -> status {
    const auto id = cid::v1(codec::raw, multihash);
    if (!ledger.blocks().has_only_own_copy(id))
      return {};
    WEIR_CHECK(ledger.hold(holder, id));
    ++made.blocks;
    made.bytes += size;
    links.push_back({id});
    return links.size() < links_per_list ? status{} : end_list();
  }));
  if (made.blocks == 0)
    return made;
  WEIR_CHECK(end_list());
  held_sink sink{ledger, holder};
  const auto put = [&sink](const bytes& block) -> result<cid> {
    WEIR_TRY(auto id, cid_of({.codec = codec::dag_cbor}, block));
    WEIR_CHECK(sink.put(id, block));
    return id;
  };
  for (const auto& list : lists) {
    WEIR_TRY(auto id, put(list));
    links.push_back({std::move(id)});
  }
  WEIR_TRY(const auto root, ipld::encode_dag_cbor({std::move(links)}));
  WEIR_TRY(made.cid, put(root));
  WEIR_CHECK(sink.commit());
  made.blocks += sink.blocks();
  made.bytes += sink.size();
  return made;
}

/// A piece file that has the mark of a build and no record would be deleted as an abandoned build.
status remove_build_marks(const std::filesystem::path& pieces) {
  std::error_code code;
  for (std::filesystem::directory_iterator at{pieces, code}, end; !code && at != end; at.increment(code))
    if (at->path().extension() == ".new")
      WEIR_CHECK(remove_file(at->path()));
  return code ? status{os_error(code.value(), "The folder could not be read", pieces)} : sync_folder(pieces);
}

} // namespace orphaned_data

result<cid> keep_orphaned_data(const std::filesystem::path& data, const std::shared_ptr<records::record_store>& store,
                               const std::shared_ptr<block_store>& blocks) {
  const content_id holder{"orphaned-blocks"};
  const auto ledger = std::make_shared<block_ledger>(store, blocks);
  WEIR_TRY(const auto made, orphaned_data::hold_own_blocks(*ledger, holder));
  if (!made.cid.empty())
    WEIR_CHECK(pin_set(store, ledger, pin_copy{data / "pins"}).take_over(made, holder));
  WEIR_CHECK(orphaned_data::remove_build_marks(data / "pieces"));
  records::transaction_builder t;
  t.put(cluster::payment_pause{"repair", wall_clock()});
  t.say(event_kind::payments_paused, "cluster", {}, {records::fact("reason", "repair")});
  WEIR_CHECK(store->commit(t.take(), wall_clock()));
  return made.cid;
}

} // namespace weir
