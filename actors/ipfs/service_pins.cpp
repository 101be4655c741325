#include "actors/ipfs/service_pins.hpp"

#include "actors/ipfs/fetches.hpp"
#include "actors/store/content/changes.hpp"
#include "actors/store/holdings/usage.hpp"
#include "messages/types/text.hpp"
#include "storage/records/groups/transaction_batch.hpp"

#include <charconv>

namespace weir {

namespace {

/// Removes the content and the record. A content that is gone, locked or kept by FFS is left alone.
result<transaction_builder> remove_replaced_content(const records::reader& state,
                                                    const stored<replaced_content>& replaced,
                                                    const clock_reading& when) {
  content removed;
  auto t = remove(state, remove_content{replaced.value.owner, replaced.value.content}, when.now, when, removed);
  if (!t && t.error().code != errc::not_found && t.error().code != errc::precondition
      && t.error().code != errc::forbidden)
    return t;
  if (!t)
    t = transaction_builder{};
  t->remove(replaced);
  return t;
}

} // namespace

result<service_pin_status> status_of(const records::reader& state, const service_pin& pin) {
  WEIR_TRY(const auto fetch, state.find<dag_fetch>({pin.owner, pin.id}));
  if (fetch && fetch->value.state != fetch_state::done)
    return service_pin_status{fetch->value.state, fetch->value.problem.message};
  WEIR_TRY(const auto made, state.find<content>(content_id{pin.id}));
  if (made && made->value.state != content_state::removed)
    return service_pin_status{fetch_state::done, {}, made->value.dag_size};
  return service_pin_status{fetch_state::failed,
                            made ? "The content was removed." : "The fetch failed or was cancelled."};
}

std::string_view status_name(fetch_state state) {
  constexpr std::string_view names[] = {"queued", "pinning", "pinned", "failed"};
  return names[static_cast<std::size_t>(state)];
}

std::string request_id_of(const service_pin& pin) {
  return std::to_string(pin.created.value) + "-" + pin.id;
}

result<stored<service_pin>> find_service_pin(const records::reader& state, const owner_id& owner,
                                             const std::string& request_id) {
  unix_ms created;
  std::from_chars(request_id.data(), request_id.data() + request_id.size(), created.value);
  WEIR_TRY(auto found, state.find<service_pin>(records::table_of<service_pin>::key(owner, created)));
  if (!found || request_id_of(found->value) != request_id)
    return no_such("pin object", request_id.substr(0, 100));
  return *std::move(found);
}

status check_pin_name(std::string_view name) {
  constexpr std::size_t max_characters = 255;
  for (std::size_t count = 0; count < max_characters && !name.empty(); ++count)
    name.remove_prefix(std::max<std::size_t>(utf8_length(name), 1));
  return name.empty() ? status{} : fail(errc::invalid_argument, "`name` must be at most 255 characters long.");
}

status add_service_pin(const records::reader& state, service_pin& pin, const dag_fetch& fetch, transaction_builder& t) {
  auto after_newest = [&pin](const stored<service_pin>& newest) {
    pin.created.value = std::max(pin.created.value, newest.value.created.value + 1);
    return false;
  };
  WEIR_CHECK(state.each<service_pin>(after_newest, {records::encode_prefix(pin.owner), {}}));
  t.create(pin).say(event_kind::service_pin_added, pin.id, pin.owner, {records::fact("cid", pin.cid)});
  return add_fetch(state, fetch, t);
}

result<transaction_builder> remove_service_pin(const records::reader& state, const stored<service_pin>& pin,
                                               const content_id& successor, const clock_reading& when) {
  const auto& owner = pin.value.owner;
  const content_id id{pin.value.id};
  transaction_builder t;
  WEIR_TRY(auto made, state.find<content>(id));
  if (!made) {
    t.must_be_absent<content>(id); // The fetch may be about to create it.
  } else if (!successor.value.empty()) {
    t.create(replaced_content{owner, id, successor});
  } else {
    WEIR_TRY(t, remove(state, remove_content{owner, id}, when.now, when, made->value));
  }
  auto pass_on = [&](const stored<replaced_content>& earlier) {
    if (earlier.value.successor == id)
      t.update(earlier, replaced_content{owner, earlier.value.content, successor});
  };
  WEIR_CHECK(state.each<replaced_content>(pass_on, {records::encode_prefix(owner), {}}));
  WEIR_TRY(const auto fetch, state.find<dag_fetch>({owner, id.value}));
  if (fetch)
    remove_fetch(*fetch, t);
  t.remove(pin).say(event_kind::service_pin_removed, id.value, owner, {records::fact("cid", pin.value.cid)});
  return t;
}

result<std::vector<stored<replaced_content>>> replaced_by(const records::reader& state, const owner_id& owner,
                                                          const content_id& successor) {
  std::vector<stored<replaced_content>> found;
  auto visit = [&](stored<replaced_content> replaced) {
    if (replaced.value.successor == successor)
      found.push_back(std::move(replaced));
  };
  WEIR_CHECK(state.each<replaced_content>(visit, {records::encode_prefix(owner), {}}));
  return found;
}

result<transaction_builder> remove_next_replaced(const records::reader& state, const owner_id& owner,
                                                 const clock_reading& when) {
  std::optional<stored<replaced_content>> due;
  auto visit = [&](const stored<replaced_content>& replaced) {
    if (replaced.value.successor.value.empty() || state.get<content>(replaced.value.successor))
      due = replaced;
    return !due;
  };
  WEIR_CHECK(state.each<replaced_content>(visit, {records::encode_prefix(owner), {}}));
  return due ? remove_replaced_content(state, *due, when) : transaction_builder{};
}

result<transaction_builder> create_fetched(const records::reader& state, const records::record_store& local,
                                           const content& made, const clock_reading& when) {
  records::transaction_batch batch{state};
  WEIR_CHECK(batch.add(create_uncharged(batch, made)));
  WEIR_TRY(const auto replaced, replaced_by(state, made.owner, made.id));
  for (const auto& each : replaced)
    WEIR_CHECK(batch.add(remove_replaced_content(batch, each, when)));
  auto t = std::move(batch).take();
  WEIR_CHECK(accounts::charge(state, local, t));
  return t;
}

result<transaction_builder> remove_service_pins_of(const records::reader& state, const owner_id& owner) {
  constexpr std::size_t max_records = 1000;
  transaction_builder t;
  auto drop = [&t](const auto& record) { return t.remove(record).look().mutations.size() < max_records; };
  auto drop_pin = [&](const stored<service_pin>& pin) {
    t.say(event_kind::service_pin_removed, pin.value.id, owner, {records::fact("cid", pin.value.cid)});
    return drop(pin);
  };
  WEIR_CHECK(state.each<service_pin>(drop_pin, {records::encode_prefix(owner), {}}));
  if (t.empty())
    WEIR_CHECK(state.each<replaced_content>(drop, {records::encode_prefix(owner), {}}));
  return t;
}

} // namespace weir
