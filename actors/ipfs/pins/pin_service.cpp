#include "actors/ipfs/pins/pin_service.hpp"

#include "actors/ipfs/callback_task.hpp"
#include "actors/ipfs/fetches.hpp"
#include "actors/ipfs/public_blocks.hpp"
#include "actors/ipfs/public_indexer.hpp"
#include "actors/model/contents/options.hpp"
#include "actors/model/ipfs/public_roots.hpp"
#include "actors/store/content/changes.hpp"
#include "actors/store/content/upload.hpp"
#include "actors/store/holdings/pins.hpp"
#include "storage/hash/cid_names.hpp"
#include "storage/support/crash_point.hpp"

#include <array>

namespace weir::ipfs {

namespace {

constexpr std::size_t max_pin_name = 1024;
/// Half of the calls that Kubo's RPC admits, so that reads of local data always have room.
constexpr std::size_t max_waiting_reads = 256, max_waiting_reads_per_owner = 128;

/// The owner's unfinished and failed fetches that would pin this CID.
result<transaction_builder> remove_pin_fetches(const records::reader& state, const owner_id& owner, const cid& root) {
  transaction_builder t;
  auto visit = [&](const stored<dag_fetch>& f) {
    if (!f.value.as_content && f.value.state != fetch_state::done && as_version_1(f.value.cid) == as_version_1(root))
      remove_fetch(f, t);
  };
  WEIR_CHECK(state.each<dag_fetch>(visit, {records::encode_prefix(owner), {}}));
  return t;
}

result<publish_root> choose_public_target(const request_context& c, const add_public_root_request& q) {
  const auto state = c.newest();
  const auto names = names_of(q.cid);
  if (q.content.value.empty())
    for (const auto& name : names) {
      WEIR_TRY(const auto pinned, find_pin(c.env().records(), pins_as(c.who.owner), name));
      if (pinned)
        return publish_root{name, pinned->owner, {}};
    }
  for (const auto& name : names) {
    WEIR_TRY(const auto keys, state->keys<records::cid_contents>(name));
    for (const auto& key : keys) {
      WEIR_TRY(const auto found, state->get<content>(std::get<1>(key)));
      const auto& kept = found.value;
      if (kept.state != content_state::removed
          && (q.content.value.empty() ? kept.owner == c.who.owner : kept.id == q.content && c.who.sees(kept.owner)))
        return publish_root{name, kept.owner, kept.id};
    }
  }
  return fail(errc::not_found, "You have no such pin or content with this CID.", q.cid.text());
}

task<nothing> withdraw_public_root(const request_context& c, const remove_public_root_request& q) {
  const auto owner = c.who.admin && !q.owner.value.empty() ? q.owner : c.who.owner;
  auto build = [owner, root = q.cid](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto declared, find_public_roots(newest, root));
    for (const auto& record : declared)
      if (user_of(record.value) == owner)
        remove_public_root(record, t);
    return t;
  };
  WEIR_TRY(const auto planned, build(*c.newest()));
  if (planned.empty())
    return fail(errc::not_found, "You have not made this CID public.", q.cid.text());
  return c.commit(build);
}

task<nothing> forget_fetch(const request_context& c, const remove_fetch_request& q) {
  WEIR_CHECK(q.find(c.who, *c.newest()));
  return c.commit([&](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    if (const auto found = q.find(c.who, newest))
      remove_fetch(*found, t);
    return t;
  });
}

} // namespace

pin_service::pin_service(pin_service_parts parts)
    : service{{.events = {event_kind::fetch_progress, event_kind::fetch_done, event_kind::fetch_failed,
                          event_kind::fetch_removed}}},
      parts_{std::move(parts)} {
  serve(&pin_service::pin_dag);
  serve(&pin_service::unpin);
  serve(&pin_service::publish);
  serve(withdraw_public_root);
  serve(&pin_service::queue_fetch);
  serve(&pin_service::await_fetch);
  serve(forget_fetch);
  serve(&pin_service::fetch_block);
  serve(&pin_service::add_object);
  serve(&pin_service::replace_object);
  serve(&pin_service::remove_object);
}

task<pin_view> pin_service::pin_dag(const request_context& c, const add_pin_request& q) {
  if (q.name.size() > max_pin_name)
    return fail(errc::too_large, "The name of a pin is too long.", std::to_string(q.name.size()),
                std::to_string(max_pin_name) + " bytes");
  const add_pin request{pins_as(c.who.owner), q.cid, !q.direct && q.mode != "direct", q.name};
  if (c.who.admin || !parts_.keeper)
    return ask(service_timeout, parts_.keeper, request).map(pin_view::of);
  return ask(service_timeout, parts_.keeper, add_user_pin{c.who.owner, request}).map(pin_view::of);
}

/// An FFS instance keeps hot data by a pin, which only its config may remove.
task<nothing> pin_service::unpin(const request_context& c, const remove_pin_request& q) {
  if (q.strict && !q.owner.value.empty() && !c.who.admin)
    co_return fail(errc::invalid_argument, "Only the operator may name the owner of a pin.", q.owner.value);
  const auto owner = c.who.admin && !q.owner.value.empty() ? q.owner : pins_as(c.who.owner);
  WEIR_CO_CHECK(check_not_kept(*newest(), owner, q.cid,
                               "Disable hot storage instead: `weir ffs push CID --set hot.enabled=false --override`."));
  const auto tenant = tenant_of(owner);
  bool was_fetching = false;
  WEIR_AWAIT_CHECK(c.commit([&](const records::reader& state) {
    auto t = remove_pin_fetches(state, tenant.value.empty() ? owner : ffs::owner_of(tenant), q.cid);
    was_fetching = was_fetching || (t && !t->empty());
    return t;
  }));
  crash_point("pin.fetches_removed");
  WEIR_AWAIT_RESULT(const auto removed, ask(service_timeout, parts_.keeper, remove_pin{owner, q.cid}));
  if (!removed && was_fetching && removed.error().code == errc::not_found)
    co_return nothing{};
  co_return removed;
}

task<public_root_view> pin_service::publish(const request_context& c, const add_public_root_request& q) {
  WEIR_CO_TRY(const auto target, choose_public_target(c, q));
  WEIR_AWAIT_CHECK(c.ask(target));
  WEIR_CO_TRY(const auto made, newest()->get<public_root>({target.cid, target.owner, target.content}));
  co_return public_root_view::of(made.value);
}

status pin_service::require_fetching() const {
  return parts_.keeper && parts_.worker.network ? status{} : not_in_this_role<keeper_actor>();
}

task<fetch_view> pin_service::queue_fetch(const request_context& c, const queue_fetch_request& q) {
  if (!q.fetch.name.empty())
    WEIR_CO_CHECK(check_name(q.fetch.name, content_options{}.max_name));
  WEIR_CO_CHECK(require_fetching());
  WEIR_AWAIT_CHECK(c.commit([&q](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_CHECK(add_fetch(state, q.fetch, t));
    return t;
  }));
  crash_point("fetch.queued");
  co_return fetch_view::of(q.fetch);
}

task<fetch_view> pin_service::await_fetch(const request_context& c, const await_fetch_request& q) {
  WEIR_TRY(const auto found, q.find(c.who, *newest()));
  const auto blocks = q.blocks.value_or(UINT64_MAX);
  if (found.value.is_finished() || found.value.blocks > blocks)
    return fetch_view::of(found.value);
  auto& waiting = waiters_[found.value.owner];
  if (waiting.size() >= await_fetch_request::max_per_owner)
    return fail(errc::overloaded, "Too many of your requests wait for fetches. Retry when one has finished.", {},
                std::to_string(await_fetch_request::max_per_owner));
  waiting.push_back({q.id, blocks, {}});
  return waiting.back().done.get_task();
}

void pin_service::on_event(const event& e) {
  const auto waiting = waiters_.find(e.owner);
  if (waiting == waiters_.end())
    return;
  const auto found = newest()->find<dag_fetch>({e.owner, e.subject});
  result<fetch_view> answer = found ? fail(errc::cancelled, "The fetch was cancelled.") : found.error();
  if (found && *found)
    answer = fetch_view::of((*found)->value);
  std::erase_if(waiting->second, [&](const fetch_waiter& waiter) {
    const bool is_due = waiter.id == e.subject && (!answer || answer->is_finished() || answer->blocks > waiter.blocks);
    if (is_due)
      waiter.done(answer);
    return is_due;
  });
  if (waiting->second.empty())
    waiters_.erase(waiting);
}

task<chunk> pin_service::fetch_block(const request_context& c, const fetch_block_request& q) {
  WEIR_CO_CHECK(require_fetching());
  const auto read = q.read ? q.read : std::make_shared<network_read>();
  auto read_here = [worker = parts_.worker, who = c.who, id = q.cid, read] {
    return worker.read_one(id, who.owner, who.admin, *read);
  };
  WEIR_AWAIT(const auto at_hand, c.run_blocking(pool_lane::transfer, read_here));
  if (at_hand)
    co_return *at_hand;
  if (waiting_reads_.size() >= max_waiting_reads || waiting_reads_.count(c.who.owner) >= max_waiting_reads_per_owner)
    co_return fail(errc::overloaded, "Too many reads are waiting for the network. Try again later.");
  const auto place = waiting_reads_.insert(c.who.owner);
  const auto request = [&](const auto& done) { read->session->fetch(q.cid, read->stop, done); };
  WEIR_AWAIT_RESULT(auto fetched, callback_task<bytes>(self(), request));
  waiting_reads_.erase(place);
  WEIR_CO_CHECK(fetched);
  chunk block{std::make_shared<const bytes>(*std::move(fetched))};
  auto read_on = [worker = parts_.worker, who = c.who, id = q.cid, read, block] {
    worker.note_read(id, *block, who.owner, who.admin, *read);
    return status{};
  };
  WEIR_AWAIT_CHECK(c.run_blocking(pool_lane::transfer, read_on));
  co_return block;
}

/// The fetches go first, so that none becomes a pin afterwards.
task<nothing> pin_service::remove_owned(const owner_id& owner) {
  static constexpr std::array removers{remove_fetches_of, remove_service_pins_of};
  for (const auto remove_some : removers)
    for (bool more = true; more;) {
      WEIR_AWAIT_CHECK(commit([&](const records::reader& state) {
        auto t = remove_some(state, owner);
        more = t && !t->empty();
        return t;
      }));
      crash_point("pins.owner_step");
    }
  while (parts_.keeper) {
    WEIR_CO_TRY(const auto left, pins_in(env().records(), {owner, {}, {}, 1}));
    if (left.empty())
      break;
    WEIR_AWAIT_CHECK(ask(service_timeout, parts_.keeper, remove_pin{owner, left.front().cid}));
    crash_point("pins.owner_step");
  }
  co_return nothing{};
}

} // namespace weir::ipfs
