#include "node/cli/datasets/collection_files.hpp"

#include "node/cli/store/downloads/node_trees.hpp"
#include "node/cli/store/downloads/tree_reads.hpp"
#include "node/cli/support/content_tree.hpp"
#include "storage/datasets/name_escape.hpp"

#include <map>

namespace weir::cli {

namespace {

class collection_files final : public dataset_files {
public:
  collection_files(context& c, resolved_name name) : c_{c}, node_{c.node()}, name_{std::move(name)} {}

  std::unique_ptr<dataset_files> clone() const override { return std::make_unique<collection_files>(c_, name_); }

  result<dataset_file> find(const std::string& path) override {
    WEIR_TRY(auto* const entry, entry_at(relative(path)));
    return describe(*entry);
  }

  status list(const std::string& folder, bool recursive, const visitor& visit) override {
    WEIR_TRY(auto* const entries, folder_at(relative(folder)));
    for (auto& [path, entry] : *entries) {
      const auto file = describe(entry); // a link that cannot be read must not hide its neighbours
      WEIR_CHECK(visit(file.value_or({path, "symlink", 0, {}})));
      if (recursive && entry.type == entry_type::folder)
        WEIR_CHECK(list(path, true, visit));
    }
    return {};
  }

  status read(const std::string& path, std::uint64_t offset, std::uint64_t length, const byte_sink& sink) override {
    WEIR_TRY(const auto* entry, entry_at(relative(path)));
    return entry_reader{*top_tree_}.read(node_, *entry, sink, {offset, length});
  }

private:
  using listing = std::map<std::string, tree_entry>; ///< by the escaped path below the top

  static std::string relative(const std::string& path) { return path.substr(path.starts_with('/') ? 1 : 0); }
  static std::string parent_of(const std::string& path) { return std::filesystem::path{path}.parent_path(); }

  result<tree_entry*> entry_at(const std::string& path) {
    WEIR_TRY(auto* const entries, folder_at(parent_of(path)));
    if (path.empty())
      return &top_;
    const auto found = entries->find(path);
    if (found == entries->end())
      return fail(errc::not_found, "The collection has no entry at this path.", path);
    return &found->second;
  }

  result<listing*> folder_at(const std::string& path) {
    if (!path.empty() && !folders_.contains(path))
      WEIR_CHECK(entry_at(path));
    if (!folders_.contains(path))
      WEIR_CHECK(load(path));
    return &folders_[path];
  }

  status load(const std::string& path) {
    auto folder = name_;
    folder.path = path.empty() ? name_.path : below(name_.path, path);
    WEIR_TRY(auto tree, open_collection_folder(c_, folder, c_.given().get("from")));
    std::map<std::string, listing> found{{path, {}}};
    WEIR_CHECK(tree->walk(node_, [&](tree_entry entry) -> result<bool> {
      entry.path = below(path, datasets::escape_name(entry.path));
      if (!entry.problem) {
        c_.note("skipped " + printable(entry.path) + ": " + entry.problem.error().message);
        return false;
      }
      if (entry.type == entry_type::folder && !entry.cid.empty()) // a linked content, which the walk enters
        found.try_emplace(entry.path);
      found[parent_of(entry.path)].emplace(entry.path, entry);
      return true;
    }));
    if (path.empty()) {
      WEIR_TRY(top_, tree->top(node_));
      top_tree_ = std::move(tree);
    }
    folders_.merge(found);
    return {};
  }

  result<dataset_file> describe(tree_entry& entry) {
    if (entry.type == entry_type::link && !entry.target) {
      WEIR_TRY(entry.target, entry_reader{*top_tree_}.link_target(node_, entry));
    }
    const char* type = entry.type == entry_type::folder ? "dir" : entry.type == entry_type::link ? "symlink" : "file";
    return dataset_file{entry.path, type, entry.size.value_or(0), datasets::escape_name(entry.target.value_or("")),
                        entry.attributes};
  }

  context& c_;
  client node_;
  resolved_name name_;
  std::unique_ptr<stored_tree> top_tree_; ///< reads the files of every folder
  tree_entry top_;
  std::map<std::string, listing> folders_;
};

} // namespace

opened_dataset open_collection_files(context& c, resolved_name name) {
  auto label = name.name;
  name.path = stored_path_of(name);
  return {std::make_unique<collection_files>(c, std::move(name)), std::move(label), {}};
}

} // namespace weir::cli
