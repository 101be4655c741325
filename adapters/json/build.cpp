#include "adapters/json/build.hpp"

#include <algorithm>

namespace weir::json {

literal::literal(value v) : value_{std::move(v)} {}
literal::literal(std::nullptr_t) {}
literal::literal(bool flag) : value_{value::kind::boolean, flag} {}
literal::literal(std::string text) : literal{value::kind::string, std::move(text)} {}
literal::literal(const char* text) : literal{value::kind::string, text} {}
literal::literal(value::kind type, std::string text) : value_{type, false, std::move(text)} {}
literal::~literal() = default;

value scalar(const literal& content) {
  return content.take();
}

value array(std::initializer_list<literal> items) {
  value out{value::kind::array};
  out.items.reserve(items.size());
  for (const auto& item : items)
    out.items.push_back(item.take());
  return out;
}

value object(std::initializer_list<named_literal> members) {
  value out{value::kind::object};
  out.members.reserve(members.size());
  for (const auto& member : members)
    out.members.emplace_back(member.name, member.content.take());
  std::sort(out.members.begin(), out.members.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  return out;
}

} // namespace weir::json
