#include "node/api/kubo/server.hpp"

#include "adapters/http/guard.hpp"
#include "adapters/http/multipart.hpp"
#include "messages/support/log.hpp"
#include "messages/types/text.hpp"
#include "node/api/core/body_budget.hpp"
#include "node/api/kubo/command.hpp"
#include "node/api/kubo/options.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "node/operations/routing/routing_services.hpp"

#include <algorithm>

namespace weir::api {

const kubo::command_table& kubo::all_commands() {
  static const auto all = [] {
    command_table found;
    for (const auto& group : {read_commands(), dag_commands(), import_commands(), pin_commands(), node_commands(),
                              network_commands(), routing_commands(), key_commands()})
      found.insert(found.end(), group.begin(), group.end());
    return found;
  }();
  return all;
}

namespace kubo::server {

struct listener_state {
  std::multiset<owner_id> running, fetching;            ///< the owner of each call
  std::set<std::pair<std::string, std::string>> logged; ///< commands with the options that they have ignored
};

const command_definition* find_command(const command_overrides& overrides, std::string_view name) {
  if (const auto own = std::ranges::find(overrides.commands, name, &command_definition::name);
      own != overrides.commands.end())
    return &*own;
  if (overrides.others)
    return nullptr;
  const auto& all = all_commands();
  const auto found = std::ranges::find(all, name, &command_definition::name);
  return found == all.end() ? nullptr : &*found;
}

/// As in Kubo, a last segment that names no subcommand is the first argument. Returns null for an unknown command.
const command_definition* route(const command_overrides& overrides, std::string_view path,
                                std::vector<std::string>& arguments) {
  constexpr std::string_view prefix = "/api/v0/";
  if (!path.starts_with(prefix))
    return nullptr;
  path = path.substr(prefix.size(), path.find_last_not_of('/') + 1 - prefix.size());
  const auto slash = path.rfind('/');
  if (const auto* whole = find_command(overrides, path); whole != nullptr || slash == path.npos)
    return whole;
  const auto* parent = find_command(overrides, path.substr(0, slash));
  arguments.emplace_back(path.substr(slash + 1));
  return parent != nullptr && parent->max_arguments > 0 && cid::parse(arguments.back()) ? parent : nullptr;
}

/// Counts one call in one of the listener's groups.
struct call_slot {
  std::shared_ptr<listener_state> listener;
  owner_id owner;
  std::shared_ptr<void> place{}; ///< points to the group

  /// An owner may have as many calls in a group as are left for all others.
  status join(std::multiset<owner_id>& group) {
    constexpr std::size_t max_calls = 512;
    if (place.get() == &group)
      return {};
    if (group.count(owner) + group.size() >= max_calls)
      return fail(errc::overloaded, "Too many commands are running. Retry later.");
    place = {&group, [at = group.insert(owner)](std::multiset<owner_id>* from) { from->erase(at); }};
    return {};
  }
};

status take_slot(const std::shared_ptr<listener_state>& listener, command& c) {
  const auto slot = std::make_shared<call_slot>(call_slot{listener, c.http.who.owner});
  c.slot = slot;
  c.before_fetch = [weak = std::weak_ptr{slot}] {
    const auto held = weak.lock();
    return held ? held->join(held->listener->fetching) : status{};
  };
  return slot->join(listener->running);
}

/// Applies the option `timeout`, or `dht-timeout` of a lookup. The timer does nothing once the last copy of the command
/// has gone.
status start_timeout(command& c, const command_definition& definition) {
  struct timed_call {
    command call;
    std::stop_source expired{};
  };
  WEIR_TRY(auto seconds, c.seconds("timeout"));
  if (definition.name == "resolve" || definition.name == "name/resolve") {
    WEIR_TRY(const auto lookup, c.seconds("dht-timeout", "dhtt"));
    if (lookup.value_or(0) > 0 && (seconds.value_or(0) <= 0 || *lookup < *seconds))
      seconds = lookup;
  }
  if (seconds.value_or(0) <= 0)
    return {};
  const auto timed = std::make_shared<timed_call>(timed_call{c});
  c.slot = timed;
  c.timed_out = timed->expired.get_token();
  const auto time = std::chrono::ceil<std::chrono::milliseconds>(std::chrono::duration<double>{*seconds});
  run_after(c.http.self, c.http.node->commits.timer, time,
            [weak = std::weak_ptr{timed}, reads_body = definition.body == body_use::stream] {
              const auto running = weak.lock();
              if (!running || !running->call.http.x->open())
                return;
              if (reads_body || running->call.http.x->begun()) // Only a broken connection stops those.
                running->call.http.x->abort();
              else
                running->call.fail(fail(errc::timeout, "context deadline exceeded")); // Clients look for these words.
              running->expired.request_stop();
            });
  return {};
}

result<cid_encoder> encoder_of(const command& c) {
  const auto name = c.option("cid-base").value_or("");
  WEIR_TRY(const bool upgrades, c.flag("upgrade-cidv0-in-output", !name.empty()));
  if (name.empty() && !upgrades)
    return cid_encoder{};
  WEIR_TRY(const auto base, parse_base("cid-base", name.empty() ? "base32" : name));
  return cid_encoder{base, !upgrades};
}

/// Lets the pages of --kubo-origins read the response. Returns true if it has answered a preflight.
bool allow_origin(command& c) {
  const auto& request = c.http.x->request();
  const auto& allowed = c.http.node->options.kubo_origins;
  const std::string origin{request.header("Origin").value_or("")};
  if (std::ranges::find(allowed, origin) == allowed.end())
    return false;
  c.extra_fields = {{"Access-Control-Allow-Origin", origin},
                    {"Access-Control-Expose-Headers", "Warning, X-Chunked-Output, X-Content-Length, X-Stream-Output"},
                    {"Vary", "Origin"}};
  if (request.verb != http::method::options)
    return false;
  http::response preflight{204, c.extra_fields, {}};
  preflight.fields.add("Access-Control-Allow-Methods", "POST");
  preflight.fields.add("Access-Control-Allow-Headers",
                       "Authorization, Content-Type, Range, User-Agent, X-Requested-With");
  preflight.fields.add("Access-Control-Allow-Private-Network", "true");
  preflight.fields.add("Access-Control-Max-Age", "600");
  c.http.x->respond(std::move(preflight));
  return true;
}

/// Refuses the options that the command cannot apply, and reports those that it ignores.
status apply_option_rules(command& c, std::string_view name, std::string_view more_applied, listener_state& listener) {
  constexpr std::size_t max_logged = 64;
  // Kubo sends a stream of bytes as it is, whatever the encoding.
  const auto applied = std::string{more_applied} + (c.sends_bytes ? " encoding enc" : "");
  WEIR_TRY(auto ignored, check_options(name, c.http.x->request().params, applied));
  if (const auto base = c.option("ipns-base"); base && base != "b58mh" && base != "v0")
    WEIR_CHECK(parse_base("ipns-base", *base)); // before the command has changed anything
  WEIR_TRY(const bool local, c.flag("local", false, "L"));
  WEIR_TRY(const bool offline, c.flag("offline", local && more_applied.empty())); // ipfs-cluster has another `local`
  const auto& node = *c.http.node;
  c.may_fetch = !offline && (node.ipfs->host || !node.options.fetch_gateways.empty());
  if (offline && (name.starts_with("routing/find") || name == "routing/provide"))
    return fail(errc::invalid_argument, "This command needs the network. Leave out the option `offline`.");
  if (offline && node.routing->parts.announces_names && (name.starts_with("name/") || name.starts_with("routing/")))
    ignored.emplace_back("offline");
  const auto names = join_with(ignored, ", ");
  if (!names.empty())
    c.extra_fields.add("Warning", "299 weir \"Ignored options: " + names + "\"");
  if (!names.empty() && listener.logged.size() < max_logged && listener.logged.emplace(name, names).second)
    spdlog::warn("Kubo's RPC: `{}` ignores these options: {}", name, names);
  return {};
}

status run_checked(const command_definition& definition, const command& c) {
  const auto name = "`" + std::string{definition.name} + "`";
  if (c.arguments.size() < definition.min_arguments)
    return fail(errc::invalid_argument, "An argument of " + name + " is missing. Pass it as the parameter `arg`.");
  if (c.arguments.size() > definition.max_arguments)
    return fail(errc::invalid_argument, name + " has too many arguments.", std::to_string(c.arguments.size()),
                std::to_string(definition.max_arguments));
  return definition.run(c);
}

/// Concatenates the files of a multipart body.
result<std::string> files_in(const std::string& body, const std::string& boundary) {
  std::string content;
  auto append = [&content](bytes_view data) {
    content += as_text(data);
    return status{};
  };
  auto ignore = [](const auto&...) { return status{}; };
  http::multipart_parser parser{boundary, {ignore, append, ignore}};
  WEIR_CHECK(parser.feed(as_bytes(body)));
  WEIR_CHECK(parser.finish());
  return content;
}

status run_with_body(const command_definition& definition, command c, const result<std::string>& content) {
  if (!content)
    return content.error();
  WEIR_CHECK(c.http.check_caller());
  if (definition.body == body_use::small_file)
    c.file = *content;
  for (std::string_view rest = *content; definition.body == body_use::arguments && !rest.empty();) {
    const auto line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    if (!trim_spaces(line).empty())
      c.arguments.emplace_back(trim_spaces(line));
  }
  return run_checked(definition, c);
}

status start(command& c, const access_rules& rules, const command_overrides& overrides,
             const std::shared_ptr<listener_state>& listener) {
  constexpr std::size_t max_small_body = 1 << 20;
  const auto& request = c.http.x->request();
  http::guard_rules guard;
  guard.any_host = rules.need_token; // every request there has a token instead
  guard.origins = c.http.node->options.kubo_origins;
  WEIR_CHECK(http::check_guard(guard, request));
  if (allow_origin(c))
    return {};
  const auto* definition = route(overrides, request.path, c.arguments);
  if (definition == nullptr && overrides.others && request.path.starts_with("/api/v0/"))
    definition = &*overrides.others;
  if (definition == nullptr) {
    c.fail(fail(errc::not_found, "Weir does not have this command of Kubo's RPC.", request.path), 404);
    return {};
  }
  if (request.verb != http::method::post) {
    c.fail(fail(errc::invalid_argument, "Kubo's RPC accepts only POST."), 405);
    return {};
  }
  WEIR_TRY(c.http.who, admit(request, *c.http.node, rules, definition->allowed));
  WEIR_CHECK(take_slot(listener, c));
  WEIR_TRY(c.encode, encoder_of(c));
  c.sends_bytes = definition->sends_bytes;
  const bool is_replaced = std::ranges::count(overrides.commands, definition->name, &command_definition::name) > 0;
  if (!definition->name.empty()) // A daemon gets all the options of the commands that are passed to it.
    WEIR_CHECK(apply_option_rules(c, definition->name, is_replaced ? overrides.options : "", *listener));
  c.http.cancelled = [x = c.http.x] { return !x->open(); };
  c.http.balanced = is_balanced(request);
  c.http.has_waited_for_log = true; // in `with_cluster_sync`
  WEIR_CHECK(start_timeout(c, *definition));
  std::ranges::copy(request.params.all("arg"), std::back_inserter(c.arguments));
  const auto boundary = http::multipart_boundary(request.header("Content-Type").value_or(""));
  if (!boundary && definition->body == body_use::small_file)
    return boundary.error();
  if (!boundary || !request.has_body || definition->body == body_use::stream)
    return run_checked(*definition, c);
  collect_body(c.http, c.http.x, max_small_body).then([c, definition, boundary](const result<std::string>& body) {
    if (const auto started = run_with_body(*definition, c, body ? files_in(*body, *boundary) : body); !started)
      c.fail(started.error());
  });
  return {};
}

} // namespace kubo::server

http::handler kubo_handler(services& node, const access_rules& rules) {
  return kubo_handler(node, rules, {});
}

http::handler kubo_handler(services& node, const access_rules& rules, kubo::command_overrides overrides) {
  return [&node, rules, overrides = std::make_shared<const kubo::command_overrides>(std::move(overrides)),
          listener = std::make_shared<kubo::server::listener_state>()](const http::exchange_ptr& x) {
    kubo::command c{http_call{{{}, &node, node.self}, x}};
    if (const auto started = kubo::server::start(c, rules, *overrides, listener); !started)
      c.fail(started.error());
  };
}

} // namespace weir::api
