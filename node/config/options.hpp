#pragma once
// What an operator can set, once for the command line, the configuration
// file and the documentation: `settings()` is the whole list. The command
// line wins over the file; the file over the defaults.
#include "messages/types/address.hpp"
#include "messages/types/cluster_settings.hpp"
#include "messages/types/encryption.hpp"
#include "messages/types/ids.hpp"
#include "messages/types/result.hpp"
#include "messages/types/retention_rule.hpp"
#include "messages/types/token_amount.hpp"
#include "node/config/hot_layers.hpp"
#include "node/config/schedulers.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace weir {

enum class node_role : std::uint8_t { both, api, core };
std::string_view to_string(node_role role);

struct node_options {
  std::string data;                       ///< folder of everything the node has
  std::string api = "127.0.0.1:3004";     ///< dashboard, API
  std::string gateway = "127.0.0.1:3005"; ///< untrusted bytes only
  std::string pieces = "127.0.0.1:3006";  ///< for providers
  std::string kubo_api;                   ///< Kubo's RPC API; empty: off
  std::string s3;                         ///< the S3 API; empty: off
  std::string s3_domain;                  ///< BUCKET.DOMAIN names a bucket; empty: only the path does
  std::string s3_url;                     ///< of the S3 API, as clients reach it
  std::string rpc = "127.0.0.1:0";        ///< Cap'n Proto on TCP
  std::string rpc_cert;                   ///< PEM file; with it and the key, TLS
  std::string rpc_key;                    ///< PEM file
  std::string public_url;                 ///< of the pieces listener, as providers reach it
  std::string reference_root; ///< folders with ":" between them, without links: contents may refer to files below
  bool devnet = false;
  std::string chain;            ///< URL of a Lotus JSON-RPC
  std::string chain_token_file; ///< file with its token
  std::string wallet_key_file;  ///< file with what seals the keys; empty: a key file in the data folder
  node_role role = node_role::both;
  bool tls_in_front = false; ///< a proxy ends TLS before the API and the gateway: outsiders arrive there
  /// Also on loopback. Without a value, only a simulated chain requires none; see `needs_token`.
  std::optional<bool> require_token{};
  /// Estuary's routes for totals, addresses and public CIDs need no token. Without a value, they follow the API.
  std::optional<bool> estuary_public{};
  std::string ca_file; ///< PEM file with the authorities that outgoing HTTPS trusts; empty: the system's
  std::string proxy;   ///< of outgoing HTTP: a URL, which may hold a password, or "env"; empty: none
  std::string log_level = "info";
  std::uint64_t bucket_size = 0;                   ///< threshold of buckets that name none, bytes; 0: the default
  std::uint64_t keep_free = 0;                     ///< bytes of the disk, for which safe data is offloaded; 0: off
  std::uint64_t min_free = 0;                      ///< bytes of the disk that new data leaves free
  bool offload_early = false;                      ///< `keep_free` may release warm pieces before their first proof
  std::uint64_t upload_limit = 0;                  ///< bytes a second to providers; 0: none
  std::uint64_t download_limit = 0;                ///< bytes a second from providers; 0: none
  std::uint64_t max_piece = 0;                     ///< largest padded piece, bytes; 0: the default
  std::uint64_t small_block = 64 << 10;            ///< blocks up to it share packs, bytes; 0: each is a file
  token_amount max_price;                          ///< attoFIL per GiB and epoch; 0: the default
  token_amount max_fee{70'000'000'000'000'000ull}; ///< attoFIL of gas for one chain message
  std::uint64_t chain_rate = 0;           ///< calls per minute to the chain node; 0: no limit until it answers 429
  std::vector<address> providers;         ///< only these are used; empty: any
  std::vector<address> exclude_providers; ///< never used
  token_amount budget;                    ///< for the deals made in `budget_period`
  epoch_delta budget_period = 0;          ///< 0: no budget
  bool allow_padding = false;             ///< pieces that are mostly padding need no approval
  epoch_delta start_delay = 0;            ///< from a proposal to the deal's start; 0: the default
  std::uint64_t trial_deals = 4;          ///< for a provider that has returned no copy yet; 0: no limit
  std::uint64_t devnet_seed = 1;
  std::string devnet_profile = "small";  ///< small | real | public: the limits of its providers
  epoch_delta journal_epochs = 0;        ///< how long the journal is kept; 0: the default
  bool private_webhooks = false;         ///< they may call addresses inside
  bool private_providers = false;        ///< those of a real network may be at addresses inside
  std::string hot_layer{built_in_layer}; ///< that the default scheduler of FFS keeps things hot in
  hot_layer_map hot_layers;              ///< by name; in the configuration file only
  scheduler_map schedulers;              ///< by name; in the configuration file only
  ffs::history_options history;          ///< of FFS: what is kept of what is over
  bool ffs_share_address = false;        ///< new instances get none: the node's pays for them
  /// attoFIL that the node sends to the address of each new instance.
  token_amount ffs_first_funds{250'000'000'000'000'000ull};

  bool gateway_public = false; ///< public roots and DNSLink hosts are served without a token
  std::string dht = "auto";    ///< auto, client, server or off
  std::string routers, ipni;   ///< URLs separated by commas, or "none"; empty selects the default
  std::string dnslink;         ///< DOMAIN=PATH, separated by commas
  std::string dns_server;      ///< IPV4:PORT for DNSLink lookups; empty is the system's resolver

  std::vector<std::string> gateway_domains;   ///< of the subdomain gateway, in lower case
  bool gateway_fetch = false;                 ///< the gateway fetches the CIDs that the node does not keep
  std::uint64_t gateway_cache = 256 << 20;    ///< bytes of memory for the blocks that it has fetched
  std::vector<std::string> kubo_origins;      ///< of the web pages that may call Kubo's RPC
  std::string denylist;                       ///< file with the CIDs that are not served
  std::string provide = "files";              ///< files | roots: what is announced
  std::uint64_t auto_retrieve_rate = 8 << 20; ///< bytes per second that are retrieved for peers; 0: none

  std::vector<std::string> swarm;            ///< listen multiaddrs of the libp2p host; empty: no host
  std::vector<std::string> swarm_announce;   ///< told to peers instead
  std::string swarm_security = "both";       ///< tls | noise | both
  std::uint64_t swarm_connections = 512;     ///< at most
  std::vector<std::string> bootstrap;        ///< multiaddrs that end in /p2p/ID, or "public"
  std::string share = "public";              ///< public | all: the blocks that every peer gets
  std::vector<std::string> allow_peers;      ///< ids of the peers that also get private blocks
  std::vector<std::string> fetch_gateways;   ///< base URLs of trustless gateways
  std::uint64_t fetch_timeout_s = 60;        ///< without a new block
  std::uint64_t max_fetch_size = 1ull << 40; ///< bytes of one fetched DAG
  bool private_origins = false;              ///< users' fetches may dial private addresses

  std::vector<std::string> swarm_append_announce; ///< told to peers besides the other addresses
  std::vector<std::string> swarm_no_announce;     ///< IP ranges
  std::string swarm_reachability = "auto";        ///< auto | public | private
  std::string port_mapping = "off";               ///< off | auto | upnp | natpmp

  cluster::cluster_settings cluster;
  version_options versions;

  std::string api_url;                     ///< of the API, as clients reach it; empty: unknown
  std::string gateway_url;                 ///< of the gateway, as clients reach it
  std::string auth_url;                    ///< of the server that checks users' tokens; empty: this node does
  bool auth_server = false;                ///< the API listener serves only accounts
  std::map<std::string, std::string> jobs; ///< the sections [jobs.NAME] of the configuration, by "NAME.KEY"

  std::map<std::string, std::string> singularity; ///< the sections of node/config/singularity.hpp, by "SECTION.KEY"
  std::string preparation_api, replication_api;   ///< listeners that those sections turn on; empty: off

  archive_options archive;

  std::string heartbeat;                        ///< URL of a push monitor, which is a secret; empty: none
  std::uint64_t heartbeat_interval_ms = 60'000; ///< between two requests
  std::string alert_url;                        ///< gets a POST for each change of a condition, and is a secret too
  bool notify_desktop = false;                  ///< shows warnings with notify-send

  bool is_budget_waived = false; ///< `budget` was given as `none`
  bool is_simulated = false;     ///< the folder has recorded its chain as simulated; `runtime::start` sets it
  bool is_init_run = false;      ///< `weir init` runs the node, to set up its folder
  bool is_registered = false;    ///< commands find its token through a `node_registration`

  std::vector<std::string> unclear_units{}; ///< the errors of `check_unit` for the configuration file
};

struct setting {
  std::string_view name;     ///< in the file, and with "--" on the command line
  std::string_view argument; ///< "HOST:PORT"; empty for a switch
  std::string_view help;
  std::string_view standard;                               ///< what holds when nothing is said, for people
  status (*apply)(node_options&, const std::string& text); ///< a switch gets "true" or "false"
};

std::span<const setting> settings();

/// The switches that are on by default, or that the node keeps. `no-NAME` turns each off.
inline constexpr std::array<std::string_view, 5> negatable_settings{"require-token", "encrypt", "catalog", "versions",
                                                                    "data-reduction"};

/// errc::usage with the nearest name for one that is unknown, errc::invalid_argument for a value.
status apply_setting(node_options& into, std::string_view name, const std::string& text);

/// Reads a file of settings: JSON when it begins with "{", else TOML (key =
/// "text" | 'text' | number | true | false, [sections] of such, and comments).
/// What stands in a section is named with it: "hot-layers.fast.url". Names the
/// line or key that is wrong. A key that is no setting is an error.
result<std::map<std::string, std::string>> parse_config(std::string_view text);

/// The value of each setting as it is in force, in the form that a file has it; no secrets.
std::map<std::string, std::string> settings_in_force(const node_options& options);

/// Whether HOST:PORT is reachable from this machine alone.
bool is_loopback(std::string_view address);
/// Whether a request to the listener at `address` needs a token: who stands behind a proxy
/// is not who runs the node, though both come from this machine.
bool needs_token(const node_options& options, std::string_view address);

/// False for a demo, which is a node on a simulated chain that `weir init` did not set up. `weir init` stores the safe
/// defaults in the records, so they last.
bool has_safe_defaults(const node_options& options);

/// Everything together: what makes no sense in combination.
status check_options(const node_options& options);

} // namespace weir
