#include "storage/car/car_set.hpp"

namespace weir {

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
