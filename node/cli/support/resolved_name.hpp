#pragma once
// Asks the node what NAME[@TIME][/PATH] means.
#include "node/cli/context.hpp"

namespace weir::cli {

/// The parameters of the operation `resolve`.
struct name_rules {
  std::string prefer{};
  bool whole_name = false;
  bool own = false; ///< only the names of the caller, or of --owner
  bool exact = false, summary = false, cost = false;
  bool quiet = false; ///< does not note the other objects of the same name
  bool parts = false, names = false;
};

struct resolved_name {
  std::string kind; ///< content, collection, dataset, ffs, pin or cid
  std::string id, name, cid;
  std::string path; ///< the exact bytes
  std::string time; ///< milliseconds since 1970; empty for the present
  json::value answer;
  bool is_by_id = false; ///< the user gave `id`, and not a name or a prefix

  /// Whether it is a UnixFS DAG, which the routes of contents serve.
  bool is_dag() const { return kind != "collection" && kind != "dataset"; }
  /// What to read a DAG by. Its CID lets the node choose among all copies of the same data.
  const std::string& dag_id() const { return is_by_id ? id : cid; }
  /// Such as /collections/ID.
  std::string route() const;
  /// The name and the path, for messages.
  std::string label() const;
};

result<resolved_name> resolve_name(context& c, const std::string& text, const name_rules& rules = {});

/// Visits the entries of a collection at the name's time: those below its path, or else the file at that path. Without
/// `recursive`, a subfolder is one item. It warns if the collection no longer has all versions of that time.
status each_collection_entry(context& c, const resolved_name& name, bool recursive,
                             const std::function<void(const json::value&)>& visit,
                             const std::function<bool()>& should_stop = {});

} // namespace weir::cli
