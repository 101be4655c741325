// The swarm, name and routing commands. Each calls Weir's operation for the same thing.
#include "adapters/libp2p/core/address.hpp"
#include "messages/types/base64.hpp"
#include "node/api/kubo/command.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "node/operations/ipfs/own_peer.hpp"
#include "node/operations/routing/names.hpp"

#include <cmath>

namespace weir::api::kubo {

namespace network {

/// Responds with the converted response of an operation.
status forward(const command& c, std::string_view operation, const json::value& request,
               const std::function<json::value(const json::value&)>& convert) {
  return c.invoke(operation, request, [c, convert](const json::value& response) {
    c.finish(convert(response));
    return status{};
  });
}

std::string last_segment(const std::string& text) {
  return text.substr(text.rfind('/') + 1);
}

status peers(const command& c) {
  WEIR_TRY(const bool verbose, c.flag("verbose", false, "v"));
  WEIR_TRY(const bool directions, c.flag("direction", verbose));
  return forward(c, "swarm.peers", json::object(), [directions](const json::value& page) {
    auto list = json::array();
    for (const auto& peer : page["items"].items) {
      const int direction = !directions ? 0 : peer["direction"].text == "inbound" ? 1 : 2;
      list.items.push_back(json::object({{"Addr", peer["address"]}, {"Peer", peer["id"]}, {"Direction", direction}}));
    }
    return json::object({{"Peers", list}});
  });
}

status addresses(const command& c) {
  auto known = json::object();
  if (const auto& host = c.http.node->ipfs->host)
    for (const auto& peer : host->peers()) {
      auto list = json::array();
      for (const auto& address : peer.info.addresses)
        list.items.push_back(json::scalar(address.text()));
      known.members.emplace_back(peer.info.id.text(), std::move(list));
    }
  c.finish(json::object({{"Addrs", known}}));
  return {};
}

status own_addresses(const command& c) {
  WEIR_TRY(const bool with_id, c.flag("id"));
  WEIR_TRY(const auto self, own_peer::of(*c.http.node));
  c.finish(json::object({{"Strings", json::array_of(with_id ? self.addresses : self.listen_addresses())}}));
  return {};
}

/// Calls the operation once for each argument, which is its only field, and then `respond`.
status for_each_peer(const command& c, std::string_view operation, const char* field,
                     const command::continuation& respond) {
  auto step = [c, operation, field](std::size_t index, const command::continuation& next) {
    return c.invoke(operation, json::object({{field, c.arguments[index]}}),
                    [next](const json::value&) { return next(); });
  };
  return c.for_each(c.arguments.size(), step, respond);
}

command::continuation report_connections(const command& c, const std::string& verb) {
  return [c, verb] {
    auto lines = json::array();
    for (const auto& address : c.arguments)
      lines.items.push_back(
          json::scalar(std::string{verb}.append(" ").append(last_segment(address)).append(" success")));
    c.finish(json::object({{"Strings", lines}}));
    return status{};
  };
}

command::continuation report_peering(const command& c) {
  return [c] {
    std::string lines;
    for (const auto& address : c.arguments)
      lines += json_line(json::object({{"ID", last_segment(address)}, {"Status", "success"}}));
    c.finish(std::move(lines));
    return status{};
  };
}

status connect(const command& c) {
  return for_each_peer(c, "swarm.connect", "address", report_connections(c, "connect"));
}

status disconnect(const command& c) {
  return for_each_peer(c, "swarm.disconnect", "id", report_connections(c, "disconnect"));
}

status add_peering(const command& c) {
  return for_each_peer(c, "peering.add", "address", report_peering(c));
}

status remove_peering(const command& c) {
  return for_each_peer(c, "peering.remove", "id", report_peering(c));
}

status list_peering(const command& c) {
  return forward(c, "peering.list", json::object(), [](const json::value& peering) {
    auto list = json::array();
    for (const auto& peer : peering["items"].items) {
      auto plain = json::array();
      for (const auto& address : peer["addresses"].items)
        plain.items.push_back(json::scalar(address.text.substr(0, address.text.rfind("/p2p/"))));
      list.items.push_back(json::object({{"ID", peer["id"]}, {"Addrs", plain}}));
    }
    return json::object({{"Peers", list}});
  });
}

/// Reads an option such as "1h30m" or "1.5h" in whole seconds. Null if it is absent.
result<json::value> seconds_of(const command& c, std::string_view name, std::string_view alias = {}) {
  static const std::map<std::string, double> units{{"ns", 1e-9}, {"us", 1e-6}, {"ms", 1e-3}, {"s", 1},
                                                   {"m", 60},    {"h", 3600},  {"d", 86400}};
  constexpr double max_seconds = 1e12;
  const auto text = c.option(name, alias).value_or("");
  double seconds = 0;
  for (auto rest = text == "0" ? "" : text; !rest.empty();) {
    const auto digits = std::min(rest.find_first_not_of("0123456789."), rest.size());
    const auto end = std::min(rest.find_first_of("0123456789.", digits), rest.size());
    const auto unit = units.find(rest.substr(digits, end - digits));
    if (digits == 0 || unit == units.end())
      return fail(errc::invalid_argument, "The option `" + std::string{name} + "` must be a duration such as 1h30m.",
                  text);
    seconds += std::strtod(rest.substr(0, digits).c_str(), nullptr) * unit->second;
    rest.erase(0, end);
  }
  return text.empty() ? json::value{} : json::scalar(std::llround(std::min(seconds, max_seconds)));
}

status publish(const command& c) {
  WEIR_TRY(const auto lifetime, seconds_of(c, "lifetime", "t"));
  WEIR_TRY(const auto ttl, seconds_of(c, "ttl"));
  if (c.option("sequence"))
    return fail(errc::unsupported, "`name publish` chooses the sequence number itself. Remove `--sequence`.");
  const auto request = json::object(
      {{"path", c.arguments[0]}, {"key", c.option("key", "k").value_or("self")}, {"lifetime", lifetime}, {"ttl", ttl}});
  return forward(c, "names.publish", request, [](const json::value& record) {
    return json::object({{"Name", record["name"]}, {"Value", record["value"]}});
  });
}

status put_record(const command& c) {
  const auto request = json::object({{"name", c.arguments[0]}, {"record", to_hex(as_bytes(c.file))}});
  return c.invoke("names.put", request, [c](const json::value& record) -> status {
    constexpr int value_event = 5; // go-libp2p's routing.Value
    WEIR_TRY(const auto peer, libp2p::peer_id::parse(record["name"].text));
    c.finish(json::object({{"ID", peer.text()}, {"Type", value_event}, {"Name", record["name"]}, {"Extra", ""}}));
    return {};
  });
}

/// As bytes for `name get`, and as an event for `routing get`.
status get_record(const command& c) {
  return c.invoke("names.get", json::object({{"name", c.arguments[0]}}), [c](const json::value& response) {
    const auto record = from_hex(response["record"].text).value_or(bytes{});
    c.sends_bytes ? c.finish(http::owned_bytes{record})
                  : c.finish(json::object({{"Type", 5}, {"Extra", base64_encode(record)}}));
    return status{};
  });
}

} // namespace network

status resolve_name(const command& c) {
  WEIR_TRY(const bool recursive, c.flag("recursive", true, "r"));
  WEIR_TRY(const bool no_cache, c.flag("nocache", false, "n"));
  WEIR_TRY(const auto self, own_peer::of(*c.http.node));
  WEIR_TRY(const auto shared, c.http.newest()->find<ipns_key>(name_ops::cluster_key_label));
  const auto own = c.http.balanced && shared ? shared->value.name : self.id;
  const auto request = json::object(
      {{"path", c.arguments.empty() ? own : c.arguments[0]}, {"oneStep", !recursive}, {"noCache", no_cache}});
  return network::forward(c, "names.resolve", request, [](const json::value& resolved) {
    return json::object({{"Path", resolved["path"]}});
  });
}

command_table network_commands() {
  return {
      {"swarm/peers", network::peers, allow::admin},
      {"swarm/addrs", network::addresses, allow::admin},
      {"swarm/addrs/local", network::own_addresses, allow::reader},
      {"swarm/addrs/listen", network::own_addresses, allow::reader},
      {"swarm/connect", network::connect, allow::admin, 1, many_arguments},
      {"swarm/disconnect", network::disconnect, allow::admin, 1, many_arguments},
      {"swarm/peering/add", network::add_peering, allow::admin, 1, many_arguments},
      {"swarm/peering/rm", network::remove_peering, allow::admin, 1, many_arguments},
      {"swarm/peering/ls", network::list_peering, allow::admin},
      {"name/publish", network::publish, allow::admin, 1, 1},
      {"name/resolve", resolve_name, allow::reader, 0, 1},
      {"name/get", network::get_record, allow::reader, 1, 1, body_use::arguments, true},
      {"name/put", network::put_record, allow::admin, 1, 1, body_use::small_file},
      {"routing/get", network::get_record, allow::reader, 1, 1},
      {"routing/put", network::put_record, allow::admin, 1, 1, body_use::small_file},
  };
}

} // namespace weir::api::kubo
