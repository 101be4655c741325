#include "node/api/member_types.hpp"

#include <algorithm>
#include <array>

namespace weir::api {

namespace {

using kind = json::value::kind;

struct typed_member {
  std::string_view name;
  kind type;
};

/// All others are a text or a number.
constexpr std::array typed_members{
    typed_member{"admin", kind::boolean},        typed_member{"default", kind::boolean},
    typed_member{"mayBeDropped", kind::boolean}, typed_member{"noExec", kind::boolean},
    typed_member{"override", kind::boolean},     typed_member{"repair", kind::boolean},
    typed_member{"repairable", kind::boolean},   typed_member{"replace", kind::boolean},
    typed_member{"yes", kind::boolean},          typed_member{"events", kind::array},
    typed_member{"importDeals", kind::array},    typed_member{"cold", kind::object},
    typed_member{"config", kind::object},        typed_member{"hot", kind::object},
    typed_member{"limits", kind::object},        typed_member{"force", kind::boolean},
    typed_member{"providers", kind::array},      typed_member{"excludeProviders", kind::array},
    typed_member{"allowPadding", kind::boolean},
};

std::string_view words_of(kind type) {
  switch (type) {
  case kind::boolean:
    return "true or false";
  case kind::array:
    return "a list";
  case kind::object:
    return "an object";
  default:
    return "a text or a number";
  }
}

/// A text, where it may be one.
kind wanted_kind(std::string_view name) {
  auto known = std::find_if(typed_members.begin(), typed_members.end(), [&](auto& m) { return m.name == name; });
  return known == typed_members.end() ? kind::string : known->type;
}

bool fits(std::string_view name, const json::value& v, kind wanted) {
  if (v.is_null() || v.type == wanted)
    return true;
  return wanted == kind::string && (v.type == kind::number || (name == "scopes" && v.is_array()));
}

} // namespace

status check_types(const json::value& body) {
  constexpr std::size_t shown = 100;
  for (const auto& [name, v] : body.members)
    if (auto wanted = wanted_kind(name); !fits(name, v, wanted))
      return fail(errc::invalid_argument, name + " has to be " + std::string{words_of(wanted)} + ".",
                  v.dump().substr(0, shown));
  return {};
}

std::string_view schema_of_member(std::string_view name) {
  if (name == "scopes")
    return R"({"type":["string","array"],"items":{"type":"string"}})";
  switch (wanted_kind(name)) {
  case kind::boolean:
    return R"({"type":"boolean"})";
  case kind::array:
    return R"({"type":"array","items":{}})";
  case kind::object:
    return R"({"type":"object"})";
  default:
    return R"({"type":["string","integer"]})";
  }
}

} // namespace weir::api
