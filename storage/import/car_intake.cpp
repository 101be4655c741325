#include "storage/import/car_intake.hpp"

#include "storage/ipld/links.hpp"
#include "storage/unixfs/any_node.hpp"

#include <map>

namespace weir {

namespace {

struct counted {
  std::uint64_t files = 0, size = 0;
};

/// Files and bytes of a tree. What stands at several places is looked at once,
/// so that a few folders that name each other often are no endless work.
class tree_count {
public:
  explicit tree_count(block_source& blocks) : blocks_{blocks}, tree_{blocks} {}

  result<counted> below(const cid& id, std::size_t depth = 0) {
    if (auto known = known_.find(id); known != known_.end())
      return known->second;
    if (depth > limits_.depth)
      return fail(errc::too_large, "The folders are nested too deeply.", id.text(), std::to_string(limits_.depth));
    WEIR_TRY(auto info, unixfs::stat_any(blocks_, id));
    counted all;
    if (info.kind == unixfs::node_kind::file)
      all = {1, info.size};
    if (info.kind == unixfs::node_kind::directory)
      WEIR_CHECK(tree_.list(id, [&](const unixfs::directory_link& link) -> status {
        WEIR_TRY(auto child, below(link.id, depth + 1));
        return add(all, child);
      }));
    known_.emplace(id, all);
    return all;
  }

private:
  status add(counted& to, const counted& more) const {
    if (__builtin_add_overflow(to.size, more.size, &to.size) || (to.files += more.files) > limits_.entries)
      return fail(errc::too_large, "The folder tree has too many files, or its total size is too large.", {},
                  std::to_string(limits_.entries));
    return {};
  }

  block_source& blocks_;
  unixfs::tree_reader tree_;
  unixfs::tree_limits limits_;
  std::map<cid, counted> known_;
};

} // namespace

car_intake::car_intake(block_sink& sink, cid root)
    : wanted_root_{std::move(root)}, parser_{[this, &sink](const cid& id, bytes_view block, const car_position&) {
        graph_.add_block(id, block);
        return sink.put(id, block);
      }} {}

status car_intake::feed(bytes_view data) {
  return parser_.feed(data);
}

/// Every block of the DAG came in this CAR: what only others hold may go with them.
status car_intake::measure(block_source& blocks, taken_car& out) const {
  bytes block;
  return walk_dag(out.root, [&](const cid& id, std::vector<cid>& links) -> status {
    const bool inside = id.hash_code() == hash_code::identity;
    if (!graph_.has(id))
      return fail(errc::malformed, "The CAR is missing a block of its DAG.", id.text());
    WEIR_CHECK(blocks.get(id, block));
    out.blocks += inside ? 0 : 1;
    out.dag_size += inside ? 0 : block.size();
    return links_of(id, block, links);
  });
}

result<taken_car> car_intake::finish(block_source& blocks) {
  WEIR_CHECK(parser_.finish());
  graph_.end_car(*parser_.roots());
  auto choice = graph_.select_root(blocks, wanted_root_);
  if (!choice) {
    auto problem = choice.error();
    problem.code = problem.code == errc::too_large ? problem.code : errc::malformed;
    return problem;
  }
  taken_car out{.root = choice->root, .unreachable = choice->unreachable, .warnings = std::move(choice->warnings)};
  WEIR_CHECK(measure(blocks, out));
  WEIR_TRY(auto top, unixfs::stat_any(blocks, out.root));
  auto all = tree_count{blocks}.below(out.root);
  if (!all && !unixfs::is_not_unixfs(all.error()))
    return all.error();
  const bool is_tree = all && top.unixfs;
  out.files = is_tree ? all->files : 1;
  out.size = is_tree ? all->size : out.dag_size;
  return out;
}

} // namespace weir
