// weir proxy: a load balancer in front of a cluster.
#include "adapters/cluster/load_balancer.hpp"
#include "adapters/http/guard.hpp"
#include "node/cli/cluster/pin_commands.hpp"
#include "node/cli/support/node_log.hpp"
#include "node/cli/support/shared.hpp"
#include "node/config/options.hpp"
#include "node/runtime/door.hpp"
#include "node/runtime/open_files.hpp"
#include "node/runtime/signals.hpp"

#include <future>
#include <ostream>

namespace weir::cli {

namespace proxying {

constexpr std::size_t max_connections = 4096;

result<cluster::balancer_options> balancer_options_of(context& c, const std::string& listen) {
  const auto& given = c.given();
  const char* token = std::getenv("WEIR_TOKEN");
  cluster::balancer_options options{
      {}, given.get("token", token != nullptr ? token : ""), given.get("listener", "api"), !is_loopback(listen)};
  if (options.remote_clients && !given.has("tls-in-front"))
    return fail(errc::usage,
                "A proxy that listens beyond loopback carries tokens, so it needs TLS in front of it. "
                "Pass --tls-in-front when that is set up.",
                listen);
  options.remote_clients = options.remote_clients || given.has("tls-in-front");
  for (const auto& argument : given.arguments.empty() ? std::vector{c.node().base()} : given.arguments)
    for (auto url : split_at(argument, ',')) {
      url = (url.find("://") == std::string::npos ? "http://" : "") + url.substr(0, url.find_last_not_of('/') + 1);
      if (!http::parse_url(url))
        return fail(errc::usage, "A member is named by its API: HOST:PORT or a URL.", url);
      options.seeds.push_back(url);
    }
  return options;
}

result<int> run_proxy(context& c) {
  const auto listen = c.given().get("listen", "127.0.0.1:3007");
  WEIR_TRY(const auto address, http::parse_host_port(listen));
  WEIR_TRY(auto options, balancer_options_of(c, listen));
  http::guard_rules guard;
  guard.any_host = options.remote_clients || options.listener == "gateway" || options.listener == "s3";
  guard.same_origin = false; // the members check that
  hold_signals();
  allow_open_files();
  log_to_stderr("info");
  loop::uv_loop loop{"proxy"};
  loop.start();
  http::client_options limits;
  limits.connections = limits.connections_per_host = 2 * max_connections;
  http::client client{loop, limits};
  door listener;
  WEIR_CHECK(listener.bind(loop, "proxy", {address.host, address.port, false}));
  std::unique_ptr<cluster::load_balancer> balancer;
  std::promise<status> first;
  loop.run([&] {
    balancer = std::make_unique<cluster::load_balancer>(client, std::move(options));
    balancer->start([&first](const status& s) { first.set_value(s); });
  });
  // Members that are down may come up later, but a wrong token or address would never work.
  const auto reached = first.get_future().get();
  const bool usable = reached || info(reached.error().code).retry;
  if (usable) {
    if (!reached)
      c.note("No member answers yet: " + reached.error().message);
    listener.let_in(loop, http::guarded(guard, [&balancer](const http::exchange_ptr& x) { balancer->serve(x); }));
    c.json() ? c.object(one_member("proxy", listener.url())) : c.line("proxy     " + listener.url());
    (c.json() ? c.err() : c.out()) << "ready\n" << std::flush;
    wait_for_signal();
  }
  listener.stop();
  loop.run([&] {
    client.stop();
    balancer.reset();
  });
  return usable ? result<int>{0} : reached.error();
}

} // namespace proxying

std::vector<command> proxy_commands() {
  return {{"proxy [MEMBER…]",
           "Spread requests over the healthy members of a cluster. MEMBER is a member's API; the default is --api.",
           "--listen 127.0.0.1:3007 10.0.0.1:3004 10.0.0.2:3004",
           proxying::run_proxy,
           {{"listen", "HOST:PORT", "listen address (default: 127.0.0.1:3007)"},
            {"listener",
             "NAME",
             "the members' listener that gets the requests (default: api)",
             false,
             {"api", "gateway", "kuboApi", "clusterApi", "ipfsProxy", "s3", "pieces"}},
            {"tls-in-front", "", "allow an address beyond loopback; every request then needs a token"}}}};
}

} // namespace weir::cli
