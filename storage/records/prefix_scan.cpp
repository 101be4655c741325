#include "storage/records/prefix_scan.hpp"

namespace weir::records {

status scan_prefixes(const key_scanner& scan, prefix_list prefixes,
                     const std::function<scan_step(std::size_t, std::string_view key)>& visit) {
  constexpr std::size_t max_gap = 48, trial_seeks = 4;
  std::size_t number = 0, gap = 0, seeks = 0;
  std::string prefix;
  const auto move_to = [&](std::size_t next) {
    number = next;
    gap = 0;
    if (number < prefixes.count)
      prefix = prefixes.at(number);
    return number < prefixes.count;
  };
  const auto take = [&](std::string_view key) {
    while (key.substr(0, prefix.size()) > prefix)
      if (!move_to(number + 1))
        return false;
    if (!key.starts_with(prefix))
      return ++gap < max_gap;
    prefixes.after = key;
    const auto step = visit(number, key);
    return step == scan_step::next_key
           || (move_to(step == scan_step::stop ? prefixes.count : number + 1) && prefixes.may_step);
  };
  for (move_to(0); number < prefixes.count; ++seeks) {
    if (seeks > trial_seeks + number / 2)
      prefixes.may_step = false;
    bool has_ended = true;
    const scan_range range{prefixes.may_step ? std::string{} : prefix, std::max(prefix, prefixes.after)};
    auto scanned = scan(range, [&](std::string_view key) { return has_ended = take(key); });
    if (!scanned && !std::exchange(prefixes.may_step, false))
      return scanned;
    if (scanned && has_ended)
      move_to(prefixes.may_step ? prefixes.count : number + 1);
  }
  return {};
}

} // namespace weir::records
