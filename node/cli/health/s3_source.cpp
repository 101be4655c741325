#include "node/cli/health/s3_source.hpp"

#include "storage/datasets/remote_source.hpp"
#include "storage/datasets/source_folder.hpp"
#include "storage/hash/digest.hpp"
#include "storage/unixfs/cid_hasher.hpp"

#include <algorithm>

namespace weir::cli {

namespace s3_sources {

std::string route_of(const std::string& source, const datasets::list_entry& object) {
  return "/s3-source/data"
         + query_text({{"source", source},
                       {"path", object.path},
                       {"size", std::to_string(object.size)},
                       {"version", std::to_string(object.ctime)}});
}

/// Lets a data set's own walk list the source. Excluded folders are not listed.
class node_source : public datasets::remote_source {
public:
  node_source(client& node, std::string source, entry_filter skip)
      : node_{node}, source_{std::move(source)}, skip_{std::move(skip)} {}

  status list(const std::string& folder, const std::function<status(datasets::remote_item)>& visit) override {
    std::string unread;
    const auto take = [&](bytes_view data) -> status {
      unread += as_text(data);
      std::size_t from = 0;
      for (auto end = unread.find('\n'); end != std::string::npos; end = unread.find('\n', from = end + 1)) {
        WEIR_TRY(const auto line, json::parse(std::string_view{unread}.substr(from, end - from)));
        const datasets::remote_item item{line["name"].text, line["folder"].boolean(), line["size"].u64().value_or(0), 0,
                                         std::strtoll(line["version"].text.c_str(), nullptr, 10)};
        if (!skip_(datasets::unescape_name(datasets::join_path(folder, item.name)), item.is_folder))
          WEIR_CHECK(visit(item));
      }
      unread.erase(0, from);
      return {};
    };
    return node_.download("/s3-source/entries" + query_text({{"source", source_}, {"path", folder}}), take);
  }

  status read(const datasets::list_entry& entry, const std::function<status(bytes_view)>& sink) override {
    return node_.download(route_of(source_, entry), sink);
  }

private:
  client& node_;
  std::string source_;
  entry_filter skip_;
};

} // namespace s3_sources

status walk_s3_source(client& node, const std::string& source, const file_visitor& visit, const flaw_visitor& flaw,
                      const entry_filter& skip) {
  datasets::remote_walk walk{std::make_shared<s3_sources::node_source>(node, source, skip), {}};
  for (std::string folder;;) { // the last entry, if that was a folder
    const auto entry = walk.next([] { return status{}; });
    if (!entry && !datasets::is_skippable(entry.error()))
      return entry.error();
    const bool is_end = entry && !*entry;
    if (!folder.empty() && (is_end || !datasets::is_below(walk.path(), folder)))
      WEIR_CHECK(visit({found_file::kind::empty_folder, {}, datasets::unescape_name(folder), 0, {}}));
    folder.clear();
    if (is_end)
      return {};
    if (!entry)
      flaw(fail(entry.error().code, entry.error().message, datasets::unescape_name(walk.path())));
    else if ((*entry)->kind == datasets::entry_kind::folder)
      folder = walk.path();
    else
      WEIR_CHECK(visit({found_file::kind::file,
                        s3_sources::route_of(source, **entry),
                        datasets::unescape_name(walk.path()),
                        (*entry)->size,
                        {}}));
  }
}

result<bool> is_same_object(client& node, entry_reader& reader, const tree_entry& stored, const found_file& object,
                            bool trust_cid) {
  if (stored.size && stored.is_unixfs && *stored.size != object.size)
    return false;
  WEIR_TRY(auto hash, hash_stream::create(hash_code::sha2_256));
  std::optional<unixfs::cid_hasher> hasher;
  if (trust_cid && !stored.cid.empty())
    hasher.emplace(stored.chunker);
  WEIR_CHECK(node.download(object.disk_path, [&](bytes_view data) {
    hash.update(data);
    return hasher ? hasher->write(data) : status{};
  }));
  const auto expected = hash.finish();
  if (hasher) { // another CID proves nothing, because the stored file may have other chunks or attributes
    WEIR_TRY(const auto made, hasher->finish());
    if (made == stored.cid)
      return true;
  }
  WEIR_CHECK(reader.read(node, stored, [&hash](bytes_view data) {
    hash.update(data);
    return status{};
  }));
  const auto found = hash.finish();
  return std::ranges::equal(found.view(), expected.view());
}

} // namespace weir::cli
