#include "actors/ipfs/fetch_worker.hpp"

#include "actors/ipfs/readable_blocks.hpp"
#include "actors/ipfs/service_pins.hpp"
#include "actors/store/holdings/fetched_blocks.hpp"
#include "actors/store/holdings/usage.hpp"
#include "storage/ipld/links.hpp"
#include "storage/support/crash_point.hpp"
#include "storage/unixfs/tree_reader.hpp"

#include <future>

namespace weir {

namespace fetch_work {

constexpr const char* unreleased_table = "fetch-holders"; // id → owner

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

uploaded sizes_of(block_source& blocks, const cid& root, const dag_totals& totals) {
  uploaded made;
  made.cid = root;
  made.size = made.dag_size = totals.bytes;
  made.blocks = totals.blocks;
  made.files = 1;
  if (const auto top = unixfs::tree_reader{blocks}.stat(root); top && top->kind == unixfs::node_kind::file)
    made.size = top->size;
  return made;
}

} // namespace fetch_work

result<uploaded> fetch_worker::fetch(const dag_fetch& request,
                                     const std::function<void(const dag_totals&)>& on_progress,
                                     const std::stop_token& stop, std::shared_ptr<accounts::reservation> room) const {
  const auto outcome = std::make_shared<std::promise<result<uploaded>>>();
  auto future = outcome->get_future();
  WEIR_CHECK(start(request, on_progress, stop, std::move(room),
                   [outcome](result<uploaded> made) { outcome->set_value(std::move(made)); }));
  return future.get();
}

status fetch_worker::start(const dag_fetch& request, const std::function<void(const dag_totals&)>& on_progress,
                           const std::stop_token& stop, std::shared_ptr<accounts::reservation> room,
                           const std::function<void(result<uploaded>)>& done) const {
  WEIR_TRY(const auto made_before, store->snapshot()->find<content>(content_id{request.id}));
  if (made_before) {
    const auto& made = made_before->value;
    done(uploaded{made.cid, made.size, made.dag_size, made.blocks, made.files});
    return {};
  }
  const records::local_mutation mark{fetch_work::unreleased_table, request.id, request.owner.value};
  WEIR_CHECK(store->local_write({&mark, 1}, records::durability::lazy));

  const auto pin_account = records::account_of_pin(request.owner);
  const auto& account = pin_account.value.empty() ? request.owner : pin_account;
  if (!room)
    room = std::make_shared<accounts::reservation>(store, account, content_id{});
  WEIR_TRY(const auto recorded, fetch_work::credit_of(*store->snapshot(), account, request));
  const auto credit = recorded + accounts::successor_credit(*store, account, request.cid);
  auto reserve = [room, unused_credit = credit](std::uint64_t size) mutable {
    const auto credited = std::min(unused_credit, size);
    unused_credit -= credited;
    return credited < size ? room->resize(room->bytes() + size - credited) : status{};
  };
  const auto blocks = std::make_shared<fetched_blocks>(
      *store, *ledger, content_id{request.id},
      std::make_unique<readable_blocks>(store, ledger->blocks(), request.owner, request.by_operator), reserve);
  dag_request wanted{.root = request.cid,
                     .recursive = request.recursive,
                     .origins = request.origins,
                     .by_operator = request.by_operator,
                     .on_progress = on_progress};
  WEIR_TRY(const bool is_private, is_private_content(store, request.owner, request.by_operator, request.cid));
  wanted.local_only = is_private && !request.is_public;
  WEIR_TRY(const auto left, accounts::bytes_left(*store->snapshot(), *store, account));
  wanted.max_bytes = left ? *left + std::min(credit + room->bytes(), UINT64_MAX - *left) : UINT64_MAX;
  // The copy of the worker keeps the store and the ledger alive for `blocks`.
  const auto on_end = [worker = *this, root = request.cid, room, done](const result<dag_totals>& totals) {
    if (!totals)
      return done(totals.error());
    room->release(); // the pin or content is charged next
    crash_point("fetch.stored");
    done(fetch_work::sizes_of(worker.ledger->blocks(), root, *totals));
  };
  fetched_blocks::start(*network, std::move(wanted), stop, blocks, on_end);
  return {};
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

result<std::optional<chunk>> fetch_worker::read_one(const cid& id, const owner_id& owner, bool by_operator,
                                                    network_read& read) const {
  auto block = readable_blocks{store, ledger->blocks(), owner, by_operator}.get(id);
  if (!block) {
    WEIR_TRY(const bool is_private, is_private_content(store, owner, by_operator, id));
    if (is_private)
      return private_block_missing(id);
    auto* sessions = dynamic_cast<block_session_source*>(network.get());
    if (sessions == nullptr)
      return block_not_found(id);
    const std::lock_guard lock{read.mutex};
    if (!read.session)
      read.session = sessions->open_session(by_operator);
    auto prefetched = read.session->take(id);
    if (!prefetched)
      return std::optional<chunk>{};
    block = *std::move(prefetched);
  }
  note_read(id, *block, owner, by_operator, read);
  return std::optional{chunk{std::make_shared<const bytes>(*std::move(block))}};
}

void fetch_worker::note_read(const cid& id, bytes_view block, const owner_id& owner, bool by_operator,
                             network_read& read) const {
  std::vector<cid> links;
  if (!links_of(id, block, links))
    return;
  const std::lock_guard lock{read.mutex};
  auto ahead = read.plan.on_read(id, block.size(), std::move(links));
  if (!read.session)
    return;
  readable_blocks local{store, ledger->blocks(), owner, by_operator};
  std::erase_if(ahead, [&](const cid& next) {
    return local.size_of(next).ok() || is_private_content(store, owner, by_operator, next).value_or(true);
  });
  if (!ahead.empty())
    read.session->prefetch(ahead);
}

} // namespace weir
