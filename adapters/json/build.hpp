#pragma once
// Builds a `json::value` from C++ values:
//
//   json::object({{"method", name}, {"params", json::array({height, nullptr, true})}})
//
// To produce only text, especially a large one, `json::writer` is cheaper.
#include "adapters/json/value.hpp"

#include <concepts>
#include <initializer_list>
#include <map>

namespace weir::json {

/// An argument of the functions below. It converts implicitly from everything that has a JSON form.
class literal {
public:
  literal(value v);
  literal(std::nullptr_t);
  literal(bool flag);
  literal(std::string text);
  literal(const char* text);
  template <std::integral T>
  literal(T number) : literal{value::kind::number, std::to_string(number)} {}
  literal(const literal&) = delete;
  literal& operator=(const literal&) = delete;
  ~literal();

  /// Moves the value out, which avoids a deep copy at each level of nesting.
  value take() const { return std::move(value_); }

private:
  literal(value::kind type, std::string text);

  mutable value value_; // the elements of an initializer list are const
};

struct named_literal {
  const char* name;
  literal content;
};

/// A string, number, boolean or null.
value scalar(const literal& content);
value array(std::initializer_list<literal> items = {});
/// The members are sorted by name. The names must differ.
value object(std::initializer_list<named_literal> members = {});

template <class Range>
value array_of(const Range& items) {
  auto out = array();
  for (const auto& item : items)
    out.items.push_back(scalar(item));
  return out;
}

template <class T>
value object_of(const std::map<std::string, T>& members) {
  auto out = object();
  for (const auto& [name, content] : members)
    out.members.emplace_back(name, scalar(content));
  return out;
}

} // namespace weir::json
