#include "node/cli/datasets/dataset_files.hpp"

namespace weir::cli {

namespace {

class files_of_node : public dataset_files {
public:
  files_of_node(const client& node, std::string route, std::string provider)
      : node_{node}, route_{std::move(route)}, provider_{std::move(provider)} {}

  std::unique_ptr<dataset_files> clone() const override {
    return std::make_unique<files_of_node>(node_, route_, provider_);
  }

  result<dataset_file> find(const std::string& path) override {
    WEIR_TRY(const auto entry, node_.get(route_ + "/entry" + query_text({{"path", path}})));
    return file_from(entry);
  }

  status list(const std::string& folder, bool recursive, const visitor& visit) override {
    status visited;
    WEIR_CHECK(node_.each(route_ + "/files", {{"path", folder}, {"recursive", recursive ? "1" : ""}},
                          [&](const json::value& entry) {
                            visited = visit(file_from(entry));
                            return visited.ok();
                          }));
    return visited;
  }

  status read(const std::string& path, std::uint64_t offset, std::uint64_t length, const byte_sink& sink) override {
    const query range{{"provider", provider_}, {"offset", std::to_string(offset)}, {"length", std::to_string(length)}};
    return node_.download(route_ + "/data/" + coded(path, true) + query_text(range), sink);
  }

private:
  static dataset_file file_from(const json::value& entry) {
    return {entry["path"].text, entry["type"].text, entry["size"].u64().value_or(0), entry["target"].text};
  }

  client node_;
  std::string route_, provider_;
};

} // namespace

result<opened_dataset> open_dataset(context& c, std::string_view location) {
  for (const std::string_view prefix : {"/ipfs/", "ipfs://"})
    if (location.starts_with(prefix))
      location.remove_prefix(prefix.size());
  const std::string name{location.substr(0, location.find('/'))};
  if (name.empty())
    return fail(errc::usage, "Name a data set and a path in it, as in survey/2024/a.fits.", std::string{location});
  WEIR_TRY(const auto set, c.node().get("/datasets/" + coded(name)));
  return opened_dataset{
      std::make_unique<files_of_node>(c.node(), "/datasets/" + coded(set["id"].text), c.given().get("provider")),
      set["name"].text, std::string{location.substr(name.size())}};
}

} // namespace weir::cli
