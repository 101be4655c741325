// IPNS names: keys, publishing and resolving. A record is committed before it is sent to the network.
#include "node/operations/routing/names.hpp"

#include "actors/ipfs/routing/name_renewer.hpp"
#include "adapters/routing/paths.hpp"
#include "node/operations/routing/routing_services.hpp"

#include <algorithm>

namespace weir::api::name_ops {

constexpr std::size_t max_names = 1024, max_label = 64;
constexpr std::int64_t max_lifetime_s = std::int64_t{10} * 365 * 24 * 3600;
constexpr const char* name_help = "An IPNS name (k51…) or a peer id.";

void name_view::describe(schema::builder& f) {
  f.named("IpnsRecord");
  f("name", name);
  f("value", value, "The path that the name points to.");
  f("sequence", sequence);
  f("expires", expires);
  f("ttl", ttl_s, "Seconds for which a resolver may cache the record.");
  f("renewed", renewed, "Whether this node signs the record again before it expires.");
  f("record", record, "The signed record.");
  f("peers", peers, "After publishing: the DHT peers and HTTP routers that accepted the record.").omit_empty();
}

void publish_request::describe(schema::builder& f) {
  f("path", path, "A CID, or a path in /ipfs or /ipns.").required();
  f("key", key, "The label or name of the key. The default is self, the node's own.");
  f("lifetime", lifetime_s, "How long each record is valid, 48h by default.")
      .in(schema::unit::seconds)
      .range(2, max_lifetime_s);
  f("ttl", ttl_s, "How long resolvers may cache it, 5m by default.").in(schema::unit::seconds).range(0, max_lifetime_s);
}

void put_request::describe(schema::builder& f) {
  f("name", name, name_help).required();
  f("record", record, "The signed record.").required();
}

void get_request::describe(schema::builder& f) {
  f("name", name, name_help).required();
}

void resolve_request::describe(schema::builder& f) {
  f("path", path, "An IPNS name or a DNSLink domain, with or without /ipns/ and a path below it.").required();
  f("oneStep", one_step, "Do not follow a name that points to another name.");
  f("noCache", no_cache, "Ignore cached answers.");
}

void resolution::describe(schema::builder& f) {
  f("path", path);
  f("ttl", ttl_s, "Seconds for which the answer may be cached.");
}

name_view view_of(const ipns_record& r) {
  return {r.name, r.value, r.sequence, r.expires, r.ttl_s, r.lifetime_s > 0, {r.data}, {}};
}

template <class Answer, class Message>
status ask_router(const context& c, const reply<Answer>& done, Message message) {
  return c.ask(done, routing::request_timeout, c.node->routing->parts.router, std::move(message));
}

status check_room(const records::reader& state, table_id table) {
  std::size_t count = 0;
  WEIR_CHECK(
      state.scan_raw(table, {}, [&](std::string_view, std::string_view, revision) { return ++count < max_names; }));
  if (count < max_names)
    return {};
  return fail(errc::too_large, "The node has too many IPNS keys or records. Remove one first.", {},
              std::to_string(max_names));
}

/// Commits the record that `make` derives from the stored one, and then announces it. A failed announcement is not an
/// error, because the announcer repeats it.
status store_and_announce(const context& c, const std::string& name, const reply<name_view>& done,
                          const std::function<result<ipns_record>(const ipns_record* before)>& make) {
  const auto announce = [c, done](const ipns_record& record) {
    const reply<routing::announced> sent{[done, record](const error* failure, const void* answer) {
      auto view = view_of(record);
      view.peers = failure != nullptr ? 0 : static_cast<const routing::announced*>(answer)->peers;
      done(view);
    }};
    return ask_router(c, sent, routing::announce{{}, record});
  };
  return c.commit(done.after<ipns_record>(announce),
                  [name, make](const records::reader& newest, ipns_record& record) -> result<transaction_builder> {
                    WEIR_TRY(const auto before, newest.find<ipns_record>(name));
                    if (!before)
                      WEIR_CHECK(check_room(newest, table_id::ipns_records));
                    WEIR_TRY(record, make(before ? &before->value : nullptr));
                    transaction_builder t;
                    if (!before || before->value.data != record.data)
                      routing::store_name(t, before, record);
                    return t;
                  });
}

struct key_view {
  std::string label, name;
  void describe(schema::builder& f) {
    f.named("IpnsKey");
    f("label", label);
    f("name", name, "The IPNS name that the key signs.");
  }
};

/// Replies when the key that `self` stands for exists.
status ensure_cluster_key(const context& c, const reply<nothing>& done);

/// Creates the node's own key if there is none, so it runs in the background.
result<routing_list<key_view>> all_keys(const context& c) {
  WEIR_TRY(auto own, c.node->routing->keys->own_name());
  WEIR_TRY(const auto shared, c.newest()->find<ipns_key>(cluster_key_label));
  routing_list<key_view> keys{{{"self", c.balanced && shared ? shared->value.name : own}}};
  WEIR_CHECK(c.newest()->each<ipns_key>([&](const stored<ipns_key>& key) {
    keys.items.push_back({key.value.label, key.value.name});
  }));
  return keys;
}

result<std::string> name_of_key(const context& c, const std::string& key) {
  WEIR_TRY(const auto keys, all_keys(c));
  const auto name = routing::canonical_name(key).value_or({});
  for (const auto& known : keys.items)
    if (known.label == key || known.name == name)
      return known.name;
  return fail(errc::not_found, "There is no such IPNS key. `weir name key ls` lists them.", key);
}

/// The sequence number continues from the newest record. The network is asked for that only if none is stored.
status publish_as(const context& c, const ipns_record& content, const reply<name_view>& done) {
  const reply<ipns_record> found{[c, content, done](const error* failure, const void* answer) {
    const auto first = failure != nullptr ? 0 : static_cast<const ipns_record*>(answer)->sequence + 1;
    const auto started = store_and_announce(c, content.name, done, [c, content, first](const ipns_record* before) {
      auto record = content;
      record.sequence = std::max(first, before != nullptr ? before->sequence + 1 : 0);
      record.expires = unix_ms{c.node->clock().value + std::int64_t{1000} * record.lifetime_s};
      return c.node->routing->keys->sign(std::move(record));
    });
    if (!started)
      done(started.error());
  }};
  return ask_router(c, found, routing::get_record{content.name, false});
}

status publish(const context& c, const publish_request& q, const reply<name_view>& done) {
  WEIR_TRY(const auto path, routing::content_path::parse(q.path, "/ipfs/"));
  if (q.lifetime_s < 2)
    return fail(errc::invalid_argument, "`lifetime` must be at least 2 seconds.", std::to_string(q.lifetime_s));
  const auto sign = [c, q, value = path.text(), done](const std::string& name) {
    return publish_as(c, {.name = name, .value = value, .ttl_s = q.ttl_s, .lifetime_s = q.lifetime_s}, done);
  };
  const auto find_key = [c, key = q.key, found = done.after<std::string>(sign)](nothing) {
    return c.in_background(found, false, [c, key] { return name_of_key(c, key); });
  };
  return q.key == "self" ? ensure_cluster_key(c, done.after<nothing>(find_key)) : find_key({});
}

status put(const context& c, const put_request& q, const reply<name_view>& done) {
  WEIR_TRY(const auto name, routing::canonical_name(q.name));
  const auto now = c.node->clock();
  WEIR_TRY(const auto given, routing::read_record(name, q.record.data, now));
  return store_and_announce(c, name, done, [given, now](const ipns_record* before) -> result<ipns_record> {
    if (before != nullptr && before->expires.value > now.value && before->supersedes(given))
      return fail(errc::precondition,
                  "The node has a newer record of this name. Sign one with a higher sequence number.",
                  std::to_string(given.sequence), std::to_string(before->sequence));
    auto record = given;
    record.lifetime_s = before != nullptr ? before->lifetime_s : 0;
    return record;
  });
}

status get(const context& c, const get_request& q, const reply<name_view>& done) {
  return ask_router(c, done.from<ipns_record>(view_of), routing::get_record{q.name, false});
}

status resolve(const context& c, const resolve_request& q, const reply<resolution>& done) {
  const auto convert = [](const routing::resolved_path& to) { return resolution{to.path, to.ttl_s}; };
  return ask_router(c, done.from<routing::resolved_path>(convert),
                    routing::resolve_path{q.path, !q.one_step, !q.no_cache});
}

result<routing_list<name_view>> list(const context& c, const no_request&) {
  routing_list<name_view> names;
  WEIR_CHECK(
      c.newest()->each<ipns_record>([&](const stored<ipns_record>& r) { names.items.push_back(view_of(r.value)); }));
  return names;
}

status remove(const context& c, const get_request& q, const reply<nothing>& done) {
  WEIR_TRY(const auto name, routing::canonical_name(q.name));
  return c.commit(done, [name](const records::reader& newest, nothing&) -> result<transaction_builder> {
    WEIR_TRY(const auto record, newest.find<ipns_record>(name));
    if (!record)
      return no_such("IPNS record", name);
    transaction_builder t;
    routing::remove_name(t, *record);
    return t;
  });
}

status list_keys(const context& c, const no_request&, const reply<routing_list<key_view>>& done) {
  const auto list = [c, done](nothing) { return c.in_background(done, false, [c] { return all_keys(c); }); };
  return ensure_cluster_key(c, done.after<nothing>(list));
}

struct key_request {
  std::string label;
  void describe(schema::builder& f) { f("label", label, "The label of the key.").required(); }
};

status check_new_label(const records::reader& state, const std::string& label) {
  const auto allowed = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.'; };
  if (label.size() > max_label || label.starts_with('.') || !std::ranges::all_of(label, allowed)
      || routing::canonical_name(label))
    return fail(errc::invalid_argument,
                "`label` must have 1 to 64 letters, digits, dots, hyphens or underscores. It must not begin with a dot "
                "or be an IPNS name.",
                label);
  WEIR_TRY(const auto taken, state.find<ipns_key>(label));
  if (taken || label == "self")
    return fail(errc::already_exists, "An IPNS key has this label. Choose another.", label);
  return check_room(state, table_id::ipns_keys);
}

/// The file is written first, so that no record names a key that does not exist.
status create_key(const context& c, const key_request& q, const reply<key_view>& done) {
  WEIR_CHECK(check_new_label(*c.newest(), q.label));
  const auto commit = [c, label = q.label, done](const std::string& name) {
    return c.commit(done,
                    [c, label, name](const records::reader& newest, key_view& made) -> result<transaction_builder> {
                      made = {label, name};
                      transaction_builder t;
                      WEIR_TRY(const auto existing, newest.find<ipns_key>(label));
                      if (existing && existing->value.name == name)
                        return t;
                      WEIR_CHECK(check_new_label(newest, label));
                      t.create(ipns_key{label, name, c.node->clock()});
                      t.say(event_kind::name_key_created, name, operator_owner, {{"label", label}});
                      return t;
                    });
  };
  return c.in_background(done.after<std::string>(commit), false, [c] { return c.node->routing->keys->create(); });
}

status ensure_cluster_key(const context& c, const reply<nothing>& done) {
  if (!c.balanced || !c.node->cluster || c.newest()->get<ipns_key>(cluster_key_label)) {
    done(nothing{});
    return {};
  }
  const reply<key_view> created{[done](const error* failure, const void*) {
    failure != nullptr && failure->code != errc::already_exists ? done(*failure) : done(nothing{});
  }};
  return create_key(c, {cluster_key_label}, created);
}

status remove_key(const context& c, const key_request& q, const reply<nothing>& done) {
  if (q.label == "self")
    return fail(errc::invalid_argument, "The key `self` is the node's identity and cannot be removed.");
  const auto remove_file = [c](const std::string& name) -> result<nothing> {
    WEIR_CHECK(c.node->routing->keys->remove(name));
    return nothing{};
  };
  return c.commit(done.from<std::string>(remove_file),
                  [label = q.label](const records::reader& newest, std::string& name) -> result<transaction_builder> {
                    WEIR_TRY(const auto key, newest.find<ipns_key>(label));
                    if (!key)
                      return no_such("IPNS key", label);
                    name = key->value.name;
                    WEIR_TRY(const auto record, newest.find<ipns_record>(name));
                    transaction_builder t;
                    if (record)
                      routing::remove_name(t, *record);
                    t.remove(*key).say(event_kind::name_key_removed, name, operator_owner, {{"label", label}});
                    return t;
                  });
}

operations table() {
  return {
      define<list>("names.list", "GET /names", allow::admin, "List the IPNS records that this node keeps published."),
      define<publish>("names.publish", "POST /names", allow::admin, "Point an IPNS name at a path.",
                      {.description = "The node renews the record until it is replaced or removed."}),
      define<resolve>("names.resolve", "GET /names/resolve", allow::reader,
                      "Resolve an IPNS name or a DNSLink domain."),
      define<get>("names.get", "GET /names/{name}", allow::reader, "Find the newest record of an IPNS name."),
      define<put>("names.put", "PUT /names/{name}", allow::admin,
                  "Store and publish an IPNS record that is already signed."),
      define<remove>("names.remove", "DELETE /names/{name}", allow::admin, "Stop publishing an IPNS record.",
                     {.description = "Peers keep their copies until those expire."}),
      define<list_keys>("names.keys.list", "GET /name-keys", allow::admin, "List the IPNS keys."),
      define<create_key>("names.keys.create", "POST /name-keys", allow::admin, "Create an IPNS key.", {.status = 201}),
      define<remove_key>("names.keys.remove", "DELETE /name-keys/{label}", allow::admin,
                         "Delete an IPNS key and its record. Its name can never be published again."),
  };
}

} // namespace weir::api::name_ops
