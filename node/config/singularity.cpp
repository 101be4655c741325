#include "node/config/singularity.hpp"

#include "adapters/datasets/s3_store.hpp"
#include "adapters/http/url.hpp"
#include "adapters/libp2p/core/peer_id.hpp"
#include "messages/types/text.hpp"
#include "messages/types/units.hpp"

#include <algorithm>
#include <array>

namespace weir {

namespace singularity_config {

enum class kind : std::uint8_t { flag, url, path, host, port, workers, s3, text, secret, unused };

struct key {
  std::string_view name;
  kind is;
  std::string_view help; ///< of an unused key: why
};

constexpr std::string_view no_mongodb = "Weir needs no MongoDB, because its own record store holds this state";

// clang-format off
constexpr auto keys = std::to_array<key>({
  {"database.enabled", kind::unused, "the record store is part of the node and always runs"},
  {"database.path", kind::path, "the same as `data`, which takes precedence"},
  {"database.bind", kind::unused, "the record store has no listener; programs use `api` or `rpc`"},
  {"database.port", kind::unused, "the record store has no listener; programs use `api` or `rpc`"},
  {"connection.database", kind::unused, no_mongodb},
  {"connection.full_node_api", kind::url, "the same as `chain`; /rpc/v1 is added to a URL without a path"},
  {"connection.full_node_token", kind::secret, "the token of that endpoint; `chain-token-file` takes precedence"},
  {"connection.deal_preparation_service", kind::url, "where `weir prep --config` finds the node"},
  {"connection.replication_service", kind::url, "where `weir rep --config` and `weir provider lookup --config` find it"},
  {"deal_preparation_service.enabled", kind::flag, "accept new preparations"},
  {"deal_preparation_service.bind", kind::host, "host of a listener with only the routes of preparations"},
  {"deal_preparation_service.port", kind::port, "its port; without `bind` and `port` there is no such listener"},
  {"deal_preparation_service.ipfs_api", kind::url, "Kubo RPC API at which every index is also pinned"},
  {"deal_preparation_service.ipfs_credentials_file", kind::path, "file with its USER:PASSWORD or bearer:TOKEN"},
  {"deal_preparation_worker.enabled", kind::flag, "scan sources and generate CARs on this node"},
  {"deal_preparation_worker.parallelism", kind::workers, "number of workers, from 1 to 64 (default: 2)"},
  {"deal_preparation_worker.out_dir", kind::path, "folder that gets a copy of each CAR as DATA_CID.car"},
  {"deal_making_service.enabled", kind::flag, "accept requests for single deals"},
  {"deal_making_service.other_boost_client_cli_options", kind::unused, "Weir speaks the deal protocol itself and runs no Boost client"},
  {"deal_tracking_service.enabled", kind::flag, "track other client addresses; the node's own deals are always tracked"},
  {"deal_tracking_service.explorer", kind::url, "chain explorer with Filfox's API, such as https://filfox.info"},
  {"replication_service.enabled", kind::flag, "accept replications and make their deals"},
  {"replication_service.bind", kind::host, "host of a listener with only the routes of replications, deals and ranking"},
  {"replication_service.port", kind::port, "its port; without `bind` and `port` there is no such listener"},
  {"replication_service.http_url_prefix", kind::url, "default for new replications: providers download PREFIX/DATA_CID.car"},
  {"replication_service.auctioneer", kind::url, "auctioneer with broker-core's API (default: that of `devnet`)"},
  {"replication_service.auctioneer_token_file", kind::path, "file with its bearer token"},
  {"ranking_service.enabled", kind::flag, "read and publish provider metrics"},
  {"ranking_service.filrep", kind::url, "filrep's API, such as https://api.filrep.io"},
  {"ranking_service.publish", kind::flag, "publish this node's results at /ranking/feed (default: false)"},
  {"ranking_service.publishers.NAME.url", kind::url, "a feed whose metrics become NAME.METRIC"},
  {"ranking_service.publishers.NAME.peer", kind::text, "the peer id that must have signed it"},
  {"http_hosting_service.enabled", kind::flag, "serve /CID.car on the `pieces` listener"},
  {"http_hosting_service.bind", kind::host, "the host of `pieces`"},
  {"http_hosting_service.port", kind::port, "the port of `pieces`"},
  {"http_hosting_service.car_dir", kind::unused, "the node serves CARs from its data folder; `out_dir` makes copies for another server"},
  {"http_hosting_service.upload", kind::s3, "s3://BUCKET/PREFIX to which each CAR is uploaded as DATA_CID.car"},
  {"dataset_s3.url", kind::url, "S3 endpoint of sources and uploads, such as https://s3.us-east-1.amazonaws.com; a host that begins with {bucket}. selects virtual-host style"},
  {"dataset_s3.region", kind::text, "its region (default: us-east-1)"},
  {"dataset_s3.credentials_file", kind::path, "file like ~/.aws/credentials, or with ACCESS-KEY:SECRET-KEY; without it, requests are anonymous"},
  {"dataset_s3.profile", kind::text, "the profile in that file (default: default)"},
});
// clang-format on

std::string_view section_of(std::string_view name) {
  return name.substr(0, name.find('.'));
}

/// The name under which `keys` has it.
result<std::string> generic_name(std::string_view name) {
  if (!name.starts_with(feed_publishers_section))
    return std::string{name};
  const auto rest = name.substr(feed_publishers_section.size());
  const auto publisher = section_of(rest);
  WEIR_CHECK(check_section_name("publisher", publisher));
  if (publisher == "filrep")
    return fail(errc::invalid_argument, "The name 'filrep' is reserved. Set `ranking_service.filrep` instead.");
  return std::string{feed_publishers_section} + "NAME" + std::string{rest.substr(publisher.size())};
}

result<std::string> checked_value(const key& k, const std::string& text) {
  std::string value = text;
  if (bool flag = false; k.is == kind::flag) {
    WEIR_CHECK(into_switch(flag, text));
    value = flag ? "true" : "false";
  } else if (k.name == "dataset_s3.url") {
    WEIR_CHECK(clients::s3_url::parse(text));
    value.resize(value.find_last_not_of('/') + 1);
  } else if (k.is == kind::url) {
    WEIR_CHECK(into_http_url(value, text.substr(0, text.find_last_not_of('/') + 1)));
  } else if (k.is == kind::path) {
    WEIR_CHECK(into_path(value, text));
  } else if (k.is == kind::workers) {
    WEIR_TRY(const auto count, parse_number(text));
    if (count < 1 || count > 64)
      return fail(errc::invalid_argument, "The number must be between 1 and 64.", text);
  } else if (k.is == kind::s3) {
    WEIR_CHECK(datasets::s3_location::parse(text));
  } else if (k.is == kind::secret && !text.empty()) {
    return parse_bearer_token(text);
  } else if (k.name.ends_with(".peer")) {
    WEIR_CHECK(libp2p::peer_id::parse(text));
  }
  return value;
}

/// `bind` and `port` each change one half of an address.
status set_listener(node_options& o, const key& k, const std::string& value) {
  const auto section = section_of(k.name);
  auto& address = section == "http_hosting_service"  ? o.pieces
                  : section == "replication_service" ? o.replication_api
                                                     : o.preparation_api;
  if (address.empty())
    address = section == "replication_service" ? "127.0.0.1:3002" : "127.0.0.1:3001";
  const auto colon = address.rfind(':');
  if (k.is == kind::port)
    return into_address(address, address.substr(0, colon + 1) + value);
  const bool bare_ipv6 = value.find(':') != std::string::npos && !value.starts_with('[');
  return into_address(address, (bare_ipv6 ? "[" + value + "]" : value) + address.substr(colon));
}

status apply(node_options& o, std::string_view name, const std::string& text) {
  WEIR_TRY(const auto generic, generic_name(name));
  const auto* k = std::ranges::find(keys, generic, &key::name);
  if (k == keys.end()) {
    std::vector<std::string_view> names;
    std::ranges::transform(keys, std::back_inserter(names), &key::name);
    return unknown_name("There is no such setting.", name, names);
  }
  WEIR_TRY(const auto value, checked_value(*k, text));
  o.singularity[std::string{name}] = value;
  if (k->is == kind::host || k->is == kind::port)
    return set_listener(o, *k, value);
  if (name == "database.path" && o.data.empty())
    o.data = value;
  if (name == "connection.full_node_api" && o.chain.empty())
    o.chain = value + (http::parse_url(value).value_or({}).target == "/" ? "/rpc/v1" : "");
  return {};
}

} // namespace singularity_config

bool is_singularity_setting(std::string_view name) {
  using singularity_config::section_of;
  return name.find('.') != std::string_view::npos
         && std::ranges::any_of(singularity_config::keys,
                                [name](const auto& k) { return section_of(k.name) == section_of(name); });
}

status apply_singularity_setting(node_options& options, std::string_view name, const std::string& value) {
  const auto applied = singularity_config::apply(options, name, value);
  if (applied)
    return {};
  auto why = applied.error();
  why.message = std::string{name} + ": " + why.message;
  return why;
}

std::string singularity_setting(const node_options& options, const std::string& name) {
  const auto found = options.singularity.find(name);
  return found == options.singularity.end() ? std::string{} : found->second;
}

bool is_service_enabled(const node_options& options, const std::string& section) {
  return singularity_setting(options, section + ".enabled") != "false";
}

std::set<std::string> feed_publishers(const node_options& options) {
  std::set<std::string> names;
  for (const auto& [name, value] : options.singularity)
    if (name.starts_with(feed_publishers_section))
      names.emplace(singularity_config::section_of(std::string_view{name}.substr(feed_publishers_section.size())));
  return names;
}

std::vector<std::string> singularity_notes(const node_options& options) {
  std::vector<std::string> notes;
  for (const auto& k : singularity_config::keys)
    if (k.is == singularity_config::kind::unused && options.singularity.contains(std::string{k.name}))
      notes.push_back(std::string{k.name} + " has no effect: " + std::string{k.help} + ".");
  return notes;
}

std::map<std::string, std::string> singularity_settings_in_force(const node_options& options) {
  using enum singularity_config::kind;
  auto shown = options.singularity;
  for (const auto& k : singularity_config::keys) // a connection string can have a password
    if (k.is == secret || k.is == unused || k.name == "connection.full_node_api")
      shown.erase(std::string{k.name});
  return shown;
}

key_descriptions singularity_keys() {
  key_descriptions out;
  for (const auto& k : singularity_config::keys)
    out.emplace_back(k.name, (k.is == singularity_config::kind::unused ? "no effect: " : "") + std::string{k.help});
  return out;
}

} // namespace weir
