#include "node/cli/datasets/dataset_files.hpp"
#include "adapters/http/url.hpp"
#include "adapters/routing/paths.hpp"
#include "messages/types/text.hpp"
#include "node/cli/datasets/network_files.hpp"
#include "storage/datasets/name_escape.hpp"

namespace weir::cli {

namespace {

class files_of_node : public dataset_files {
public:
  files_of_node(const client& node, std::string route, std::string provider, std::string from = {},
                bool with_verdicts = false)
      : node_{node}, route_{std::move(route)}, provider_{std::move(provider)}, from_{std::move(from)},
        verdicts_(with_verdicts ? "1" : "") {}

  std::unique_ptr<dataset_files> clone() const override {
    return std::make_unique<files_of_node>(node_, route_, provider_, from_, !verdicts_.empty());
  }

  result<dataset_file> find(const std::string& path) override {
    WEIR_TRY(const auto entry, node_.get(route_ + "/entry" + query_text({{"path", path}, {"verdicts", verdicts_}})));
    return file_from(entry);
  }

  status list(const std::string& folder, bool recursive, const visitor& visit) override {
    status visited;
    WEIR_CHECK(node_.each(route_ + "/files",
                          {{"path", folder}, {"recursive", recursive ? "1" : ""}, {"verdicts", verdicts_}},
                          [&](const json::value& entry) {
                            visited = visit(file_from(entry));
                            return visited.ok();
                          }));
    return visited;
  }

  status read(const std::string& path, std::uint64_t offset, std::uint64_t length, const byte_sink& sink) override {
    const query range{{"provider", provider_},
                      {"from", from_},
                      {"offset", std::to_string(offset)},
                      {"length", std::to_string(length)}};
    return node_.download(route_ + "/data/" + coded(path, true) + query_text(range), sink);
  }

  result<std::vector<file_part>> parts_of(const std::string& path) override {
    WEIR_TRY(const auto entry, node_.get(route_ + "/entry" + query_text({{"path", path}})));
    std::vector<file_part> parts;
    for (const auto& source : entry["sources"].items)
      parts.push_back({source["length"].u64().value_or(0), source["node"].text});
    return parts;
  }

  std::string version() override {
    const auto index = node_.get(route_).value_or({})["index"].text;
    return index.empty() ? index : route_ + " " + index; // the route may name an earlier index
  }

  std::string batch_dataset() const override {
    if (!provider_.empty() || !from_.empty())
      return {};
    return http::percent_decode(route_.substr(route_.rfind('/') + 1)).value_or("");
  }

private:
  static dataset_file file_from(const json::value& entry) {
    dataset_file file{entry["path"].text, entry["type"].text, entry["size"].u64().value_or(0), entry["target"].text};
    if (const auto mode = entry["mode"].u64())
      file.attributes.mode = static_cast<std::uint32_t>(*mode);
    if (const auto seconds = entry["mtime"].i64())
      file.attributes.mtime = {*seconds, static_cast<std::uint32_t>(entry["mtimeNanos"].u64().value_or(0))};
    file.verdict = entry["verdict"].text;
    return file;
  }

  client node_;
  std::string route_, provider_, from_, verdicts_;
};

} // namespace

std::unique_ptr<dataset_files> open_node_files(const client& node, const std::string& route,
                                               const std::string& provider, const std::string& from,
                                               bool with_verdicts) {
  return std::make_unique<files_of_node>(node, route, provider, from, with_verdicts);
}

std::vector<std::string> chosen_providers(const context& c) {
  return split_at(join_with(c.given().all("provider"), ","), ',');
}

std::vector<option> dataset_source_options() {
  return {{"provider", "ID,…", "read only from this storage provider; without a node, from any of several", true},
          {"ipni", "URL,…", "use no node: find the providers of a public data set here, as at https://cid.contact"},
          {"chain", "URL", "use no node: Lotus JSON-RPC endpoint that has the addresses of --provider"},
          {"config", "FILE", "use no node: take that endpoint from `full_node_api` of [connection] in this file"},
          {"router", "URL", "without a node: delegated router that resolves an IPNS name"},
          {"dns-server", "IPV4:PORT", "without a node: DNS server for a DNSLink domain (default: the system's)"},
          {"private-providers", "", "without a node: allow providers at loopback and private addresses"}};
}

result<opened_dataset> open_dataset(context& c, std::string_view given) {
  // A path that is valid UTF-8 may have been copied from a listing, where it is escaped already.
  const auto escaped = is_utf8(given) ? std::string{given} : datasets::escape_name(given);
  std::string_view location = escaped;
  const auto providers = chosen_providers(c);
  if (c.given().has("ipni") || c.given().has("chain") || c.given().has("config")) {
    if (!c.given().has("ipni") && providers.empty())
      return fail(errc::usage, "Without a node, pass --ipni URL or --provider ID.");
    return open_network_dataset(c, location);
  }
  if (providers.size() > 1)
    return fail(errc::usage, "The node reads from one chosen provider, or from all without --provider. To read from "
                             "several without the node, pass --chain URL.");
  const bool is_name = location.starts_with("/ipns/");
  if (is_name)
    location.remove_prefix(6);
  for (const std::string_view prefix : {"/ipfs/", "ipfs://"})
    if (location.starts_with(prefix))
      location.remove_prefix(prefix.size());
  std::string name{location.substr(0, location.find('/'))};
  if (name.empty())
    return fail(errc::usage, "Name a data set and a path in it, as in survey/2024/a.fits.", std::string{location});
  std::string path{location.substr(name.size())};
  auto set = is_name ? fail(errc::not_found) : c.node().get("/datasets/" + coded(name));
  if (!set && set.error().code == errc::not_found && (is_name || routing::is_domain(name))) {
    WEIR_TRY(const auto resolved, c.node().get("/names/resolve" + query_text({{"path", name}})));
    WEIR_TRY(const auto target, routing::content_path::parse(resolved["path"].text));
    path = target.rest + path;
    name = target.root;
    set = c.node().get("/datasets/" + coded(name));
  }
  if (!set) {
    if (set.error().code == errc::not_found || set.error().code == errc::unreachable)
      set.error().message += " To read a public data set without a node, pass its link and --ipni URL.";
    return set.error();
  }
  const auto& id = cid::parse(name) ? name : (*set)["id"].text; // the link of an index names that version
  return opened_dataset{
      std::make_unique<files_of_node>(c.node(), "/datasets/" + coded(id), providers.empty() ? "" : providers[0]),
      (*set)["name"].text, path};
}

} // namespace weir::cli
