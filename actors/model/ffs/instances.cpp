#include "actors/model/ffs/instances.hpp"

#include <algorithm>

namespace weir::ffs {

using records::fact;

namespace {

error no_instance(const instance_id& id) {
  return fail(errc::not_found, "There is no such instance.", id.value);
}

/// The name of one that is being deleted is free.
bool has_name(const instance& i, const std::string& name) {
  return !i.deleting && i.name == name;
}

result<std::optional<stored<access_token>>> find_token(const records::reader& state, const instance_id& id,
                                                       const std::string& name) {
  std::optional<stored<access_token>> found;
  WEIR_CHECK(state.each<access_token>([&](stored<access_token> t) {
    if (t.value.instance == id && t.value.name == name && !t.value.revoked)
      found = std::move(t);
    return !found;
  }));
  return found;
}

} // namespace

status check_name(const std::string& name) {
  bool printable = std::all_of(name.begin(), name.end(), [](unsigned char c) { return c >= 0x20 && c != 0x7f; });
  if (name.empty() || name.size() > max_name || !printable)
    return fail(errc::invalid_argument, "The name must have 1 to 100 printable characters.", name,
                std::to_string(max_name));
  return {};
}

status check_rename(const records::reader& state, const instance& renamed) {
  WEIR_CHECK(check_name(renamed.name));
  bool taken = false;
  WEIR_CHECK(state.each<instance>([&](const stored<instance>& i) {
    taken = taken || (i.value.id != renamed.id && has_name(i.value, renamed.name));
  }));
  return taken ? status{fail(errc::already_exists, "An instance with this name already exists.", renamed.name)}
               : status{};
}

result<transaction_builder> create(const records::reader& state, const instance& made, const access_token& first) {
  transaction_builder t;
  std::size_t count = 0;
  bool taken = false, done = false;
  WEIR_CHECK(state.each<instance>([&](const stored<instance>& i) {
    ++count;
    done = done || i.value.id == made.id;
    taken = taken || has_name(i.value, made.name);
  }));
  if (done)
    return t;
  if (taken)
    return fail(errc::already_exists, "An instance with this name already exists.", made.name);
  if (count >= max_instances)
    return fail(errc::overloaded, "The node has reached its maximum number of instances.", {},
                std::to_string(max_instances));
  t.create(made);
  t.create(first);
  t.say(event_kind::instance_created, made.id.value, owner_of(made.id), {fact("name", made.name)});
  t.say(event_kind::token_created, first.name, owner_of(made.id), {fact("scopes", scopes_text(first.scopes))});
  return t;
}

result<instance> find(const records::reader& state, const instance_id& id) {
  WEIR_TRY(auto found, state.find<instance>(id));
  if (!found || found->value.deleting)
    return no_instance(id);
  return std::move(found->value);
}

status must_live(const records::reader& state, const instance_id& id, transaction_builder& t) {
  WEIR_TRY(auto found, state.find<instance>(id));
  if (!found || found->value.deleting)
    return no_instance(id);
  t.must_be_unchanged(*found);
  return {};
}

void wire(instance& what, const std::string& to) {
  if (what.scheduler == to)
    return;
  what.moved_from = what.scheduler;
  what.scheduler = to;
}

result<transaction_builder> move(const records::reader& state, const instance_id& id, const std::string& to) {
  transaction_builder t;
  WEIR_TRY(auto before, state.get<instance>(id));
  if (before.value.deleting)
    return no_instance(id);
  if (before.value.scheduler == to)
    return t;
  auto after = before.value;
  wire(after, to);
  t.update(before, after);
  t.say(event_kind::instance_changed, id.value, owner_of(id), {fact("scheduler", to)});
  return t;
}

result<std::vector<access_token>> tokens_of(const records::reader& state, const instance_id& id) {
  std::vector<access_token> all;
  WEIR_CHECK(state.each<access_token>([&](const stored<access_token>& t) {
    if (t.value.instance == id && !t.value.revoked)
      all.push_back(t.value);
  }));
  std::sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  return all;
}

result<transaction_builder> add_token(const records::reader& state, const access_token& made) {
  transaction_builder t;
  WEIR_CHECK(must_live(state, made.instance, t));
  WEIR_TRY(auto itself, state.find<access_token>(made.hash));
  if (itself)
    return t;
  WEIR_TRY(auto taken, find_token(state, made.instance, made.name));
  if (taken)
    return fail(errc::already_exists, "A token with this name already exists. Revoke it first.", made.name);
  t.create(made);
  t.say(event_kind::token_created, made.name, owner_of(made.instance), {fact("scopes", scopes_text(made.scopes))});
  return t;
}

result<transaction_builder> revoke_token(const records::reader& state, const instance_id& id, const std::string& name) {
  transaction_builder t;
  WEIR_TRY([[maybe_unused]] auto of, find(state, id));
  WEIR_TRY(auto found, find_token(state, id, name));
  if (!found)
    return fail(errc::not_found, "There is no such token.", name);
  t.remove(*found);
  t.say(event_kind::token_revoked, name, owner_of(id));
  return t;
}

} // namespace weir::ffs
