// Prints the members of a record: one on each line, or as a pattern says.
#include "messages/types/times.hpp"
#include "messages/types/token_amount.hpp"
#include "messages/types/units.hpp"
#include "node/cli/support/shared.hpp"

#include <algorithm>
#include <array>

namespace weir::cli {

namespace {

bool names_epoch(std::string_view name) {
  constexpr std::array<std::string_view, 7> others{"at",        "start",      "end",         "sectorStart",
                                                   "askExpiry", "avoidUntil", "failingSince"};
  return name.ends_with("At") || std::ranges::find(others, name) != others.end();
}

bool names_time(std::string_view name) {
  constexpr auto all = std::to_array<std::string_view>(
      {"committed",       "created",  "ended",   "expires",     "failingSince", "infoTime", "joined",
       "lastSuccess",     "lastTry",  "lastUse", "lockedUntil", "modified",     "nextTry",  "pushed",
       "recoverableAsOf", "replaced", "since",   "started",     "time",         "updated"});
  return std::ranges::find(all, name) != all.end();
}

bool names_size(std::string_view name) {
  constexpr auto others = std::to_array<std::string_view>({"bytes", "bytesGenerated", "bytesReceived", "bytesSent",
                                                           "bytesServed", "maxBytesPerDay", "maxPiece", "minPiece",
                                                           "padding", "power", "quota", "rss", "size", "threshold"});
  return name.ends_with("Size") || name.ends_with("Bytes") || std::ranges::find(others, name) != others.end();
}

/// Amounts are attoFIL in the API; prices stay so, as in the lists: they are small.
std::string amount_text(std::string_view name, const std::string& atto) {
  constexpr std::array<std::string_view, 4> sums{"clientCollateral", "paid", "providerCollateral", "spend"};
  constexpr std::array<std::string_view, 5> prices{"maxPrice", "price", "pricePerEpoch", "unfreezeMaxPrice",
                                                   "verifiedPrice"};
  if (std::ranges::find(sums, name) != sums.end()) {
    auto amount = token_amount::parse(atto);
    return amount ? amount->fil() : atto;
  }
  return atto.empty() || std::ranges::find(prices, name) == prices.end() ? atto : atto + " attoFIL";
}

/// Times are milliseconds since 1970 in the API. Records have epochs under some of the same names, which are far
/// smaller.
std::string member_text(const std::string& name, const json::value& v, std::int64_t genesis) {
  constexpr std::int64_t above_epochs = 100'000'000'000;
  if (auto size = parse_number(v.string()); size && names_size(name)) // very large ones are texts
    return size_text(*size);
  auto number = v.type == json::value::kind::number ? v.i64() : std::nullopt;
  if (v.is_array() || !number)
    return v.is_array() ? v.dump() : amount_text(name, v.string());
  if ((names_time(name) || names_epoch(name) || name == "next" || name == "due") && *number >= above_epochs)
    return time_text(*number / 1000);
  if (name.starts_with("keepWithin") && *number > 0)
    return epochs_text(*number / epoch_seconds);
  if (names_epoch(name) && *number < 0)
    return {};
  if (names_epoch(name) && genesis != 0)
    return v.string() + "  " + epoch_time_text(epoch{*number}, genesis);
  return names_time(name) && *number == 0 ? std::string{} : v.string();
}

std::string formatted_member(const json::value& v, std::string_view format) {
  const auto number = parse_number(v.string()).value_or(0);
  if (format == "size" || format == "datacap")
    return number == 0 && format == "datacap" ? "" : size_text(number);
  if (format == "time")
    return number == 0 ? "never" : time_text(static_cast<std::int64_t>(number / 1000));
  if (format == "minute")
    return number == 0 ? "-" : minute_text(static_cast<std::int64_t>(number / 1000));
  if (format == "yes" || format == "yesno")
    return v.boolean() ? "yes" : format == "yes" ? "" : "no";
  std::vector<std::string> items;
  std::ranges::transform(v.items, std::back_inserter(items), &json::value::string);
  return format == "list"    ? join_with(items, ",")
         : format == "fil"   ? fil_of(v)
         : format == "short" ? short_cid(v.text)
                             : v.string();
}

} // namespace

std::string minute_text(std::int64_t seconds_since_1970) {
  return format_utc(seconds_since_1970, "%Y-%m-%dT%H:%MZ");
}

std::string value_for_people(const std::string& name, const json::value& v) {
  return member_text(name, v, 0);
}

std::string fill(std::string_view pattern, const json::value& item, std::span<const std::string> arguments) {
  std::string out;
  for (auto open = pattern.find('{'); open != pattern.npos; open = pattern.find('{')) {
    const auto close = pattern.find('}', open);
    const auto parts = split_at(pattern.substr(open + 1, close - open - 1), ':');
    const auto* member = &item;
    for (const auto& name : split_at(parts[0], '.'))
      member = &(*member)[name];
    const auto index = parse_number(parts[0]);
    out.append(pattern.substr(0, open))
        .append(index ? arguments[*index] : formatted_member(*member, parts.size() > 1 ? parts[1] : ""));
    pattern.remove_prefix(close + 1);
  }
  return out.append(pattern);
}

void show_members(context& c, const json::value& v, std::int64_t genesis, const std::string& indent) {
  for (const auto& [name, member] : v.members) {
    auto label = indent + name;
    label.resize(std::max<std::size_t>(label.size() + 2, 22), ' ');
    if (member.is_object()) {
      c.line(indent + name);
      show_members(c, member, genesis, indent + "  ");
    } else if (member.is_array() && !member.items.empty() && member.items[0].is_object()) {
      c.line(indent + name);
      for (const auto& item : member.items) {
        show_members(c, item, genesis, indent + "  ");
        c.line("");
      }
    } else {
      c.line(label + member_text(name, member, genesis));
    }
  }
}

} // namespace weir::cli
