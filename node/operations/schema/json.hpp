#pragma once
// Writes and reads described types as JSON.
#include "adapters/json/writer.hpp"
#include "node/operations/schema/input.hpp"

namespace weir::schema {

void write_json(json::writer& w, const type& of, const void* value);
/// Writes the members of an object without its braces.
void write_members(json::writer& w, const type& of, const void* object);

template <class T>
std::string to_json(const T& value) {
  json::writer w;
  write_json(w, type_of<T>(), &value);
  return w.take();
}

/// Reads `from` into the field of `object`. Null leaves it unchanged. A text also accepts a number, and a number a
/// text. `parent` is the path of the object for error messages, such as "cold.".
status read_json(const field& f, void* object, const json::value& from, std::string_view parent = {});
/// Sets the members that `from` names and refuses those that the type does not have.
status read_members(const type& of, void* object, const json::value& from, std::string_view parent = {});

/// Copies the fields for which `names` has a null, at any depth.
status copy_members(const type& of, void* to, const void* from, const json::value& names);

/// Returns `base` with the patch applied.
template <class T>
result<T> patched(T base, const patch<T>& change) {
  if (change.whole) {
    T changed = *change.whole;
    WEIR_CHECK(copy_members(type_of<T>(), &changed, &base, change.members));
    return changed;
  }
  WEIR_CHECK(read_members(type_of<T>(), &base, change.members));
  return base;
}

} // namespace weir::schema
