#include "node/operations/cluster/attention.hpp"

#include "node/operations/cluster/condition.hpp"

namespace weir::api {

task<summary_view> with_cluster_attention(const context& c, summary_view all) {
  constexpr std::size_t max_items = 100;
  if (!c.node->cluster || !c.who.admin)
    co_return all;
  WEIR_AWAIT(const auto cluster, read_condition(c));
  auto next = all.attention.begin();
  for (const auto& f : findings_of(cluster)) {
    if (f.code == errc::none)
      continue;
    attention_item item;
    item.kind = "cluster";
    item.subject = item.name = f.check;
    item.problem = {f.code, f.detail + " " + f.fix};
    item.action = "weir cluster health";
    item.count = 1;
    next = std::next(all.attention.insert(next, std::move(item)));
    ++all.needs;
  }
  all.attention.resize(std::min(all.attention.size(), max_items));
  co_return all;
}

} // namespace weir::api
