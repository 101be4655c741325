#include "actors/ipfs/fetch_worker.hpp"

#include "actors/accounts/usage.hpp"
#include "actors/content/holdings.hpp"
#include "actors/ipfs/readable_blocks.hpp"
#include "actors/ipfs/service_pins.hpp"
#include "storage/blocks/memory_blocks.hpp"
#include "storage/support/crash_point.hpp"
#include "storage/unixfs/tree_reader.hpp"

namespace weir {

namespace fetch_work {

constexpr const char* unreleased_table = "fetch-holders"; // id → owner

/// A checkpoint makes the blocks durable, so it bounds what a crash loses and what the sink remembers. Blocks before
/// the first are stored as those of a small upload, and later ones in packs.
constexpr std::uint64_t first_checkpoint_bytes = 16 << 20, checkpoint_bytes = 256 << 20, checkpoint_blocks = 1 << 17;

/// The blocks of one fetch. A local block that the fetch reads is held and written like a fetched one, which keeps a
/// concurrent removal from taking it.
class fetch_blocks : public block_source, public block_sink {
public:
  /// The first `credit` bytes are not reserved.
  fetch_blocks(const fetch_worker& worker, const dag_fetch& request, std::shared_ptr<accounts::reservation> room,
               std::uint64_t credit)
      : store_{*worker.store}, ledger_{*worker.ledger}, holder_{request.id}, room_{std::move(room)}, credit_{credit},
        readable_{worker.store, worker.ledger->blocks(), request.owner, request.by_operator} {}

  status flush() {
    const std::lock_guard lock{mutex_};
    return checkpoint();
  }

private:
  status checkpoint() {
    if (sink_ && failure_)
      failure_ = sink_->commit();
    sink_.reset();
    return failure_;
  }

  status append(const cid& id, bytes_view block) {
    const auto credited = std::min<std::uint64_t>(credit_, block.size());
    credit_ -= credited;
    if (failure_ && credited < block.size())
      failure_ = room_->resize(room_->bytes() + block.size() - credited);
    WEIR_CHECK(failure_);
    if (!sink_)
      sink_ = std::make_unique<held_sink>(ledger_, holder_, is_large_ ? 0 : UINT64_MAX);
    failure_ = sink_->put(id, block);
    if (sink_->size() < (is_large_ ? checkpoint_bytes : first_checkpoint_bytes) && sink_->blocks() < checkpoint_blocks)
      return failure_;
    is_large_ = true;
    WEIR_CHECK(checkpoint());
    crash_point("fetch.checkpoint");
    return {};
  }

  status write(const cid& id, bytes_view block) override {
    const std::lock_guard lock{mutex_};
    return append(id, block);
  }

  status read(const cid& id, bytes& out) override {
    if (!ledger_.blocks().has(id))
      return block_not_found(id);
    if (is_held(id))
      return ledger_.blocks().get(id, out);
    const std::lock_guard lock{mutex_};
    WEIR_CHECK(readable_.get(id, out));
    return append(id, out);
  }

  result<std::uint64_t> measure(const cid& id) override {
    auto size = ledger_.blocks().size_of(id);
    if (bytes block; size && !is_held(id))
      WEIR_CHECK(read(id, block));
    return size;
  }

  bool is_held(const cid& id) const { return holds_block(store_, holder_, id).value_or(false); }

  const records::record_store& store_;
  block_ledger& ledger_;
  const content_id holder_;
  std::mutex mutex_; ///< of what follows
  std::shared_ptr<accounts::reservation> room_;
  std::uint64_t credit_;
  readable_blocks readable_;
  std::unique_ptr<held_sink> sink_;
  status failure_; ///< the first of a write
  bool is_large_ = false;
};

/// The bytes of the fetch that its owner's account already has: the same CID, or the contents that it replaces.
result<std::uint64_t> credit_of(const records::reader& state, const owner_id& account, const dag_fetch& request) {
  WEIR_TRY(auto credit, records::stored_size(state, account, request.cid));
  WEIR_TRY(const auto replaced, replaced_by(state, request.owner, content_id{request.id}));
  for (const auto& each : replaced) {
    WEIR_TRY(const auto old, state.find<content>(each.value.content));
    credit += old && old->value.state != content_state::removed ? old->value.dag_size : 0;
  }
  return credit;
}

} // namespace fetch_work

result<content> fetch_worker::fetch(const dag_fetch& request, const std::function<void(const dag_totals&)>& on_progress,
                                    const std::stop_token& stop, std::shared_ptr<accounts::reservation> room) const {
  WEIR_TRY(const auto made_before, store->snapshot()->find<content>(content_id{request.id}));
  if (made_before)
    return made_before->value;
  const records::local_mutation mark{fetch_work::unreleased_table, request.id, request.owner.value};
  WEIR_CHECK(store->local_write({&mark, 1}, records::durability::lazy));

  const auto pin_account = records::account_of_pin(request.owner);
  const auto& account = pin_account.value.empty() ? request.owner : pin_account;
  if (!room)
    room = std::make_shared<accounts::reservation>(store, account, content_id{});
  WEIR_TRY(const auto credit, fetch_work::credit_of(*store->snapshot(), account, request));
  const auto blocks = std::make_shared<fetch_work::fetch_blocks>(*this, request, room, credit);
  dag_request wanted{.root = request.cid,
                     .recursive = request.recursive,
                     .origins = request.origins,
                     .by_operator = request.by_operator,
                     .local = blocks,
                     .sink = blocks,
                     .flush = [blocks] { return blocks->flush(); },
                     .on_progress = on_progress};
  WEIR_TRY(const bool is_private, is_private_content(store, request.owner, request.by_operator, request.cid));
  wanted.local_only = is_private && !request.is_public;
  WEIR_TRY(const auto left, accounts::bytes_left(*store->snapshot(), *store, account));
  wanted.max_bytes = left ? *left + std::min(credit + room->bytes(), UINT64_MAX - *left) : UINT64_MAX;
  const auto fetched = network->fetch(wanted, stop);
  WEIR_CHECK(blocks->flush());
  WEIR_TRY(const auto totals, fetched);
  room->release(); // the pin or content is charged next
  crash_point("fetch.stored");

  content made;
  made.cid = request.cid;
  made.size = made.dag_size = totals.bytes;
  made.blocks = totals.blocks;
  made.files = 1;
  if (const auto top = unixfs::tree_reader{ledger->blocks()}.stat(request.cid);
      top && top->kind == unixfs::node_kind::file)
    made.size = top->size;
  return made;
}

status fetch_worker::release(const std::string& id) const {
  WEIR_TRY(const auto marked, store->local_find(fetch_work::unreleased_table, id));
  if (!marked)
    return {};
  WEIR_TRY(const auto made, store->snapshot()->find<content>(content_id{id}));
  if (!made) {
    WEIR_TRY([[maybe_unused]] const auto dropped, ledger->release(content_id{id}));
  }
  const records::local_mutation mark{fetch_work::unreleased_table, id, std::nullopt};
  return store->local_write({&mark, 1}, records::durability::lazy);
}

result<std::vector<std::pair<owner_id, std::string>>> fetch_worker::unreleased() const {
  std::vector<std::pair<owner_id, std::string>> found;
  WEIR_CHECK(store->local_scan(fetch_work::unreleased_table, {}, [&](std::string_view id, std::string_view owner) {
    found.emplace_back(owner_id{std::string{owner}}, id);
    return true;
  }));
  return found;
}

result<chunk> fetch_worker::fetch_one(const fetch_block& request, const std::stop_token& stop) const {
  auto block = readable_blocks{store, ledger->blocks(), request.owner, request.by_operator}.get(request.cid);
  if (!block) {
    const auto received = std::make_shared<memory_blocks>();
    dag_request wanted{.root = request.cid,
                       .recursive = false,
                       .origins = request.origins,
                       .by_operator = request.by_operator,
                       .sink = received};
    WEIR_TRY(wanted.local_only, is_private_content(store, request.owner, request.by_operator, request.cid));
    WEIR_TRY([[maybe_unused]] const auto totals, network->fetch(wanted, stop));
    block = received->get(request.cid);
  }
  WEIR_TRY(auto data, std::move(block));
  return chunk{std::make_shared<const bytes>(std::move(data))};
}

} // namespace weir
