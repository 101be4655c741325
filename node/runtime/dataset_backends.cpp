#include "node/runtime/dataset_backends.hpp"

#include "actors/model/datasets/piece_urls.hpp"
#include "adapters/datasets/car_targets.hpp"
#include "adapters/datasets/market_services.hpp"
#include "adapters/datasets/pando.hpp"
#include "adapters/datasets/s3_store.hpp"
#include "adapters/datasets/s3_vault.hpp"
#include "messages/support/log.hpp"
#include "messages/types/text.hpp"
#include "messages/types/units.hpp"
#include "node/config/singularity.hpp"
#include "storage/support/text_file.hpp"

namespace weir {

namespace {

result<clients::s3_endpoint> s3_endpoint_of(const vaults::bucket_endpoint& given) {
  clients::s3_endpoint endpoint{given.url, given.region.empty() ? "us-east-1" : given.region, {}};
  if (const auto& file = given.credentials_file; !file.empty()) {
    const auto read = [file, profile = given.profile]() -> result<datasets::aws_credentials> {
      WEIR_TRY(const auto text, read_secret_file(file, "credentials file"));
      return datasets::parse_aws_credentials(text, profile);
    };
    WEIR_TRY(endpoint.who, read());
    if (std::error_code code; std::filesystem::is_regular_file(file, code)) // a pipe can be read only once
      endpoint.reload = read;
  }
  return endpoint;
}

result<std::shared_ptr<datasets::s3_store>> open_s3_store(const std::shared_ptr<datasets::web>& net,
                                                          clients::s3_endpoint endpoint, const std::string& path) {
  WEIR_TRY(auto location, datasets::s3_location::parse(path));
  endpoint.who = endpoint.reload ? endpoint.reload().value_or(endpoint.who) : endpoint.who;
  return std::make_shared<datasets::s3_store>(*net, std::move(endpoint), std::move(location));
}

/// The key of [dataset_s3] is never sent to a vault's own URL.
result<clients::s3_endpoint> vault_endpoint_of(const vaults::bucket_endpoint& own, clients::s3_endpoint shared) {
  if (!own.url.empty())
    WEIR_CHECK(clients::s3_url::parse(own.url));
  if (own.region.size() > 64
      || own.region.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_")
             != std::string::npos)
    return fail(errc::invalid_argument, "A region has at most 64 letters, digits, '-' and '_'.");
  std::error_code code;
  if (const auto& file = own.credentials_file;
      file.empty() ? !own.profile.empty() : !file.starts_with('/') || !std::filesystem::is_regular_file(file, code))
    return fail(errc::precondition,
                "The vault's credentials file is not a file on the node's machine. Give the name of "
                "one with --credentials-file of `weir vault add`, not the secret itself.");
  WEIR_TRY(auto endpoint, s3_endpoint_of(own));
  if (!own.url.empty())
    return endpoint;
  if (!own.region.empty())
    shared.region = own.region;
  if (!own.credentials_file.empty())
    std::tie(shared.who, shared.reload) = std::tie(endpoint.who, endpoint.reload);
  return shared;
}

result<std::shared_ptr<vaults::vault_store>> open_vault_at(const std::shared_ptr<datasets::web>& net,
                                                           const clients::s3_endpoint& shared,
                                                           const vaults::bucket_access& access) {
  WEIR_CHECK(datasets::s3_location::parse(access.place));
  WEIR_TRY(const auto endpoint, vault_endpoint_of(access.endpoint, shared));
  if (endpoint.url.empty())
    return fail(errc::precondition,
                "An S3 vault needs --url and --credentials-file of `weir vault add`, or [dataset_s3] in the node's "
                "configuration.",
                access.place);
  const auto connect = [net, endpoint, access] {
    auto store = open_s3_store(net, endpoint, access.place);
    if (store)
      (*store)->pace = access.pace;
    return store;
  };
  return datasets::open_s3_vault(connect, access.versions);
}

struct dataset_backend_builder {
  const node_options& options;
  const dataset_backend_parts& parts;
  std::shared_ptr<datasets::web> net = std::make_shared<datasets::web>();
  dataset_backends made{};

  std::string get(const std::string& name) const { return singularity_setting(options, name); }

  void add_request_settings() {
    made.preparation = is_service_enabled(options, "deal_preparation_service");
    made.single_deals = is_service_enabled(options, "deal_making_service");
    made.url_prefix = get("replication_service.http_url_prefix");
    made.data_folder = options.data;
    made.reference_roots = split_at(options.reference_root, ':');
    made.feed_publishers = feed_publishers(options);
    made.check_url = [](std::string url) { return into_http_url(url, url); };
    made.check_remote_source = [](const std::string& path) -> result<std::string> {
      WEIR_TRY(const auto at, datasets::s3_location::parse(path));
      return "s3://" + at.bucket + (at.prefix.empty() ? "" : "/" + at.prefix.substr(0, at.prefix.size() - 1));
    };
    made.probe_url = [net = net](const std::string& url, bool public_only) -> result<url_response> {
      WEIR_TRY(const auto answer,
               net->client({.public_only = [public_only] { return public_only; }})
                   ->fetch({.verb = "HEAD", .url = url, .max_body = UINT64_MAX, .timeout = std::chrono::seconds{5}}));
      return url_response{answer.status, parse_number(answer.fields.get("Content-Length").value_or("")).value_or(0),
                          std::string{answer.fields.get(datasets::listener_tag_header).value_or("")}};
    };
    made.download_size = [net = net](const std::string& url) -> std::uint64_t {
      const auto answer = net->client()->fetch(
          {.verb = "HEAD", .url = url, .max_body = UINT64_MAX, .timeout = std::chrono::seconds{30}});
      if (!answer || answer->status != 200)
        return 0;
      return parse_number(answer->fields.get("Content-Length").value_or("")).value_or(0);
    };
  }

  status add_publisher(const std::string& name) {
    const auto section = std::string{feed_publishers_section} + name;
    const auto url = get(section + ".url");
    const auto peer = libp2p::peer_id::parse(get(section + ".peer"));
    if (url.empty() || !peer)
      return fail(errc::usage, "[" + section + "] needs both `url` and `peer`.");
    made.metric_readers.push_back({name, [net = net, url, peer = *peer](const std::vector<cid>& known) {
                                     return datasets::read_feed(*net, url, peer, known);
                                   }});
    return {};
  }

  status add_ranking() {
    if (const auto url = get("ranking_service.filrep"); !url.empty())
      made.metric_readers.push_back(
          {"filrep", [net = net, url](const std::vector<cid>&) { return datasets::read_filrep(*net, url); }});
    for (const auto& name : feed_publishers(options))
      WEIR_CHECK(add_publisher(name));
    if (get("ranking_service.publish") == "true") {
      WEIR_TRY(auto key, libp2p::identity::load_or_create(parts.identity_file));
      spdlog::info("provider metrics are published at /ranking/feed as peer {}", key.id().text());
      made.sign_feed = std::bind_front(datasets::sign_feed_entry, std::move(key));
    }
    return {};
  }

  status add_market() {
    if (const auto url = get("deal_tracking_service.explorer"); !url.empty() || !parts.devnet_url.empty())
      made.list_deals = std::bind_front(&datasets::explorer_client::list_deals,
                                        datasets::explorer_client{net, url.empty() ? parts.devnet_url : url});
    datasets::auctioneer_client auctioneer{net, get("replication_service.auctioneer"), {}};
    if (auctioneer.url.empty())
      auctioneer.url = parts.devnet_url;
    if (const auto file = get("replication_service.auctioneer_token_file"); !file.empty()) {
      WEIR_TRY(const auto text, read_secret_file(file, "token file"));
      WEIR_TRY(auctioneer.token, parse_bearer_token(text));
    }
    if (!auctioneer.url.empty()) {
      made.submit_auction = std::bind_front(&datasets::auctioneer_client::submit, auctioneer);
      made.query_auction = std::bind_front(&datasets::auctioneer_client::query, auctioneer);
    }
    return {};
  }

  status add_storage() {
    WEIR_TRY(const auto endpoint, s3_endpoint_of(shared_s3_endpoint(options)));
    const auto open = std::bind_front(open_s3_store, net, endpoint);
    made.open_vault = std::bind_front(open_vault_at, net, endpoint);
    if (!endpoint.url.empty())
      made.open_source = [open](const std::string& path) -> result<std::shared_ptr<datasets::remote_source>> {
        WEIR_TRY(std::shared_ptr<datasets::remote_source> store, open(path));
        return store;
      };
    const auto upload = get("http_hosting_service.upload"), folder = get("deal_preparation_worker.out_dir");
    if (!upload.empty() && endpoint.url.empty())
      return fail(errc::usage, "http_hosting_service.upload needs dataset_s3.url.");
    if (!upload.empty() || !folder.empty())
      made.export_car = [net = net, open, upload, folder](const std::string& name, const file_prefix& car) -> status {
        if (!folder.empty())
          WEIR_CHECK(datasets::copy_car(*net, car, std::filesystem::path{folder} / name));
        if (upload.empty())
          return {};
        WEIR_TRY(const auto store, open(upload));
        return store->upload(name, car);
      };
    if (const auto url = get("deal_preparation_service.ipfs_api"); !url.empty()) {
      WEIR_TRY(const auto who, clients::read_credentials(get("deal_preparation_service.ipfs_credentials_file")));
      made.pin_index = [net = net, url, who](const std::vector<file_prefix>& cars, const cid& root,
                                             const cid& previous) {
        return datasets::pin_at_ipfs(*net, url, who, cars, root, previous);
      };
    }
    return {};
  }
};

} // namespace

vaults::bucket_endpoint shared_s3_endpoint(const node_options& options) {
  const auto get = [&options](const std::string& name) { return singularity_setting(options, "dataset_s3." + name); };
  return {get("url"), get("region"), get("credentials_file"), get("profile")};
}

result<std::shared_ptr<vaults::vault_store>> open_vault(const node_options& options, const std::string& place) {
  if (!datasets::is_remote_source(place))
    return vaults::open_folder_vault(place);
  WEIR_TRY(const auto endpoint, s3_endpoint_of(shared_s3_endpoint(options)));
  if (endpoint.url.empty())
    return fail(errc::usage, "An S3 vault needs --vault-url, and usually --vault-credentials-file.", place);
  return open_vault_at(std::make_shared<datasets::web>(), endpoint, {place, {}, vaults::earlier_versions::if_listed});
}

result<std::shared_ptr<const dataset_backends>> open_dataset_backends(const node_options& options,
                                                                      const dataset_backend_parts& parts) {
  for (const auto& note : singularity_notes(options))
    spdlog::warn("{}", note);
  dataset_backend_builder builder{options, parts};
  auto& made = builder.made;
  made.ranking = is_service_enabled(options, "ranking_service");
  made.tracking = is_service_enabled(options, "deal_tracking_service");
  made.replication = is_service_enabled(options, "replication_service");
  made.pieces_url = parts.pieces_url;
  made.create_name = std::bind_front(&routing::keyring::create, parts.keys);
  made.remove_name = std::bind_front(&routing::keyring::remove, parts.keys);
  made.cancel = std::bind_front(&datasets::web::cancel, builder.net);
  builder.add_request_settings();
  WEIR_CHECK(builder.add_ranking());
  WEIR_CHECK(builder.add_market());
  WEIR_CHECK(builder.add_storage());
  return std::make_shared<const dataset_backends>(std::move(made));
}

} // namespace weir
