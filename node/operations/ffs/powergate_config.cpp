#include "node/operations/ffs/powergate_config.hpp"

#include "messages/types/text.hpp"

#include <algorithm>
#include <array>

namespace weir::json {

namespace {

struct renamed_member {
  std::string_view powergate; ///< in lower case, without underscores
  std::string_view weir;
};

constexpr std::array<renamed_member, 20> renamed_members{{
    {"repairable", "repairable"},
    {"hot.enabled", "hot.enabled"},
    {"hot.allowunfreeze", "hot.allowUnfreeze"},
    {"hot.unfreezemaxprice", "hot.unfreezeMaxPrice"},
    {"hot.ipfs.addtimeout", "hot.addTimeout"},
    {"cold.enabled", "cold.enabled"},
    {"cold.filecoin.replicationfactor", "cold.repFactor"},
    {"cold.filecoin.repfactor", "cold.repFactor"},
    {"cold.filecoin.dealminduration", "cold.dealMinDuration"},
    {"cold.filecoin.excludedminers", "cold.excludedMiners"},
    {"cold.filecoin.trustedminers", "cold.trustedMiners"},
    {"cold.filecoin.countrycodes", "cold.countryCodes"},
    {"cold.filecoin.renew.enabled", "cold.renew"},
    {"cold.filecoin.renew.threshold", "cold.renewThreshold"},
    {"cold.filecoin.address", "cold.address"},
    {"cold.filecoin.addr", "cold.address"},
    {"cold.filecoin.maxprice", "cold.maxPrice"},
    {"cold.filecoin.fastretrieval", "cold.fastRetrieval"},
    {"cold.filecoin.dealstartoffset", "cold.dealStartOffset"},
    {"cold.filecoin.verifieddeal", "cold.verifiedDeal"},
}};

std::string folded_name(std::string_view name) {
  auto folded = ascii_lower(name);
  std::erase(folded, '_');
  return folded;
}

status add_member(value& object, std::string_view name, value member) {
  if (std::ranges::any_of(object.members, [&](const auto& m) { return m.first == name; }))
    return fail(errc::invalid_argument, "The config has this setting twice, in Weir's shape and in Powergate's.",
                std::string{name});
  object.members.emplace_back(std::string{name}, std::move(member));
  return {};
}

/// Puts `member` into `config` at "name" or "hot.name". Further dots are part of the name.
status place_member(value& config, std::string_view path, value member) {
  const auto dot = path.find('.');
  if (dot == path.npos)
    return add_member(config, path, std::move(member));
  const auto layer = path.substr(0, dot);
  auto found = std::ranges::find_if(config.members, [&](const auto& m) { return m.first == layer; });
  if (found == config.members.end())
    found = config.members.insert(found, {std::string{layer}, value{value::kind::object}});
  return add_member(found->second, path.substr(dot + 1), std::move(member));
}

/// `prefix` is the folded path of `object`, with its last dot.
status translate_members(const value& object, const std::string& prefix, value& config) {
  for (const auto& [name, member] : object.members) {
    const auto path = prefix + folded_name(name);
    const auto* known = std::ranges::find(renamed_members, path, &renamed_member::powergate);
    auto is_below = [&](const renamed_member& m) { return m.powergate.starts_with(path + "."); };
    const bool is_group = std::ranges::any_of(renamed_members, is_below);
    if (known != renamed_members.end()) {
      auto copy = member;
      if (copy.is_string() && is_decimal(copy.text) && (copy.text == "0" || copy.text[0] != '0'))
        copy.type = value::kind::number;
      WEIR_CHECK(place_member(config, known->weir, std::move(copy)));
    } else if (is_group && (member.is_object() || member.is_null())) {
      WEIR_CHECK(translate_members(member, path + ".", config));
    } else if (path != "notifications") {
      WEIR_CHECK(place_member(config, prefix + name, member));
    } else if (!member.is_null() && !(member.is_array() && member.items.empty())) {
      return fail(errc::invalid_argument, "Powergate's notifications are webhooks of the instance here. Remove them "
                                          "from the config and use `weir ffs webhook add`.");
    }
  }
  return {};
}

} // namespace

result<value> from_powergate_shape(const value& config) {
  constexpr std::size_t max_members = 100; // each is compared with the earlier ones
  auto size = [](const value& v, const auto& self) -> std::size_t {
    auto count = v.members.size();
    for (const auto& member : v.members)
      count += self(member.second, self);
    return count;
  };
  if (!config.is_object())
    return fail(errc::invalid_argument, "The config must be a JSON object.");
  if (size(config, size) > max_members)
    return fail(errc::invalid_argument, "The config has too many members.", {}, std::to_string(max_members));
  // `pow config default` prints the whole response.
  const bool wrapped = config.members.size() == 1 && config.members[0].second.is_object()
                       && folded_name(config.members[0].first) == "defaultstorageconfig";
  value out{value::kind::object};
  WEIR_CHECK(translate_members(wrapped ? config.members[0].second : config, {}, out));
  return out;
}

} // namespace weir::json
