#include "node/cli/collections/named_tree.hpp"

#include "node/cli/collections/chosen_run.hpp"
#include "node/cli/datasets/dataset_tree.hpp"
#include "node/cli/store/downloads/node_trees.hpp"
#include "node/cli/support/api_command.hpp"

namespace weir::cli {

result<std::unique_ptr<stored_tree>> open_named_tree(context& c, const resolved_name& name) {
  const bool is_whole = name.answer.has("run") && name.answer["selector"].text != "previous";
  note_chosen_run(c, name);
  if (name.answer.has("warning"))
    c.note((is_whole ? "note: " : "warning: ") + printable(name.answer["warning"].text));
  return open_named_tree(c, name, c.given().get("from"));
}

result<std::unique_ptr<stored_tree>> open_named_tree(context& c, const resolved_name& name, const std::string& from) {
  const auto providers = chosen_providers(c);
  if (name.kind == "dataset")
    return open_dataset_tree({open_node_files(c.node(), name.route(), providers.empty() ? "" : providers[0], from),
                              name.name, stored_path_of(name)});
  if (!providers.empty())
    return fail(errc::usage, "--provider needs a data set. For other data, use `weir get --from provider`.");
  if (name.kind == "collection")
    return open_collection_tree(c, name, from);
  return open_dag_tree(name.dag_id(), name.path, from);
}

} // namespace weir::cli
