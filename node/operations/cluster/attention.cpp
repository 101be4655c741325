#include "node/operations/cluster/attention.hpp"

#include "node/operations/cluster/condition.hpp"

namespace weir::api {

reply<summary_view> with_cluster_attention(const context& c, const reply<summary_view>& done) {
  if (!c.node->cluster || !c.who.admin)
    return done;
  return done.after<summary_view>([c, done](const summary_view& summary) {
    read_condition(c, [summary, done](const cluster_condition& cluster) {
      constexpr std::size_t max_items = 100;
      auto all = summary;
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
      done(all);
    });
    return status{};
  });
}

} // namespace weir::api
