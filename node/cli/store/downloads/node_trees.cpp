#include "node/cli/store/downloads/node_trees.hpp"

#include "messages/types/text.hpp"
#include "node/cli/store/downloads/target_check.hpp"
#include "node/cli/store/downloads/tree_reads.hpp"
#include "node/cli/support/content_tree.hpp"
#include "storage/datasets/name_escape.hpp"
#include "storage/import/extra_attributes.hpp"
#include "storage/unixfs/tree_reader.hpp"

#include <algorithm>
#include <charconv>
#include <climits>
#include <map>

namespace weir::cli {

namespace {

constexpr std::size_t max_tree_depth = 2048;
/// A collection with more entries is listed while it is walked.
constexpr std::size_t max_held_entries = 32'768;

class node_tree : public stored_tree {
public:
  status read(client& node, const tree_entry& file, std::uint64_t offset, std::uint64_t,
              const byte_sink& sink) override {
    return node.download_from(file.source, offset, sink);
  }
  status check_reachable(client& node) override {
    WEIR_CHECK(node.get("/node"));
    return {};
  }
};

tree_entry unusable_entry(std::string path, error why) {
  tree_entry entry{std::move(path)};
  entry.problem = std::move(why);
  return entry;
}

/// A batch can be answered from the node's cache, so a read that names its source does not use one.
std::string batch_name_of(const std::string& id, const std::string& path, const std::string& from) {
  if (!from.empty())
    return {};
  return path.empty() ? id : id + "/" + path;
}

class dag_tree : public node_tree {
public:
  dag_tree(const std::string& id, std::string path, const std::string& from)
      : dag_{id, from}, id_{id}, path_{std::move(path)}, from_{from} {}

  result<tree_entry> top(client& node) override {
    WEIR_TRY(const auto found, dag_.at(node, path_));
    auto entry = convert(found, {});
    entry.name = found.name;
    return entry;
  }

  status walk(client& node, const visitor& visit) override { return walk_folder(node, {}, 0, visit); }

private:
  std::string inside(const std::string& path) const { return path.empty() ? path_ : below(path_, path); }

  tree_entry convert(const content_entry& found, const std::string& path) const {
    const auto type = found.type == "dir"       ? entry_type::folder
                      : found.type == "symlink" ? entry_type::link
                                                : entry_type::file;
    tree_entry entry{path, type, found.size, found.attr, dag_.data_route(inside(path))};
    entry.cid = found.cid;
    entry.is_unixfs = found.unixfs;
    entry.batch_name = batch_name_of(id_, inside(path), from_);
    return entry;
  }

  status walk_folder(client& node, const std::string& path, std::size_t depth, const visitor& visit) {
    if (depth > max_tree_depth)
      return fail(errc::too_large, "The folders are nested too deeply.", {}, std::to_string(max_tree_depth));
    std::vector<content_entry> entries;
    auto listed = retries_.run([&] {
      entries.clear();
      return dag_.each(node, inside(path), [&](const content_entry& found) {
        entries.push_back(found);
        return status{};
      });
    });
    if (!listed && (path.empty() || !concerns_one_path(listed.error())))
      return listed;
    for (const auto& found : entries) {
      if (!unixfs::is_safe_name(found.name))
        return fail(errc::invalid_path, "The content has an entry whose name is not a valid file name.",
                    printable(found.name));
      const auto entry = convert(found, below(path, found.name));
      WEIR_TRY(const bool enter, visit(entry));
      if (enter && entry.type == entry_type::folder)
        WEIR_CHECK(walk_folder(node, entry.path, depth + 1, visit));
    }
    if (!listed)
      WEIR_CHECK(visit(unusable_entry(path, listed.error())));
    return {};
  }

  content_tree dag_;
  std::string id_, path_, from_;
  request_retries retries_;
};

class collection_tree : public node_tree {
public:
  collection_tree(std::string path, std::string name, std::string from)
      : path_{std::move(path)}, name_{std::move(name)}, from_{std::move(from)} {
    entries_[""].entry.type = entry_type::folder;
  }

  /// A collection is flat, so the folders come from the paths. A path that ends with a slash has a folder's attributes.
  /// Only a sync, which also records extra attributes, escapes names.
  void add(const json::value& item, bool is_escaped = false) {
    is_synced_ = is_synced_ || !extra_in(item).empty();
    is_escaped = is_escaped || !extra_in(item).empty();
    has_escaped_names_ = has_escaped_names_ || is_escaped;
    const auto& full = item["path"].text;
    if (full == path_) {
      entries_[""] = file_of(item, {});
      return;
    }
    auto& total = entries_[""].entry.size;
    total = total.value_or(0) + item["size"].u64().value_or(0);
    auto path = full.substr(std::min(full.size(), path_.empty() ? 0 : path_.size() + 1));
    const bool is_folder = full.ends_with('/') && item["size"].u64().value_or(0) == 0;
    if (is_folder && !path.empty())
      path.pop_back();
    if (is_escaped)
      path = datasets::unescape_name(path);
    if (!is_safe_path(path) && !(is_folder && full == path_ + "/" && !path_.empty())) {
      unusable_.push_back(unusable_entry(path, fail(errc::invalid_path, "The path is not a valid file name.")));
      return;
    }
    if (const auto fits = check_file_system_limits(path, item); !fits) {
      unusable_.push_back(unusable_entry(path, fits.error()));
      return;
    }
    last_path_ = path;
    for (auto slash = path.find('/'); slash != std::string::npos; slash = path.find('/', slash + 1))
      folder_at(path.substr(0, slash));
    if (is_folder) {
      auto& folder = folder_at(path);
      folder.attributes = attributes_of(item);
      folder.extra = extra_in(item);
    } else if (!entries_.try_emplace(path, file_of(item, path)).second) { // it comes before the paths below it
      unusable_.push_back(unusable_entry(path, fail(errc::invalid_path, "Another entry has the same file name.")));
    }
  }

  /// Whether a sync has written one of the entries.
  bool is_synced() const { return is_synced_; }

  void set_top_attributes(std::string text) {
    auto& top = entries_[""].entry;
    top.attributes = extra_attributes::parse(text).value_or({}).top;
    top.extra = std::move(text);
  }

  result<tree_entry> top(client& node) override {
    WEIR_TRY(auto entry, complete(node, entries_.at("")));
    entry.name = path_.empty() ? name_ : path_.substr(path_.rfind('/') + 1);
    if (has_escaped_names_ && !path_.empty())
      entry.name = datasets::unescape_name(entry.name);
    return entry;
  }

  bool is_full() const { return entries_.size() + unusable_.size() >= max_held_entries; }

  /// Drops all entries but the top. Each walk then lists them again.
  void list_while_walking(context& c, const resolved_name& name) {
    entries_.erase(std::next(entries_.begin()), entries_.end());
    unusable_.clear();
    entries_[""].entry.size.reset();
    relisting_.emplace(&c, name);
  }

  status walk(client& node, const visitor& visit) override {
    if (!relisting_)
      return visit_held(node, visit, {});
    collection_tree part{path_, name_, from_};
    status visited;
    const auto take = [&](const json::value& item) {
      part.add(item);
      if (part.is_full())
        visited = part.visit_and_drop(node, visit);
    };
    WEIR_CHECK(each_collection_entry(*relisting_->first, relisting_->second, true, take, [&] { return !visited; }));
    return visited ? part.visit_held(node, visit, {}) : visited;
  }

private:
  struct listed_entry {
    tree_entry entry;
    std::string linked{}; ///< the id of a content that was not uploaded to this path, and so may be a folder
    bool is_visited = false;
  };

  /// Leaves out the files whose paths are prefixes of `unfinished`, because a folder of the same name may follow.
  status visit_held(client& node, const visitor& visit, std::string_view unfinished) const {
    for (const auto& [path, item] : entries_) {
      if (item.is_visited || (!path.empty() && item.entry.type != entry_type::folder && unfinished.starts_with(path)))
        continue;
      const auto entry = complete(node, item);
      if (!entry && !concerns_one_path(entry.error()))
        return entry.error();
      if (!path.empty())
        WEIR_CHECK(entry ? visit(*entry) : visit(unusable_entry(path, entry.error())));
      if (entry && entry->type == entry_type::folder && !item.linked.empty())
        WEIR_CHECK(walk_linked(node, item, visit));
    }
    for (const auto& entry : unusable_)
      WEIR_CHECK(visit(entry));
    return {};
  }

  status visit_and_drop(client& node, const visitor& visit) {
    WEIR_CHECK(visit_held(node, visit, last_path_));
    unusable_.clear();
    std::erase_if(entries_, [this](const auto& held) { return !last_path_.starts_with(held.first); });
    for (auto& [path, item] : entries_)
      item.is_visited = item.entry.type == entry_type::folder;
    return {};
  }

  static status check_file_system_limits(const std::string& path, const json::value& item) {
    if (std::ranges::any_of(split_at(path, '/'), [](const std::string& name) { return name.size() > NAME_MAX; }))
      return fail(errc::invalid_path, "The name is too long for a file. Use `weir api entries.download`.");
    return item["symlink"].boolean() ? check_target_size(item["size"].u64().value_or(0), path) : status{};
  }

  static const std::string& extra_in(const json::value& item) { return item["metadata"][extra_attributes_header].text; }

  static unixfs::attributes attributes_of(const json::value& item) {
    unixfs::attributes attributes;
    if (const auto mode = item["mode"].u64())
      attributes.mode = static_cast<std::uint32_t>(*mode & 07777);
    attributes.mtime = parse_entry_mtime(item["metadata"]["x-amz-meta-mtime"].text);
    return attributes;
  }

  listed_entry file_of(const json::value& item, const std::string& path) const {
    constexpr std::size_t md5_digits = 32;
    const auto &id = item["content"].text, &etag = item["etag"].text;
    tree_entry entry{path, item["symlink"].boolean() ? entry_type::link : entry_type::file, item["size"].u64(),
                     attributes_of(item), content_tree{id, from_}.data_route({})};
    entry.cid = item["cid"].text;
    entry.chunker = item["chunker"].text;
    entry.extra = extra_in(item);
    entry.verdict = item["verdict"].text;
    entry.batch_name = batch_name_of(id, {}, from_);
    if (etag.size() == md5_digits && etag.find('-') == std::string::npos)
      entry.md5 = etag;
    else // it was uploaded in parts, unless it is linked
      entry.has_default_cid = etag.find('-') == md5_digits && !etag.ends_with("-1");
    const auto root = cid::parse(entry.cid);
    const bool may_be_folder = etag.ends_with("-1") && root && root->codec() != codec::raw;
    return {std::move(entry), may_be_folder ? id : std::string{}};
  }

  /// A file that has the path of a folder gives way, and is reported.
  tree_entry& folder_at(const std::string& path) {
    const auto [at, is_new] = entries_.try_emplace(path, listed_entry{{path, entry_type::folder}});
    if (!is_new && at->second.entry.type != entry_type::folder) {
      unusable_.push_back(
          unusable_entry(path, fail(errc::invalid_path,
                                    "The collection has a folder of the same name. Use `weir api entries.download`.")));
      at->second = {{path, entry_type::folder}};
    }
    return at->second.entry;
  }

  result<tree_entry> complete(client& node, const listed_entry& item) const {
    if (item.linked.empty())
      return item.entry;
    WEIR_TRY(auto entry, dag_tree(item.linked, {}, from_).top(node));
    entry.path = item.entry.path;
    entry.extra = item.entry.extra;
    entry.verdict = item.entry.verdict;
    if (!item.entry.attributes.empty())
      entry.attributes = item.entry.attributes;
    return entry;
  }

  status walk_linked(client& node, const listed_entry& item, const visitor& visit) const {
    return dag_tree{item.linked, {}, from_}.walk(node, [&](tree_entry entry) {
      entry.path = below(item.entry.path, entry.path);
      entry.verdict = item.entry.verdict;
      return visit(entry);
    });
  }

  std::string path_, name_, from_, last_path_;
  std::optional<std::pair<context*, resolved_name>> relisting_;
  std::map<std::string, listed_entry> entries_;
  std::vector<tree_entry> unusable_;
  bool has_escaped_names_ = false, is_synced_ = false;
};

/// The top of a collection has no entry, so its attributes are those of the newest sync by that time. If that run is no
/// longer kept, the oldest one serves. Empty if there is none.
result<std::string> top_attributes_of(context& c, const resolved_name& name) {
  const auto time = json::parse(name.time).value_or({}).i64().value_or(INT64_MAX);
  std::string found;
  const auto listed = c.node().each(name.route() + "/runs", {}, [&](const json::value& run) {
    if (!run["folder"].text.empty() || run["attributes"].text.empty() || run["state"].text == "failed")
      return true;
    found = run["attributes"].text;
    return run["started"].i64().value_or(0) > time;
  });
  if (!listed)
    return listed.error();
  return found;
}

result<std::unique_ptr<stored_tree>> list_collection_tree(context& c, resolved_name name, const std::string& from,
                                                          bool recursive) {
  name.path = stored_path_of(name);
  auto tree = std::make_unique<collection_tree>(name.path, name.name, from);
  std::vector<std::string> folders;
  const auto take = [&](const json::value& item) {
    tree->add(item, !recursive);
    if (item["type"].text == "folder")
      folders.push_back(item["path"].text);
  };
  const auto is_too_large = [&] { return recursive && tree->is_full(); };
  WEIR_CHECK(each_collection_entry(c, name, recursive, take, is_too_large));
  if (is_too_large())
    tree->list_while_walking(c, name);
  for (const auto& path : folders) {
    if (const auto own = c.node().get(name.route() + "/entry" + query_text({{"path", path}, {"asOf", name.time}})))
      tree->add(*own, true);
    else if (own.error().code != errc::not_found)
      return own.error();
  }
  if (name.path.empty()) {
    WEIR_TRY(auto attributes, top_attributes_of(c, name));
    // A recovery from name lists brings back no runs, and the folder may have been private.
    if (attributes.empty() && tree->is_synced()
        && c.node().get(name.route() + "/runs?limit=1").value_or({})["items"].items.empty()) {
      c.note("warning: the attributes of the top folder are not recorded, so it gets the mode 700.");
      attributes = extra_attributes{.top = {0700, {}}}.text();
    }
    tree->set_top_attributes(std::move(attributes));
  }
  return std::unique_ptr<stored_tree>{std::move(tree)};
}

} // namespace

std::unique_ptr<stored_tree> open_dag_tree(const std::string& id, const std::string& path, const std::string& from) {
  return std::make_unique<dag_tree>(id, path, from);
}

result<std::unique_ptr<stored_tree>> open_collection_tree(context& c, const resolved_name& name,
                                                          const std::string& from) {
  return list_collection_tree(c, name, from, true);
}

result<std::unique_ptr<stored_tree>> open_collection_folder(context& c, const resolved_name& name,
                                                            const std::string& from) {
  return list_collection_tree(c, name, from, false);
}

std::string stored_path_of(const resolved_name& name) {
  // A path that is valid UTF-8 may have been copied from a listing, where it is escaped already.
  return is_utf8(name.path) ? name.path : datasets::escape_name(name.path);
}

std::optional<unixfs::timestamp> parse_entry_mtime(std::string_view text) {
  constexpr std::size_t fraction_digits = 9;
  const auto whole = text.substr(0, text.find('.'));
  std::string fraction{text.substr(std::min(text.size(), whole.size() + 1), fraction_digits)};
  fraction.resize(fraction_digits, '0');
  std::int64_t seconds = 0;
  const auto [end, code] = std::from_chars(whole.data(), whole.data() + whole.size(), seconds);
  if (code != std::errc{} || end != whole.data() + whole.size() || !is_decimal(fraction))
    return std::nullopt;
  return unixfs::timestamp{seconds, static_cast<std::uint32_t>(std::stoul(fraction))};
}

} // namespace weir::cli
