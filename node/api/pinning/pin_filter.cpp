#include "node/api/pinning/pin_filter.hpp"

#include "messages/types/text.hpp"
#include "messages/types/times.hpp"
#include "messages/types/units.hpp"

#include <algorithm>
#include <clocale>
#include <cwctype>

namespace weir::api::pinning {

namespace {

error invalid_parameter(const std::string& name, const std::string& rule, std::string_view value = {}) {
  return fail(errc::invalid_argument, "`" + name + "` must be " + rule + ".", std::string{value.substr(0, 200)});
}

/// The items of a parameter that has commas or is repeated.
std::set<std::string> list_items(const http::query& query, std::string_view name) {
  std::set<std::string> items;
  for (const auto& list : query.all(name))
    for (std::size_t start = 0; start < list.size();) {
      const auto end = std::min(list.find(',', start), list.size());
      items.insert(list.substr(start, end - start));
      start = end + 1;
    }
  return items;
}

std::string comparable_text(const cid& id) {
  return cid::v1(id.codec(), id.multihash()).text();
}

/// The code points of UTF-8 text. A byte that is not UTF-8 counts as one.
std::u32string code_points(std::string_view text, bool lower_case) {
  static const locale_t unicode = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  std::u32string points;
  while (!text.empty()) {
    const auto size = std::max<std::size_t>(utf8_length(text), 1);
    wint_t point = static_cast<unsigned char>(text[0]) & (size == 1 ? 0xffU : 0x7fU >> size);
    for (const char next : text.substr(1, size - 1))
      point = point << 6U | (static_cast<unsigned char>(next) & 0x3fU);
    if (lower_case)
      point = unicode != nullptr ? ::towlower_l(point, unicode) : std::towlower(point);
    points += static_cast<char32_t>(point);
    text.remove_prefix(size);
  }
  return points;
}

status read_time(const http::query& query, const std::string& name, unix_ms now, std::int64_t& into) {
  if (const auto text = query.get(name)) {
    const auto time = parse_time(*text, now.value);
    if (!time)
      return invalid_parameter(name, "a time such as 2026-07-27T17:32:28.276Z", *text);
    into = *time;
  }
  return {};
}

status read_selection(const http::query& query, pin_filter& f) {
  constexpr std::size_t max_cids = 10;
  const auto texts = list_items(query, "cid");
  if (texts.size() > max_cids)
    return invalid_parameter("cid", "a list of at most 10 CIDs");
  for (const auto& text : texts) {
    WEIR_TRY(const auto id, cid::parse(text));
    f.cids.insert(comparable_text(id));
  }
  f.request_ids = list_items(query, "requestid"); // an extension of Estuary
  if (const auto name = query.get("name")) {
    f.name = *name;
    WEIR_CHECK(check_pin_name(*name));
  }
  const auto match = query.get("match").value_or("exact");
  f.ignore_case = match == "iexact" || match == "ipartial";
  f.partial = match == "partial" || match == "ipartial";
  if (!f.ignore_case && !f.partial && match != "exact")
    return invalid_parameter("match", "exact, iexact, partial or ipartial", match);
  if (const auto meta = query.get("meta")) {
    WEIR_TRY(f.meta, parse_meta(json::parse(*meta).value_or({})));
  }
  return {};
}

} // namespace

result<std::vector<service_pin::meta_entry>> parse_meta(const json::value& object) {
  const auto is_text = [](const auto& member) { return member.second.is_string(); };
  if (!object.is_object() || object.members.size() > service_pin::max_meta_entries
      || !std::ranges::all_of(object.members, is_text))
    return invalid_parameter("meta", "a JSON object with at most 1000 strings");
  std::vector<service_pin::meta_entry> entries;
  entries.reserve(object.members.size());
  for (const auto& [key, value] : object.members)
    entries.push_back({key, value.text});
  return entries;
}

result<pin_filter> pin_filter::parse(const http::query& query, unix_ms now) {
  constexpr std::uint64_t max_limit = 1000;
  pin_filter f;
  WEIR_CHECK(read_selection(query, f));
  WEIR_CHECK(read_time(query, "before", now, f.before));
  WEIR_CHECK(read_time(query, "after", now, f.after));
  const auto limit = query.get("limit").value_or("10");
  f.limit = parse_number(limit).value_or(0);
  if (f.limit == 0 || f.limit > max_limit)
    return invalid_parameter("limit", "between 1 and 1000", limit);
  f.statuses = list_items(query, "status");
  for (const auto& each : f.statuses)
    if (each != "queued" && each != "pinning" && each != "pinned" && each != "failed")
      return invalid_parameter("status", "a list of queued, pinning, pinned and failed", each);
  // The specification shows only pinned objects "when no filter is provided". Paging does not count as one.
  if (f.statuses.empty() && f.cids.empty() && f.request_ids.empty() && !f.name && f.meta.empty())
    f.statuses.insert("pinned");
  return f;
}

bool pin_filter::matches(const service_pin& pin) const {
  if (pin.created.value >= before || pin.created.value <= after
      || (!cids.empty() && !cids.contains(comparable_text(pin.cid)))
      || (!request_ids.empty() && !request_ids.contains(request_id_of(pin))))
    return false;
  if (name) {
    const auto own = code_points(pin.name, ignore_case), wanted = code_points(*name, ignore_case);
    if (partial ? own.find(wanted) == own.npos : own != wanted)
      return false;
  }
  return std::ranges::all_of(meta, [&pin](const auto& entry) { return std::ranges::count(pin.meta, entry) > 0; });
}

} // namespace weir::api::pinning
