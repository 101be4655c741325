#include "node/config/hot_layers.hpp"

#include "adapters/s3/s3_redirect.hpp"
#include "node/config/values.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <vector>

namespace weir {

namespace {

using layer = hot_layer_options;

struct text_key {
  std::string_view name;
  std::string layer::*member;
  std::string_view help;
  bool url = false;
};
constexpr auto text_keys = std::to_array<text_key>({
    {"kind", &layer::kind, "ipfs (one Kubo node), cluster (ipfs-cluster) or cluster-s3 (a cluster and an S3 bucket)"},
    {"url", &layer::url, "URL of Kubo's RPC API or of the cluster's REST API", true},
    {"credentials-file", &layer::credentials_file, "file with USER:PASSWORD or bearer:TOKEN for `url`"},
    {"ipfs", &layer::ipfs, "for reading from a cluster: URL of its IPFS proxy or of a peer's Kubo", true},
    {"ipfs-credentials-file", &layer::ipfs_credentials_file, "file with the credentials for `ipfs`"},
    {"s3-url", &layer::s3_url, "URL of the S3 endpoint, as for `dataset_s3.url`"},
    {"s3-bucket", &layer::s3_bucket, "name of the S3 bucket"},
    {"s3-prefix", &layer::s3_prefix, "prefix of the object names"},
    {"s3-region", &layer::s3_region, "region of the bucket (default: us-east-1)"},
    {"s3-credentials-file", &layer::s3_credentials_file, "file with ACCESS-KEY:SECRET-KEY"},
});
struct number_key {
  std::string_view name;
  int layer::*member;
  std::string_view help;
};
constexpr auto number_keys = std::to_array<number_key>({
    {"replication-min", &layer::replication_min, "minimum peers per pin; -1 is all, 0 the cluster's default"},
    {"replication-max", &layer::replication_max, "maximum peers per pin; -1 is all, 0 the cluster's default"},
});
constexpr std::array<std::string_view, 3> kinds{"ipfs", "cluster", "cluster-s3"};

/// http or https, without a path behind it and without a password in it.
status into_url(std::string& into, std::string value) {
  while (value.ends_with('/'))
    value.pop_back();
  auto rest = value.find("://");
  auto scheme = value.substr(0, rest);
  bool good = (scheme == "http" || scheme == "https") && value.size() > rest + 3
              && value.find_first_of("/?#@ ", rest + 3) == value.npos;
  if (!good) // it may have a password in it, so it is not repeated
    return fail(errc::invalid_argument,
                "The URL must be http://HOST:PORT or https://HOST:PORT. Put credentials in a credentials file.");
  into = std::move(value);
  return {};
}

status into_number(int& into, const std::string& value) {
  int n = 0;
  auto [end, wrong] = std::from_chars(value.data(), value.data() + value.size(), n);
  if (wrong != std::errc{} || end != value.data() + value.size() || n < -1)
    return fail(errc::invalid_argument,
                "The value must be a number of peers, -1 for all or 0 for the cluster's default.", value);
  into = n;
  return {};
}

/// What one of them lets go of would be gone for the other.
status check_objects(const hot_layer_map& layers) {
  std::map<std::string, std::string> seen;
  for (const auto& [name, o] : layers) {
    if (o.kind != "cluster-s3")
      continue;
    auto [other, first] = seen.emplace(o.s3_url + "/" + o.s3_bucket + "/" + o.s3_prefix, name);
    if (!first)
      return fail(errc::usage, "Hot layers '" + other->second + "' and '" + name
                                   + "' share an S3 bucket and prefix. Give one of them another s3-prefix.");
  }
  return {};
}

} // namespace

status apply_hot_layer(hot_layer_map& into, std::string_view path, const std::string& value) {
  auto dot = path.find('.');
  auto name = path.substr(0, dot);
  WEIR_CHECK(check_section_name("hot layer", name));
  if (name == built_in_layer)
    return fail(errc::invalid_argument, "The name 'store' is reserved for the built-in hot layer.", std::string{name});
  auto key = dot == path.npos ? std::string_view{} : path.substr(dot + 1);
  auto& target = into[std::string{name}];
  std::vector<std::string_view> names;
  for (const auto& k : text_keys) {
    if (k.name == key && k.url)
      return into_url(target.*k.member, value);
    if (k.name == key && k.member == &layer::s3_url) {
      WEIR_CHECK(clients::s3_url::parse(value));
      return target.s3_url = value.substr(0, value.find_last_not_of('/') + 1), status{};
    }
    if (k.name == key)
      return target.*k.member = value, status{};
    names.push_back(k.name);
  }
  for (const auto& k : number_keys) {
    if (k.name == key)
      return into_number(target.*k.member, value);
    names.push_back(k.name);
  }
  return unknown_name("A hot layer has no setting '" + std::string{key} + "'.", key, names);
}

key_descriptions hot_layer_keys() {
  key_descriptions out;
  for (const auto& k : text_keys)
    out.emplace_back(k.name, k.help);
  for (const auto& k : number_keys)
    out.emplace_back(k.name, k.help);
  return out;
}

status check_hot_layers(const hot_layer_map& layers) {
  for (const auto& [name, o] : layers) {
    auto wrong = [&](const char* why) { return fail(errc::usage, std::string{"Hot layer '"} + name + "': " + why); };
    if (std::ranges::find(kinds, o.kind) == kinds.end())
      return wrong("kind must be ipfs, cluster or cluster-s3.");
    if (o.url.empty())
      return wrong("url is required.");
    bool s3 = o.kind == "cluster-s3";
    if (s3 && (o.s3_url.empty() || o.s3_bucket.empty() || o.s3_credentials_file.empty()))
      return wrong("kind cluster-s3 needs s3-url, s3-bucket and s3-credentials-file.");
    auto of_bucket = o.s3_url + o.s3_bucket + o.s3_prefix + o.s3_credentials_file;
    if (!s3 && (!of_bucket.empty() || o.s3_region != layer{}.s3_region))
      return wrong("the s3-* settings need kind cluster-s3.");
    bool cluster = o.kind != "ipfs";
    if (!cluster && !o.ipfs_credentials_file.empty())
      return wrong("kind ipfs takes credentials-file, not ipfs-credentials-file.");
    if (!cluster && (!o.ipfs.empty() || o.replication_min != 0 || o.replication_max != 0))
      return wrong("ipfs and replication-* need kind cluster or cluster-s3.");
    if (o.ipfs.empty() && !o.ipfs_credentials_file.empty())
      return wrong("ipfs-credentials-file needs ipfs.");
    if ((o.replication_min == -1) != (o.replication_max == -1)
        || (o.replication_max > 0 && o.replication_min > o.replication_max))
      return wrong("replication-min must not exceed replication-max, and -1 must be set for both or neither.");
  }
  return check_objects(layers);
}

std::map<std::string, std::string> hot_layers_in_force(const hot_layer_map& layers) {
  std::map<std::string, std::string> out;
  for (const auto& [name, o] : layers) {
    auto front = std::string{hot_layers_section} + "." + name + ".";
    for (const auto& k : text_keys)
      if (!(o.*k.member).empty())
        out[front + std::string{k.name}] = o.*k.member;
    for (const auto& k : number_keys)
      if (o.*k.member != 0)
        out[front + std::string{k.name}] = std::to_string(o.*k.member);
  }
  return out;
}

} // namespace weir
