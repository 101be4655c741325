#pragma once
// A stored tree without some of its entries.
#include "node/cli/store/downloads/stored_tree.hpp"

namespace weir::cli {

class filtered_tree : public stored_tree {
public:
  /// Returns true for an entry to leave out. It may still be asked about the entries of such a folder.
  using filter = std::function<bool(const tree_entry&)>;

  /// `whole` outlives it.
  filtered_tree(stored_tree& whole, filter leaves_out) : whole_{whole}, leaves_out_{std::move(leaves_out)} {}

  result<tree_entry> top(client& node) override { return whole_.top(node); }
  status walk(client& node, const visitor& visit) override {
    return whole_.walk(
        node, [&](const tree_entry& entry) { return leaves_out_(entry) ? result<bool>{false} : visit(entry); });
  }
  status read(client& node, const tree_entry& file, std::uint64_t offset, std::uint64_t length,
              const byte_sink& sink) override {
    return whole_.read(node, file, offset, length, sink);
  }
  result<std::vector<file_part>> parts_of(const tree_entry& file) override { return whole_.parts_of(file); }
  std::string version_of(const tree_entry& file) override { return whole_.version_of(file); }
  status check_reachable(client& node) override { return whole_.check_reachable(node); }
  std::string batch_dataset() const override { return whole_.batch_dataset(); }

private:
  stored_tree& whole_;
  filter leaves_out_;
};

} // namespace weir::cli
