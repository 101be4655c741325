// The requests of the `pins` service that change pin objects.
#include "actors/ipfs/fetches.hpp"
#include "actors/ipfs/pins/pin_service.hpp"
#include "actors/model/accounts/user_limits.hpp"
#include "actors/model/contents/content_entries.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/store/content/upload.hpp"
#include "actors/store/holdings/usage.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir::ipfs {

namespace {

result<service_pin> checked_pin_object(const pin_object_fields& q) {
  constexpr std::size_t max_bytes = 64 << 10;
  WEIR_CHECK(check_pin_name(q.name));
  service_pin pin{.cid = q.cid, .name = q.name};
  std::size_t size = 0;
  for (const auto& origin : q.origins) {
    size += origin.size();
    if (std::ranges::count(pin.origins, origin) == 0)
      pin.origins.push_back(origin);
  }
  for (const auto& [key, value] : q.meta) {
    size += key.size() + value.size();
    pin.meta.push_back({key, value});
  }
  if (size > max_bytes || pin.meta.size() > service_pin::max_meta_entries)
    return fail(errc::too_large, "A pin object has at most 1000 entries in `meta`, and 64 KiB with its `origins`.");
  return pin;
}

} // namespace

task<pin_object_view> pin_service::add_object(const request_context& c, const add_pin_object_request& q) {
  return commit_object(c, q, {});
}

task<pin_object_view> pin_service::replace_object(const request_context& c, const replace_pin_object_request& q) {
  return commit_object(c, q, q.request_id);
}

task<pin_object_view> pin_service::commit_object(const request_context& c, const pin_object_fields& q,
                                                 std::string replaces) {
  WEIR_CO_CHECK(require_fetching());
  if (!c.who.instance.value.empty())
    co_return fail(errc::forbidden, "An FFS instance gets deals through its storage configs. Use a user's token.");
  WEIR_CO_TRY(auto request, checked_pin_object(q));
  WEIR_CO_TRY(auto fetch, new_fetch(c.who, env().world, *parts_.swarm, q.cid, request.origins, true)); // only hints
  fetch.name = check_name(q.name, upload_limits{}.name) ? q.name : "";
  fetch.is_public = authorize(c.who, allow::writer).ok(); // an upload-only key must not publish
  fetch.as_content = true;
  WEIR_CO_TRY(const auto into, newest()->find<collection>(q.collection));
  WEIR_CO_TRY(const auto limits, accounts::limits_of(*newest(), fetch.owner));
  const auto storage = first_choice(limits.storage, into ? into->value.storage : storage_choice::inherit);
  WEIR_CO_TRY(const bool is_warm, warm::resolves_to_warm(*newest(), env().archive.get(), storage));
  warm::inherit_storage(is_warm ? storage_choice::warm : storage, fetch.providers, fetch.copies);
  if (!fetch.is_public)
    fetch.encryption = into ? into->value.encryption : encryption_choice::inherit;
  request.owner = fetch.owner;
  request.id = fetch.id;
  // Requests of the same millisecond get different keys, so that their commits do not conflict.
  request.created = last_created_ = unix_ms{std::max(last_created_.value + 1, fetch.created.value)};
  service_pin added;
  auto build = [&](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto queued, state.find<dag_fetch>({fetch.owner, fetch.id}));
    if (queued) // An earlier attempt whose outcome was unknown has been committed.
      return t;
    if (!replaces.empty()) {
      WEIR_TRY(const auto old, find_service_pin(state, request.owner, replaces));
      WEIR_TRY(t, remove_service_pin(state, old, content_id{request.id}, clock_reading{env()}));
    }
    WEIR_CHECK(add_service_pin(state, added = request, fetch, t));
    if (!q.collection.value.empty())
      WEIR_CHECK(parts_.place_in_collection(state, c.who, content_id{fetch.id}, q, t));
    WEIR_CHECK(accounts::charge(state, env().records(), t));
    return t;
  };
  WEIR_AWAIT_CHECK(c.commit(build, {.patient = false}));
  crash_point("fetch.queued");
  co_return pin_object_view::of(added, {fetch_state::queued});
}

task<nothing> pin_service::remove_object(const request_context& c, const remove_pin_object_request& q) {
  return c.commit([this, &c, &q](const records::reader& state) -> result<transaction_builder> {
    WEIR_TRY(const auto pin, find_service_pin(state, c.who.owner, q.request_id));
    return remove_service_pin(state, pin, {}, clock_reading{env()});
  });
}

} // namespace weir::ipfs
