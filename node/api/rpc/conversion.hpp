#pragma once
// Converts between described types and Cap'n Proto structs. A member of the struct maps to the field of the same name.
// A struct member without such a field maps to the whole object, so `(page :Page)` and `(content :Content)` need no
// wrappers on our side. In a request, an empty text and a zero in an optional field mean that it is absent.
#include "actors/support/schema/records.hpp"
#include "adapters/json/value.hpp"
#include "node/operations/schema/input.hpp"

#include <capnp/dynamic.h>
#include <map>

namespace weir::rpc {

/// Field names by member name, where they differ. A field name may be a path such as "loose.blocks".
using renames = std::map<std::string, std::string, std::less<>>;

/// The mapping of one struct to one type, worked out once.
class struct_mapping {
public:
  struct_mapping(capnp::StructSchema schema, const schema::type& of, const renames& names = {});

  void write(capnp::DynamicStruct::Builder to, const void* object) const;
  status read(capnp::DynamicStruct::Reader from, schema::request_input& into) const;

  /// The members that have no field, as "Struct.member", at any depth. A test keeps this list from growing unnoticed.
  std::vector<std::string> unmapped() const;
  /// Whether every member is a number or a text, so that a message with it is small.
  bool is_flat() const;

private:
  struct member {
    capnp::StructSchema::Field wire;
    capnp::Type wire_type;
    const schema::field* field = nullptr; ///< null when the member maps to the whole object
    std::size_t offset = 0;
    std::shared_ptr<const struct_mapping> nested{}; ///< of a struct, or of the items of a list
  };

  template <class Container, class Key>
  static void write_value(Container to, Key key, const member& m, capnp::Type wire, const schema::type& of,
                          const void* value);
  static status read_value(capnp::DynamicValue::Reader from, const member& m, const schema::type& of, void* into);
  status read_fields(capnp::DynamicStruct::Reader from, void* object, schema::request_input* request) const;
  /// The members that the sender may not know, as `schema::patch` names them. Null if there are none.
  json::value unknown_members(capnp::DynamicStruct::Reader from) const;

  std::vector<member> members_;
  std::vector<std::string> unmapped_;
};

/// Writes a record into a struct of the schema.
template <class Builder, class Record>
void fill(Builder to, const Record& record) {
  static const struct_mapping mapping{capnp::Schema::from<typename Builder::Builds>(), schema::type_of<Record>()};
  mapping.write(to, &record);
}

/// Decodes the parameters of a method that has its own code.
template <class Request, class Reader>
result<Request> decode(Reader from, const renames& names = {}) {
  static const struct_mapping mapping{capnp::Schema::from<typename Reader::Reads>(), schema::type_of<Request>(), names};
  schema::request_input input{schema::type_of<Request>()};
  WEIR_CHECK(mapping.read(from, input));
  WEIR_TRY(const auto request, input.finish());
  return std::move(*static_cast<Request*>(request.get()));
}

} // namespace weir::rpc
