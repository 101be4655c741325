#include "node/cli/datasets/dataset_tree.hpp"

#include "node/cli/store/downloads/tree_download.hpp"
#include "storage/datasets/file_list.hpp"
#include "storage/datasets/name_escape.hpp"

#include <map>
#include <thread>

namespace weir::cli {

namespace {

class dataset_tree : public stored_tree {
public:
  explicit dataset_tree(opened_dataset set) : set_{std::move(set)} {}

  result<tree_entry> top(client&) override {
    WEIR_TRY(const auto found, set_.files->find(set_.path));
    auto entry = convert(found, {});
    entry.name = found.path.empty() ? set_.name : datasets::unescape_name(datasets::name_of(found.path));
    return entry;
  }

  status walk(client&, const visitor& visit) override {
    WEIR_TRY(const auto folder, set_.files->find(set_.path));
    return set_.files->list(folder.path, true, [&](const dataset_file& found) -> status {
      const auto prefix = folder.path.empty() ? folder.path : folder.path + "/";
      if (!found.path.starts_with(prefix))
        return fail(errc::invalid_path, "The data set has an entry that is not a valid path.", printable(found.path));
      WEIR_CHECK(visit(convert(found, datasets::unescape_name(found.path.substr(prefix.size())))));
      return {};
    });
  }

  status read(client&, const tree_entry& file, std::uint64_t offset, std::uint64_t length,
              const byte_sink& sink) override {
    return own_reader().read(file.source, offset, length, sink);
  }

  result<std::vector<file_part>> parts_of(const tree_entry& file) override {
    return own_reader().parts_of(file.source);
  }

  std::string version_of(const tree_entry& file) override {
    const auto index = own_reader().version();
    return index.empty() ? index : index + "/" + file.source;
  }

  /// The files may come from providers or from CARs, without a node.
  status check_reachable(client&) override { return {}; }
  std::string batch_dataset() const override { return set_.files->batch_dataset(); }

private:
  tree_entry convert(const dataset_file& found, std::string path) const {
    tree_entry entry{std::move(path), found.type == "dir" ? entry_type::folder : entry_type::file, found.size,
                     found.attributes, found.path};
    entry.verdict = found.verdict;
    if (!batch_dataset().empty())
      entry.batch_name = found.path;
    if (found.type == "symlink") {
      entry.type = entry_type::link;
      entry.target = datasets::unescape_name(found.target);
    }
    return entry;
  }

  dataset_files& own_reader() {
    const std::lock_guard lock{mutex_};
    auto& reader = readers_[std::this_thread::get_id()];
    if (!reader)
      reader = set_.files->clone();
    return *reader;
  }

  opened_dataset set_;
  std::mutex mutex_; ///< of `readers_`
  std::map<std::thread::id, std::unique_ptr<dataset_files>> readers_;
};

} // namespace

std::unique_ptr<stored_tree> open_dataset_tree(opened_dataset set) {
  return std::make_unique<dataset_tree>(std::move(set));
}

status write_dataset(context& c, dataset_files& files, const std::filesystem::path& out, output_sync& disks,
                     written_dataset& written) {
  dataset_tree tree{{files.clone(), {}, {}}};
  WEIR_TRY(const auto top, tree.top(c.node()));
  progress bar{c.err(), error_is_terminal() && !c.json()};
  bar.start("extracting", top.size.value_or(0));
  tree_download download{c, tree, bar, disks};
  auto outcome = download.write_folder(top, out);
  written = {download.files(), download.bytes()};
  return outcome;
}

} // namespace weir::cli
