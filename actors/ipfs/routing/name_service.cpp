#include "actors/ipfs/routing/name_service.hpp"

#include "actors/ipfs/routing/name_requests.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir::routing {

void store_name(transaction_builder& t, const std::optional<stored<ipns_record>>& before, const ipns_record& record) {
  before ? t.update(*before, record) : t.create(record);
  t.say(event_kind::name_published, record.name, operator_owner, {{"sequence", std::to_string(record.sequence)}});
}

void remove_name(transaction_builder& t, const stored<ipns_record>& record) {
  t.remove(record).say(event_kind::name_removed, record.value.name, operator_owner);
}

namespace name_rules {

constexpr std::size_t max_names = 1024, max_label = 64;
constexpr unsigned max_publish_attempts = 100;
constexpr std::chrono::milliseconds sequence_check_retry = std::chrono::minutes{1};

using stored_name = std::optional<stored<ipns_record>>;

status check_room(const records::reader& state, table_id table) {
  std::size_t count = 0;
  WEIR_CHECK(
      state.scan_raw(table, {}, [&](std::string_view, std::string_view, revision) { return ++count < max_names; }));
  if (count < max_names)
    return {};
  return fail(errc::too_large, "The node has too many IPNS keys or records. Remove one first.", {},
              std::to_string(max_names));
}

/// The transaction is empty if the record is stored already.
result<transaction_builder> replace_name(const records::reader& state, const stored_name& before,
                                         const ipns_record& record) {
  transaction_builder t;
  if (!before)
    WEIR_CHECK(check_room(state, table_id::ipns_records));
  if (!before || before->value.data != record.data)
    store_name(t, before, record);
  return t;
}

/// Stores a record that was signed as the successor of `base`, unless the name has changed since. `is_stored` says so.
result<transaction_builder> succeed_name(const records::reader& state, const stored_name& base,
                                         const ipns_record& record, bool& is_stored) {
  WEIR_TRY(const auto current, state.find<ipns_record>(record.name));
  const auto data_of = [](const stored_name& name) { return name ? name->value.data : bytes{}; };
  is_stored = data_of(current) == data_of(base) || data_of(current) == record.data;
  return is_stored ? replace_name(state, current, record) : transaction_builder{};
}

result<std::uint64_t> next_sequence(const result<ipns_record>& on_network, const stored_name& own,
                                    const std::optional<std::uint64_t>& chosen) {
  if (!on_network && !own)
    return chosen.value_or(0);
  const auto highest = std::max(on_network ? on_network->sequence : 0, own ? own->value.sequence : 0);
  const auto sequence = chosen.value_or(highest + 1);
  if (sequence <= highest)
    return fail(errc::precondition, "`sequence` must be higher than that of the newest record of this name.",
                std::to_string(sequence), std::to_string(highest));
  return sequence;
}

class name_service : public service {
public:
  explicit name_service(routing_parts parts)
      : service{{.events = {event_kind::name_published},
                 .parallel = 4,
                 .retries = {.first = std::chrono::minutes{1}, .max = std::chrono::minutes{10}}}},
        parts_{std::move(parts)} {
    serve(&name_service::publish);
    serve(&name_service::put);
    serve(&name_service::remove);
    serve(&name_service::list_keys);
    serve(&name_service::create_key);
    serve(&name_service::import_key);
    serve(&name_service::export_key);
    serve(&name_service::remove_key);
  }

private:
  status start(const records::reader& state) override {
    return state.each<ipns_record>([this](const stored<ipns_record>& r) { mark(r.value.name); });
  }

  void on_event(const event& e) override { mark(e.subject); }

  /// A renewal, or a change that came first, leads to the next pass through its event.
  task<nothing> reconcile(const std::string& name) override {
    if (unchecked_.contains(name))
      WEIR_AWAIT_CHECK(check_sequence(name));
    WEIR_CO_TRY(const auto before, newest()->find<ipns_record>(name));
    if (!before)
      co_return nothing{};
    const auto lifetime_ms = std::int64_t{1000} * before->value.lifetime_s;
    if (const unix_ms due{before->value.expires.value - lifetime_ms / 2}; due > now()) {
      mark_at(name, due);
    } else if (lifetime_ms == 0) {
      WEIR_AWAIT_CHECK(commit([&](const records::reader& state) -> result<transaction_builder> {
        transaction_builder t;
        WEIR_TRY(const auto current, state.find<ipns_record>(name));
        if (current && current->value.data == before->value.data)
          remove_name(t, *current);
        return t;
      }));
    } else {
      WEIR_AWAIT(const auto renewed, sign(before->value));
      bool is_stored = false;
      WEIR_AWAIT_CHECK(
          commit([&](const records::reader& state) { return succeed_name(state, before, renewed, is_stored); }));
      crash_point("name.stored");
    }
    co_return nothing{};
  }

  /// Gives a record that was published without a network a higher sequence number if peers turn out to have a newer
  /// one, as they do after a restore.
  task<nothing> check_sequence(std::string name) {
    const get_record request{name, false};
    WEIR_AWAIT_RESULT(const auto known, ask(request_timeout, parts_.router, request));
    WEIR_CO_TRY(const auto before, newest()->find<ipns_record>(name));
    const auto published = unchecked_.find(name);
    const bool is_current = before && published != unchecked_.end() && published->second == before->value.sequence;
    if (is_current && !known && known.error().code != errc::not_found) {
      mark_at(name, unix_ms{now().value + sequence_check_retry.count()});
      co_return nothing{};
    }
    if (is_current && known && known->supersedes(before->value) && known->sequence < UINT64_MAX) {
      auto raised = before->value;
      raised.sequence = known->sequence + 1;
      WEIR_AWAIT(const auto record, sign(raised));
      bool is_stored = false;
      WEIR_AWAIT_CHECK(
          commit([&](const records::reader& state) { return succeed_name(state, before, record, is_stored); }));
      if (!is_stored)
        co_return nothing{};
    }
    unchecked_.erase(name);
    co_return nothing{};
  }

  /// Signs the record for a whole lifetime from now.
  task<ipns_record> sign(ipns_record record) const {
    record.expires = unix_ms{now().value + std::int64_t{1000} * record.lifetime_s};
    return run_blocking(pool_lane::file, [signer = parts_.sign, record] { return signer(record); });
  }

  /// A failed announcement is not an error, because the announcer repeats it.
  task<name_view> announce_stored(ipns_record record) const {
    crash_point("name.stored");
    WEIR_AWAIT_RESULT(const auto sent, ask(request_timeout, parts_.router, announce{{}, record}));
    auto view = name_view::of(record);
    view.peers = sent ? sent->peers : 0;
    co_return view;
  }

  /// The sequence number continues from the newest record. Peers can have a newer one than this node: after a restore,
  /// or when the key is also used elsewhere.
  task<name_view> publish(const request_context& c, const publish_name_request& q) {
    WEIR_CO_TRY(const auto path, parts_.names.canonical_path(q.path));
    if (q.lifetime_s < 2)
      co_return fail(errc::invalid_argument, "`lifetime` must be at least 2 seconds.", std::to_string(q.lifetime_s));
    WEIR_AWAIT(const auto name, name_of_key(c, q));
    const get_record request{name, false};
    WEIR_AWAIT_RESULT(const auto known, ask(request_timeout, parts_.router, request));
    for (unsigned attempt = 0; attempt < max_publish_attempts; ++attempt) {
      WEIR_CO_TRY(const auto before, newest()->find<ipns_record>(name));
      WEIR_CO_TRY(const auto sequence, next_sequence(known, before, q.sequence));
      WEIR_AWAIT(
          const auto record,
          sign({.name = name, .value = path, .sequence = sequence, .ttl_s = q.ttl_s, .lifetime_s = q.lifetime_s}));
      bool is_stored = false;
      WEIR_AWAIT_CHECK(
          c.commit([&](const records::reader& state) { return succeed_name(state, before, record, is_stored); }));
      if (is_stored) {
        unchecked_.erase(name);
        if (!known && known.error().code != errc::not_found && !q.sequence) {
          unchecked_[name] = sequence;
          mark(name);
        }
        WEIR_AWAIT(auto view, announce_stored(record));
        co_return view;
      }
    }
    co_return fail(errc::conflict, "Other requests keep publishing this name. Retry later.", name);
  }

  task<name_view> put(const request_context& c, const put_name_request& q) {
    WEIR_CO_TRY(const auto name, parts_.names.canonical_name(q.name));
    WEIR_CO_TRY(auto record, parts_.names.read_record(name, q.record.data, now()));
    WEIR_AWAIT_CHECK(c.commit([&](const records::reader& state) -> result<transaction_builder> {
      WEIR_TRY(const auto before, state.find<ipns_record>(name));
      if (before && before->value.expires > now() && before->value.supersedes(record))
        return fail(errc::precondition,
                    "The node has a newer record of this name. Sign one with a higher sequence number.",
                    std::to_string(record.sequence), std::to_string(before->value.sequence));
      record.lifetime_s = before ? before->value.lifetime_s : 0;
      return replace_name(state, before, record);
    }));
    WEIR_AWAIT(auto view, announce_stored(record));
    co_return view;
  }

  task<nothing> remove(const request_context& c, const remove_name_request& q) {
    WEIR_TRY(const auto name, parts_.names.canonical_name(q.name));
    return c.commit([name](const records::reader& state) -> result<transaction_builder> {
      WEIR_TRY(const auto record, state.find<ipns_record>(name));
      if (!record)
        return no_such("IPNS record", name);
      transaction_builder t;
      remove_name(t, *record);
      return t;
    });
  }

  task<std::string> name_of_key(const request_context& c, const publish_name_request& q) {
    const list_name_keys_request request{q.balanced && q.key == "self"};
    WEIR_AWAIT(const auto keys, list_keys(c, request));
    const auto name = parts_.names.canonical_name(q.key).value_or({});
    for (const auto& known : keys.items)
      if (known.label == q.key || known.name == name)
        co_return known.name;
    co_return fail(errc::not_found, "There is no such IPNS key. `weir name key ls` lists them.", q.key);
  }

  task<routing_list<key_view>> list_keys(const request_context& c, const list_name_keys_request& q) {
    if (q.balanced && env().cluster && !newest()->get<ipns_key>(cluster_key_label)) {
      const create_name_key_request request{{cluster_key_label}};
      WEIR_AWAIT_RESULT(const auto created, create_key(c, request));
      if (!created && created.error().code != errc::already_exists)
        co_return created.error();
    }
    WEIR_AWAIT(const auto own, run_blocking(pool_lane::file, parts_.names.own_name));
    routing_list<key_view> keys{{{"self", own}}};
    WEIR_CO_CHECK(newest()->each<ipns_key>([&](const stored<ipns_key>& key) {
      if (q.balanced && key.value.label == cluster_key_label)
        keys.items.front().name = key.value.name;
      keys.items.push_back({key.value.label, key.value.name});
    }));
    co_return keys;
  }

  status check_new_label(const records::reader& state, const std::string& label) const {
    const auto allowed = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.'; };
    if (label.size() > max_label || label.starts_with('.') || !std::ranges::all_of(label, allowed)
        || parts_.names.canonical_name(label))
      return fail(errc::invalid_argument,
                  "`label` must have 1 to 64 letters, digits, dots, hyphens or underscores. It must not begin with a "
                  "dot or be an IPNS name.",
                  label);
    WEIR_TRY(const auto taken, state.find<ipns_key>(label));
    if (taken || label == "self")
      return fail(errc::already_exists, "An IPNS key has this label. Choose another.", label);
    return check_room(state, table_id::ipns_keys);
  }

  /// The file is written first, so that no record names a key that does not exist.
  task<key_view> create_key(const request_context& c, const create_name_key_request& q) {
    WEIR_CO_CHECK(check_new_label(*newest(), q.label));
    WEIR_AWAIT(const auto name, run_blocking(pool_lane::file, parts_.names.create_key));
    WEIR_AWAIT(auto key, list_key(c, q.label, name));
    co_return key;
  }

  /// Two labels must not share a name, because removing either would delete the file of both.
  status check_new_key(const records::reader& state, const std::string& label, const std::string& name) const {
    std::string other;
    WEIR_CHECK(state.each<ipns_key>([&](const stored<ipns_key>& key) {
      if (key.value.name == name)
        other = key.value.label;
    }));
    if (other.empty())
      return check_new_label(state, label);
    return other == label ? status{} : fail(errc::already_exists, "The node has this key under another label.", other);
  }

  /// Commits the record of a key whose file has been written.
  task<key_view> list_key(const request_context& c, std::string label, std::string name) {
    crash_point("name.key_written");
    WEIR_AWAIT_CHECK(c.commit([&](const records::reader& state) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(const auto existing, state.find<ipns_key>(label));
      if (existing && existing->value.name == name)
        return t;
      WEIR_CHECK(check_new_key(state, label, name));
      t.create(ipns_key{label, name, now()});
      t.say(event_kind::name_key_created, name, operator_owner, {{"label", label}});
      return t;
    }));
    co_return key_view{label, name};
  }

  task<key_view> import_key(const request_context& c, const import_name_key_request& q) {
    WEIR_CO_TRY(const auto name, parts_.names.name_of_key(q.secret.data));
    WEIR_AWAIT(const auto own, run_blocking(pool_lane::file, parts_.names.own_name));
    if (name == own)
      co_return fail(errc::already_exists, "The node has this key under another label.", "self");
    WEIR_CO_CHECK(check_new_key(*newest(), q.label, name));
    WEIR_AWAIT_CHECK(run_blocking(pool_lane::file, std::bind_front(parts_.names.import_key, q.secret.data)));
    WEIR_AWAIT(auto key, list_key(c, q.label, name));
    co_return key;
  }

  task<exported_name_key> export_key(const request_context& /* c */, const export_name_key_request& q) {
    if (q.label == "self")
      co_return fail(errc::invalid_argument, "The key `self` is the node's identity. Copy the file swarm.key instead.");
    WEIR_CO_TRY(const auto key, newest()->find<ipns_key>(q.label));
    if (!key)
      co_return no_such("IPNS key", q.label);
    exported_name_key exported{{q.label, key->value.name}, {}};
    WEIR_AWAIT(exported.secret.data,
               run_blocking(pool_lane::file, std::bind_front(parts_.names.export_key, exported.name)));
    co_return exported;
  }

  task<nothing> remove_key(const request_context& c, const remove_name_key_request& q) {
    if (q.label == "self")
      co_return fail(errc::invalid_argument, "The key `self` is the node's identity and cannot be removed.");
    std::string name;
    WEIR_AWAIT_CHECK(c.commit([&](const records::reader& state) -> result<transaction_builder> {
      WEIR_TRY(const auto key, state.find<ipns_key>(q.label));
      if (!key)
        return no_such("IPNS key", q.label);
      name = key->value.name;
      WEIR_TRY(const auto record, state.find<ipns_record>(name));
      transaction_builder t;
      if (record)
        remove_name(t, *record);
      t.remove(*key).say(event_kind::name_key_removed, name, operator_owner, {{"label", q.label}});
      return t;
    }));
    crash_point("name.key_unlisted");
    WEIR_AWAIT_CHECK(run_blocking(pool_lane::file, std::bind_front(parts_.names.remove_key, name)));
    co_return nothing{};
  }

  routing_parts parts_;
  /// The sequence numbers of the names that were published while no peer answered. A restart forgets them.
  std::map<std::string, std::uint64_t> unchecked_;
};

} // namespace name_rules

std::shared_ptr<service> make_name_service(routing_parts parts) {
  return std::make_shared<name_rules::name_service>(std::move(parts));
}

} // namespace weir::routing
