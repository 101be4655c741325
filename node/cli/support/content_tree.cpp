#include "node/cli/support/content_tree.hpp"

#include "adapters/http/url.hpp"

namespace weir::cli {

namespace {

unixfs::attributes attributes_from(const json::value& e) {
  unixfs::attributes out;
  if (auto mode = e["mode"].u64())
    out.mode = static_cast<std::uint32_t>(*mode & 07777);
  const auto& time = e["mtime"];
  if (auto seconds = time["seconds"].i64())
    out.mtime = unixfs::timestamp{*seconds, static_cast<std::uint32_t>(time["nanoseconds"].u64().value_or(0))};
  return out;
}

/// Prefers the percent-encoded form, which the node adds for a name that is not UTF-8.
std::string exact_name(const json::value& text, const json::value& encoded) {
  return encoded.is_string() ? http::percent_decode(encoded.text).value_or(text.string()) : text.string();
}

content_entry entry_from(const json::value& e) {
  return {exact_name(e["name"], e["encodedName"]),  e["type"].text, e["cid"].text, e["size"].u64(), attributes_from(e),
          !e.has("unixfs") || e["unixfs"].boolean()};
}

} // namespace

result<content_entry> content_tree::at(client& node, const std::string& path) const {
  WEIR_TRY(auto found, node.get(base_ + "/files" + query_text({{"path", path}, {"from", from_}, {"limit", "1"}})));
  const auto& entries = found["entries"].items;
  // A folder lists its entries, anything else lists itself.
  if (found["type"].text != "dir" && !entries.empty())
    return entry_from(entries[0]);
  return entry_from(found);
}

status content_tree::each(client& node, const std::string& path,
                          const std::function<status(const content_entry&)>& use) const {
  status used;
  WEIR_CHECK(node.each(base_ + "/files", {{"path", path}, {"from", from_}},
                       [&](const json::value& e) { return (used = use(entry_from(e))).ok(); }));
  return used;
}

std::string content_tree::data_route(const std::string& path) const {
  return base_ + "/data/" + coded(path, true) + query_text({{"from", from_}});
}

} // namespace weir::cli
