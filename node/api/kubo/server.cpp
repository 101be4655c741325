#include "node/api/kubo/server.hpp"

#include "adapters/http/guard.hpp"
#include "adapters/http/multipart.hpp"
#include "messages/types/text.hpp"
#include "node/api/kubo/command.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"

#include <algorithm>

namespace weir::api {

const kubo::command_table& kubo::all_commands() {
  static const auto all = [] {
    command_table found;
    for (const auto& group :
         {read_commands(), dag_commands(), import_commands(), pin_commands(), node_commands(), network_commands()})
      found.insert(found.end(), group.begin(), group.end());
    return found;
  }();
  return all;
}

namespace kubo::server {

using running_calls = std::multiset<owner_id>;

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

/// An owner may run as many calls as are left for all others.
result<std::shared_ptr<void>> take_slot(const std::shared_ptr<running_calls>& running, const owner_id& owner) {
  constexpr std::size_t max_calls = 512;
  if (running->count(owner) + running->size() >= max_calls)
    return fail(errc::overloaded, "Too many commands are running. Retry later.");
  return std::shared_ptr<void>{nullptr, [running, place = running->insert(owner)](void*) { running->erase(place); }};
}

/// Applies the option `timeout`. The timer does nothing once the last copy of the command has gone.
status start_timeout(command& c, const command_definition& definition) {
  struct timed_call {
    command call;
    std::stop_source expired{};
  };
  WEIR_TRY(const auto seconds, c.seconds("timeout"));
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
  static const std::map<std::string, multibase> bases{
      {"base16", multibase::base16}, {"base32", multibase::base32},       {"base32upper", multibase::base32_upper},
      {"base36", multibase::base36}, {"base58btc", multibase::base58btc}, {"base64url", multibase::base64url}};
  const auto name = c.option("cid-base").value_or("");
  if (name.empty())
    return cid_encoder{};
  if (const auto found = bases.find(name); found != bases.end())
    return cid_encoder{found->second};
  return fail(errc::invalid_argument,
              "The option `cid-base` must be base16, base32, base32upper, base36, base58btc or base64url.", name);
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
             const std::shared_ptr<running_calls>& running) {
  constexpr std::size_t max_small_body = 1 << 20;
  const auto& request = c.http.x->request();
  http::guard_rules guard;
  guard.any_host = rules.need_token; // every request there has a token instead
  WEIR_CHECK(http::check_guard(guard, request));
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
  WEIR_TRY(c.slot, take_slot(running, c.http.who.owner));
  WEIR_TRY(c.encode, encoder_of(c));
  WEIR_TRY(const bool offline, c.flag("offline"));
  c.may_fetch = !offline && (c.http.node->ipfs->host || !c.http.node->options.fetch_gateways.empty());
  c.http.cancelled = [x = c.http.x] { return !x->open(); };
  c.http.balanced = is_balanced(request);
  c.http.has_waited_for_log = true; // in `with_cluster_sync`
  c.sends_bytes = definition->sends_bytes;
  WEIR_CHECK(start_timeout(c, *definition));
  std::ranges::copy(request.params.all("arg"), std::back_inserter(c.arguments));
  const auto boundary = http::multipart_boundary(request.header("Content-Type").value_or(""));
  if (!boundary && definition->body == body_use::small_file)
    return boundary.error();
  if (!boundary || !request.has_body || definition->body == body_use::stream)
    return run_checked(*definition, c);
  c.http.x->read_all(max_small_body, [c, definition, boundary](const result<std::string>& body) {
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
          running = std::make_shared<kubo::server::running_calls>()](const http::exchange_ptr& x) {
    kubo::command c{http_call{{{}, &node, node.self}, x}};
    if (const auto started = kubo::server::start(c, rules, *overrides, running); !started)
      c.fail(started.error());
  };
}

} // namespace weir::api
