#pragma once
// Where `weir get` writes, and which entries it leaves out: those of --exclude, and with --home the files of this
// machine's node. The backup has the first machine's at the same paths, and they would start the lost node again.
#include "node/cli/store/downloads/stored_tree.hpp"
#include "node/cli/support/path_filter.hpp"
#include "node/cli/support/resolved_name.hpp"

#include <set>

namespace weir::cli {

inline const option home_option{
    "home", "",
    "write into your home folder as with --continue, and leave the files of this machine's node as they are"};

class download_scope {
public:
  /// With --home, it also turns --continue on, and makes the parent folders of the output.
  static result<download_scope> of(context& c, const resolved_name& name);

  const std::string& output() const { return output_; }
  bool leaves_out(const tree_entry& entry);
  /// Names what was left out for the node, and the patterns that have matched nothing.
  void report(context& c) const;

private:
  status use_home(context& c, const resolved_name& name);
  status read_excludes(context& c, const resolved_name& name);
  bool belongs_to_node(const tree_entry& entry);

  std::string output_;
  ignore_rules excluded_;
  std::vector<bool> matched_;
  // With --home:
  std::string folder_;         ///< the output's path in the home folder; empty, or with a slash at its end
  ignore_rules node_files_;    ///< relative to the home folder
  std::set<std::string> kept_; ///< the topmost of those that the backup has
};

} // namespace weir::cli
