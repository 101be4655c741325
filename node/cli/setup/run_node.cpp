// node and devnet: the commands that are processes of their own.
#include "adapters/devnet/devnet.hpp"
#include "adapters/http/outbound.hpp"
#include "adapters/json/writer.hpp"
#include "adapters/loop/stall_watchdog.hpp"
#include "messages/support/log.hpp"
#include "messages/types/safe_text.hpp"
#include "messages/types/text.hpp"
#include "messages/types/units.hpp"
#include "node/cli/support/node_log.hpp"
#include "node/cli/support/shared.hpp"
#include "node/config/default_file.hpp"
#include "node/config/folder_settings.hpp"
#include "node/config/listeners.hpp"
#include "node/config/unit_check.hpp"
#include "node/config/values.hpp"
#include "node/runtime/cluster/cluster_runtime.hpp"
#include "node/runtime/new_devnet.hpp"
#include "node/runtime/open_files.hpp"
#include "node/runtime/runtime.hpp"
#include "node/runtime/signals.hpp"
#include "node/runtime/startup/readiness.hpp"
#include "node/runtime/startup/recovery_folder.hpp"
#include "node/support/folder/folder_parts.hpp"
#include "storage/support/data_folder.hpp"
#include "storage/support/text_file.hpp"

#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/stdout_color_sinks.h>

namespace weir::cli {

namespace {

/// The message of a log line, without secrets or control characters. Messages hold text from users and peers.
class safe_message_flag : public spdlog::custom_flag_formatter {
public:
  void format(const spdlog::details::log_msg& message, const std::tm&, spdlog::memory_buf_t& out) override {
    const auto text = escape_controls(redact_secrets({message.payload.data(), message.payload.size()}));
    out.append(text.data(), text.data() + text.size());
  }
  std::unique_ptr<custom_flag_formatter> clone() const override { return std::make_unique<safe_message_flag>(); }
};

} // namespace

void log_to_stderr(const std::string& level) {
  auto log = spdlog::stderr_color_mt("weir");
  auto format = std::make_unique<spdlog::pattern_formatter>();
  format->add_flag<safe_message_flag>('*').set_pattern("%Y-%m-%dT%H:%M:%S.%e %^%l%$ %*");
  log->set_formatter(std::move(format));
  log->set_level(spdlog::level::from_str(level));
  spdlog::set_default_logger(std::move(log));
}

std::jthread log_stalls() {
  return loop::stall_watchdog::of_process().start([](const std::string& warning) { spdlog::warn("{}", warning); });
}

namespace {

/// `weir init` has filled the folder. A node that started without it would encrypt with a seed that has no backup.
status check_initialized(const node_options& options) {
  const auto& data = options.data;
  const bool joins = !options.cluster.join.empty() || !options.cluster.join_file.empty();
  if (data.empty() || joins || has_record_files(data) || is_member_folder(data))
    return {};
  WEIR_CHECK(recovery::check_not_interrupted(data));
  WEIR_CHECK(check_parts(data));
  return fail(errc::not_found,
              "The data folder of `weir init` is missing or empty. Mount its disk, or get the node back with `weir "
              "recover` or `weir store restore`. `weir init --force` starts again with new seed words.",
              data);
}

/// Neither needs to exist.
bool is_same_folder(const std::filesystem::path& a, const std::filesystem::path& b) {
  std::error_code ignored;
  return std::filesystem::absolute(a / "", ignored).lexically_normal()
         == std::filesystem::absolute(b / "", ignored).lexically_normal();
}

/// The file of --config, or else the default file, unless --data names another folder than it does.
result<std::optional<std::string>> config_file_of(const parsed& p) {
  if (p.has("config"))
    return std::optional{p.get("config")};
  const auto file = default_config_file();
  if (p.has("data")) {
    node_options given;
    WEIR_CHECK(apply_setting(given, "data", p.get("data")));
    const auto configured = configured_data_folder();
    return !configured.empty() && is_same_folder(given.data, configured) ? std::optional{file->string()} : std::nullopt;
  }
  if (std::error_code ignored; !file || !std::filesystem::exists(*file, ignored))
    return fail(errc::usage, "The data folder is required. Pass --data DIR, or run `weir init` first.");
  return std::optional{file->string()};
}

/// Applies the values of the configuration file, and the command line over them.
status apply_given(const parsed& p, const std::map<std::string, std::string>& values, node_options& o) {
  const auto is_true = [&values](const std::string& name) {
    return values.contains(name) && values.at(name) == "true";
  };
  if (is_true("encrypt") && is_true("no-encrypt"))
    return fail(errc::usage, "Give only one of encrypt and no-encrypt.");
  for (const auto& [name, value] : values) {
    WEIR_CHECK(apply_setting(o, name, value));
    if (const auto unit = check_unit(name, value); !unit && !p.has(name))
      o.unclear_units.push_back(unit.error().message);
  }
  for (const auto& s : settings())
    if (p.has(s.name))
      WEIR_CHECK(apply_setting(o, s.name, p.get(s.name)));
  for (const auto name : negatable_settings)
    if (const auto negated = "no-" + std::string{name}; p.has(negated)) {
      if (p.has(name))
        return fail(errc::usage, "Give only one of " + std::string{name} + " and " + negated + ".");
      WEIR_CHECK(apply_setting(o, name, "false"));
    }
  return {};
}

struct node_start {
  node_options options;
  std::string init_text{}; ///< of the configuration file, if that is the one that `weir init` wrote for this folder
};

/// The folder's settings, then the file, then the command line.
result<node_start> start_of(context& c) {
  const auto& p = c.given();
  WEIR_TRY(const auto file, config_file_of(p));
  WEIR_TRY(const auto text, file ? read_user_file(*file) : std::string{});
  WEIR_TRY(const auto values, parse_config(text));
  if (file && values.empty())
    c.note("warning: the configuration has no settings.");
  node_options given, configured;
  WEIR_CHECK(apply_given(p, values, given));
  if (values.contains("data"))
    WEIR_CHECK(apply_setting(configured, "data", values.at("data")));
  const bool is_from_init = file && (!p.has("config") || text.find(generated_config_mark) != std::string::npos);
  if (is_from_init && is_same_folder(given.data, configured.data)) {
    WEIR_CHECK(check_initialized(given));
    return node_start{std::move(given), text};
  }
  node_start start;
  WEIR_CHECK(apply_folder_settings(given.data, start.options));
  WEIR_CHECK(apply_given(p, values, start.options));
  return start;
}

void tell(context& c, const std::map<std::string, std::string>& addresses, const std::vector<std::string>& swarm = {}) {
  if (c.json())
    return c.object(addresses_json(addresses, swarm));
  for (const auto& [name, url] : addresses) {
    auto label = name;
    label.resize(std::max<std::size_t>(10, name.size() + 1), ' ');
    c.line(label + url);
  }
  for (const auto& address : swarm)
    c.line("swarm     " + address);
  c.out() << std::flush;
}

/// A node without contents, deals or any listener but the API.
result<int> run_auth_server(context& c) {
  node_options options{.api = "127.0.0.1:3007", .gateway = "", .pieces = "", .role = node_role::core};
  options.auth_server = true;
  for (const char* name : {"data", "api", "tls-in-front", "log-level"})
    if (c.given().has(name))
      WEIR_CHECK(apply_setting(options, name, c.given().get(name)));
  hold_signals();
  log_to_stderr(options.log_level);
  const auto watchdog = log_stalls();
  options.is_registered = true;
  WEIR_TRY(auto server, runtime::start(std::move(options)));
  tell(c, server->addresses());
  if (auto file = server->admin_token_file(); !file.empty())
    c.note("The admin token is in " + file + ".");
  wait_for_signal();
  server->stop();
  return 0;
}

result<int> run_node(context& c) {
  WEIR_TRY(auto start, start_of(c));
  auto& options = start.options;
  WEIR_CHECK(check_options(options));
  WEIR_CHECK(http::configure_outbound(options.ca_file, options.proxy));
  if (const auto note = http::unused_proxy_note(); !note.empty())
    c.note("note: " + note);
  hold_signals();
  allow_open_files();
  log_to_stderr(options.log_level);
  const auto watchdog = log_stalls();
  bool lonely = !options.devnet && options.chain.empty();
  const auto data = options.data;
  const auto configured = configured_data_folder();
  options.is_registered = configured.empty() || !is_same_folder(data, configured);
  WEIR_TRY(auto node, runtime::start(std::move(options)));
  if (const auto saved = start.init_text.empty() ? status{} : save_folder_settings(data, start.init_text); !saved)
    spdlog::warn("cannot copy the configuration into the data folder: {}", to_string(saved.error()));
  tell(c, node->addresses(), node->swarm_addresses());
  if (lonely)
    c.note("This node has neither --devnet nor --chain, so only a vault can protect its data.");
  if (auto file = node->admin_token_file(); !file.empty())
    c.note("The admin token is in " + file + ".");
  if (!read_admin_token(data).empty())
    c.note("`weir dashboard` prints a link that signs you in.");
  (c.json() ? c.err() : c.out()) << "dashboard " + node->addresses().at("api") + "\nready\n" << std::flush;
  notify_ready();
  wait_for_signal();
  spdlog::info("stopping");
  node->stop();
  node.reset();
  WEIR_CHECK(cluster::finish_run(data));
  return 0;
}

result<devnet::options> devnet_options(const parsed& p, const data_folder& folder) {
  devnet::options o;
  o.folder = folder.devnet();
  WEIR_TRY(o.seed, parse_number(p.get("seed", "1")));
  o.genesis_time = new_genesis_time();
  o.genesis_salt = new_genesis_salt();
  WEIR_TRY(auto port, parse_number(p.get("port", "0")));
  if (port > 65535)
    return fail(errc::usage, "--port must be between 0 and 65535.", p.get("port"), "65535");
  o.port = static_cast<std::uint16_t>(port);
  o.limits = devnet::profile_named(p.get("profile"));
  o.network_name = p.get("network-name");
  WEIR_TRY(const auto finality, parse_number(p.get("finality", std::to_string(devnet::default_finality(o.limits)))));
  if (finality == 0 || finality > 900)
    return fail(errc::usage, "--finality must be between 1 and 900.", p.get("finality"), "900");
  o.finality = static_cast<epoch_delta>(finality);
  auto mode = devnet::clock_mode_from(p.get("clock", "automatic"));
  if (!mode)
    return fail(errc::usage, "--clock must be automatic, still or fast.", p.get("clock"));
  o.clock.mode = *mode;
  return o;
}

result<int> run_devnet(context& c) {
  if (!c.given().has("data"))
    return fail(errc::usage, "The devnet's data folder is required. Pass --data DIR.");
  hold_signals();
  log_to_stderr(c.given().get("log-level", "info"));
  WEIR_TRY(auto folder, data_folder::open(c.given().get("data")));
  WEIR_TRY(auto options, devnet_options(c.given(), folder));
  WEIR_TRY(auto net, devnet::devnet::start(std::move(options)));
  std::map<std::string, std::string> addresses{{"rpc", net->rpc_url()}, {"control", net->control_url()}};
  write_addresses(folder.root(), addresses);
  tell(c, addresses);
  (c.json() ? c.err() : c.out()) << "ready\n" << std::flush;
  wait_for_signal();
  remove_addresses(folder.root());
  net->stop();
  return 0;
}

} // namespace

std::vector<command> process_commands() {
  std::vector<option> options;
  for (const auto& s : settings()) {
    const std::string name{s.name};
    options.push_back({name, std::string{s.argument}, setting_help(s)});
    if (std::ranges::count(negatable_settings, s.name) > 0)
      options.push_back({"no-" + name, "", "turn --" + name + " off"});
  }
  options.push_back({"config", "FILE", "read settings from this TOML or JSON file; options override it"});
  return {
      {"node", "Run a node. It keeps to the answers that `weir init` got for its data folder.",
       "--data ~/weir --devnet", run_node, options},
      {"auth-server",
       "Run the account service alone, for nodes that are started with --auth-url.",
       "--data ~/weir-auth",
       run_auth_server,
       {{"data", "DIR", "folder for its accounts; required"},
        {"api", "HOST:PORT", "listen address; port 0 selects a free port (default: 127.0.0.1:3007)"},
        {"tls-in-front", "", "a TLS proxy is in front of it; required off loopback"},
        {"log-level", "LEVEL", "trace, debug, info, warn, error or off (default: info)"}}},
      {"devnet",
       "Run a standalone devnet: a simulated chain with eight storage providers.",
       "--data ~/devnet",
       run_devnet,
       {{"data", "DIR", "folder for its chain and providers; required"},
        {"port", "PORT", "port of its RPC and control API (default: the previous port, or a free one)"},
        {"seed", "NUMBER", "random seed of a new devnet (default: 1)"},
        {"profile", "NAME", "provider limits (default: small)", false, {"small", "real", "public"}},
        {"finality", "EPOCHS",
         "after which a tipset is final, up to 900; the same at every start (default: 5, and 900 for public)"},
        {"network-name", "NAME",
         "report this name, so that nodes treat it as a real network; warm storage then needs --profile public"},
        {"clock", "MODE", "clock mode (default: automatic)", false, {"automatic", "still", "fast"}},
        {"log-level", "LEVEL", "trace, debug, info, warn, error or off (default: info)"}}},
  };
}

} // namespace weir::cli
