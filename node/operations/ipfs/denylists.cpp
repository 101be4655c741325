// Importing a denylist into the node's data folder.
#include "node/operations/core/pages.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"

namespace weir::api::denylist_ops {

struct import_request {
  std::string name;
  schema::binary data;
  std::uint64_t offset = 0;
  bool more = false;
  void describe(schema::builder& f) {
    f("name", name, "Letters, digits, - and _. A list with this name is replaced.").required();
    f("data", data, "The list in the compact denylist format, or a part of it.").required();
    f("offset", offset, "The size of the parts before this one.");
    f("more", more, "Another part follows. The list is in force after its last part.");
  }
};

struct imported_view {
  std::uint64_t rules = 0, bad_lines = 0;
  std::vector<std::string> problems{};
  void describe(schema::builder& f) {
    f("rules", rules);
    f("badLines", bad_lines, "Lines that are no rule, and were skipped.");
    f("problems", problems, "What is wrong with the first 20 of them.");
  }
};

task<imported_view> import_list(const context& c, const import_request& q) {
  if (c.balanced)
    return fail(errc::precondition, "Each member has its own denylists. Use a member's address instead of the proxy.");
  return c.run_blocking(pool_lane::transfer, [ipfs = c.node->ipfs, q]() -> result<imported_view> {
    WEIR_TRY(const auto list, ipfs->denied.import_part(q.name, q.offset, q.data.data, !q.more));
    if (!list)
      return imported_view{};
    imported_view view{list->size(), list->bad_lines()};
    for (const auto& problem : list->problems())
      view.problems.push_back(problem.message);
    return view;
  });
}

operations table() {
  return {define<import_list>("denylists.import", "PUT /denylists/{name}", allow::admin,
                              "Store a denylist on this node, in addition to that of --denylist.")
              .local()};
}

} // namespace weir::api::denylist_ops
