#include "storage/datasets/rescan/unneeded_cars.hpp"

#include <algorithm>

namespace weir::datasets {

namespace pruning {

status each_item(catalog& known, const interruption& check, const std::function<status(const catalog_item&)>& visit) {
  for (;;) {
    WEIR_CHECK(check());
    WEIR_TRY(const auto item, known.next());
    if (!item)
      return {};
    WEIR_CHECK(visit(*item));
  }
}

/// The entries that the path list needs for the item once only the `needed` CARs are left.
std::vector<list_entry> listed_entries(const catalog_item& item, const std::set<std::size_t>& needed) {
  const auto stays = [&needed](const catalog_part& part) { return part.has_car && needed.contains(part.car); };
  std::vector<list_entry> entries;
  for (const auto& part : item.current)
    if (part.kind == entry_kind::file ? part.is_listed && stays(part) : part.is_listed || !stays(part))
      entries.push_back(part);
  // A dropped entry hides the versions that stay.
  if (std::ranges::any_of(item.all, stays) && item.current.empty()) {
    const auto newest = std::ranges::find_if(item.all, &catalog_part::dropped);
    for (auto part = newest; part != item.all.end() && part->dropped; ++part)
      entries.push_back(*part);
  }
  return entries;
}

} // namespace pruning

result<unneeded_cars> find_unneeded_cars(const std::filesystem::path& lists, const std::vector<catalog_car>& cars,
                                         const interruption& check) {
  std::set<std::size_t> needed;
  WEIR_TRY(auto kept, catalog::open(lists, cars));
  WEIR_CHECK(pruning::each_item(kept, check, [&needed](const catalog_item& item) {
    for (const auto& part : item.current)
      if (part.kind == entry_kind::file)
        needed.insert(part.car);
    return status{};
  }));
  for (auto i = cars.size(); i-- > 0 && needed.empty();)
    if (!cars[i].is_path_list())
      needed.insert(i);

  unneeded_cars found;
  for (std::size_t i = 0; i < cars.size(); ++i)
    if (!cars[i].is_path_list() && !needed.contains(i))
      found.manifests.insert(cars[i].manifest);
  for (const auto i : needed) // a file can return to an earlier version, and give the same manifest again
    found.manifests.erase(cars[i].manifest);
  if (found.manifests.empty())
    return found;
  for (std::size_t i = 0; i < cars.size(); ++i)
    if (!cars[i].is_path_list() && !found.manifests.contains(cars[i].manifest))
      needed.insert(i);

  WEIR_TRY(const auto out, list_writer::create(lists));
  WEIR_TRY(auto all, catalog::open(lists, cars));
  all.include_replaced();
  bool has_entries = false;
  WEIR_CHECK(pruning::each_item(all, check, [&](const catalog_item& item) -> status {
    for (const auto& entry : pruning::listed_entries(item, needed)) {
      has_entries = true;
      WEIR_CHECK(out->add(entry));
    }
    return {};
  }));
  WEIR_TRY(found.path_list, has_entries ? out->finish() : cid{});
  return found;
}

} // namespace weir::datasets
