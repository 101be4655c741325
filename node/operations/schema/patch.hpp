#pragma once
// Described types that hold JSON.
#include "actors/support/schema/type.hpp"
#include "adapters/json/value.hpp"

namespace weir::schema {

WEIR_SCHEMA_TYPE(json::value)

/// The part of `patch` that is the same for every type. It has the address of the patch.
struct patch_members {
  json::value members;
};

/// A change to a T. JSON names only the members that change, whereas Cap'n Proto sends the whole value. With `whole`,
/// `members` has a null for each field that the client does not know, and that keeps its value.
template <class T>
struct patch : patch_members {
  std::optional<T> whole;

  bool given() const { return whole || !members.is_null(); }
};

template <class T>
struct type_maker<patch<T>> {
  static type make() {
    return {.is = type::kind::patch,
            .item = &type_of<T>(),
            .size = [](const void* p) -> std::size_t { return static_cast<const patch<T>*>(p)->whole ? 1 : 0; },
            .at = [](const void* p, std::size_t) -> const void* { return &*static_cast<const patch<T>*>(p)->whole; },
            .append = [](void* p) -> void* { return &static_cast<patch<T>*>(p)->whole.emplace(); }};
  }
};

} // namespace weir::schema
