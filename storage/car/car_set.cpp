#include "storage/car/car_set.hpp"

#include "storage/ipld/links.hpp"

#include <set>

namespace weir {

std::vector<cid> car_set::roots() {
  std::set<cid> heads, seen;
  for (const auto& car : cars_)
    heads.insert(car->roots().begin(), car->roots().end());
  std::vector<cid> waiting{heads.begin(), heads.end()}, links;
  bytes block;
  while (!waiting.empty()) {
    auto id = std::move(waiting.back());
    waiting.pop_back();
    if (id.codec() == codec::raw || !seen.insert(id).second || !get(id, block))
      continue;
    links.clear();
    (void)links_of(id, block, links);
    for (auto& link : links) {
      heads.erase(link);
      waiting.push_back(std::move(link));
    }
  }
  return {heads.begin(), heads.end()};
}

template <class F>
auto car_set::ask(const cid& id, F get) {
  auto problem = block_not_found(id);
  for (std::size_t i = 0; i < cars_.size(); ++i) {
    const auto at = (last_ + i) % cars_.size();
    auto got = get(*cars_[at]);
    if (got) {
      last_ = at;
      return got;
    }
    if (got.error().code != errc::not_found) // another CAR may have an intact copy
      problem = got.error();
  }
  return decltype(get(*cars_[0])){problem};
}

result<std::uint64_t> car_set::measure(const cid& id) {
  return ask(id, [&](car_file& car) { return car.size_of(id); });
}

status car_set::read(const cid& id, bytes& out) {
  return ask(id, [&](car_file& car) { return car.get(id, out); });
}

} // namespace weir
