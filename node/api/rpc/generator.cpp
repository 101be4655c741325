#include "node/api/rpc/generator.hpp"

#include "actors/shown_records.hpp"
#include "messages/support/log.hpp"
#include "node/api/reference/reference.hpp"
#include "node/api/rpc/method_names.hpp"
#include "node/api/rpc/ordinal_file.hpp"
#include "node/operations/schema/input.hpp"

#include <cctype>
#include <set>

namespace weir::rpc {

namespace {

// generated_schema.hpp has the ids of Bootstrap and Record too.
constexpr std::string_view schema_head = R"(# Generated from the operation table by `./dev docs`. Do not edit.
#
# A method for each operation. The rules at the top of weir.capnp apply here too.
# docs/remote-clients.md explains requests, streams and watches.
@0xc4f1a7d2953e60b8;

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("weir::wire::ops");
using Base = import "weir.capnp";

interface Bootstrap @0xe3b76c0d48a1f925 extends(Base.Weir) {
  # The bootstrap capability.
  open @0 (token :Text) -> (api :Api);
  # As Weir.authenticate. A capability of which the token may call no method refuses every call (forbidden).
}

interface ByteSource @0x9d52e8b1c7046af3 {
  # The client's. The node reads an upload from it.
  read @0 () -> (data :Data);
  # At most 4 MiB. Empty data is the end. An exception cancels the upload.
}

struct Downloaded @0xb80f3a96d25c174e {
  contentType @0 :Text;
  sent @1 :UInt64;
}

# A value that may be absent. Absent is a null pointer.
struct OptionalBool @0xa617c4e9305bd82f { value @0 :Bool; }
struct OptionalInt64 @0xf2490d7ab6e8c351 { value @0 :Int64; }
struct OptionalUInt64 @0x8ce5b1247f9a06d3 { value @0 :UInt64; }
)";

constexpr std::string_view client_head = R"(// Generated from the operation table by `./dev docs`. Do not edit.
#pragma once
// clang-format off
#include "adapters/rpc/client/operation_session.hpp"

namespace weir::client {

/// A blocking call for each method of messages/rpc/operations.capnp. `fill` gets the builder of the parameters.
class operations : public operation_session {
public:
  static result<operations> open(endpoint where) { return open_as<operations>(std::move(where)); }
)";

std::string type_name(std::string_view name) {
  auto made = member_name(name);
  made[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(made[0])));
  return made;
}

std::string snake_name(std::string_view name) {
  std::string made;
  for (const unsigned char c : member_name(name))
    made += std::isupper(c) != 0 ? std::string{'_', static_cast<char>(std::tolower(c))}
                                 : std::string(1, static_cast<char>(c));
  return made;
}

/// Whether the type holds a value whose type is known only at run time. Only watches carry those.
bool holds_boxed(const schema::type& of) {
  return of.is == schema::type::kind::boxed || (of.item != nullptr && holds_boxed(*of.item));
}

std::string field_comment(const schema::field& f) {
  constexpr std::array units{
      "", " In bytes.", " In seconds.", " In epochs.", " In milliseconds.", " In milliseconds since 1970."};
  const auto& item = f.of->item != nullptr ? *f.of->item : *f.of;
  auto text = (f.is_required ? " Required." : "") + (f.help.empty() ? "" : " " + std::string{f.help})
              + units.at(static_cast<std::size_t>(f.counts));
  if (const auto& values = api::allowed_values(f, item); !values.empty() && item.name != "Code")
    text += " One of: " + schema::join_names(values, ", ") + ".";
  return item.is == schema::type::kind::any ? text + " JSON." : text;
}

/// Appends to the ordinal file what the operation table has and the file lacks. The schema is then written from the
/// file, so it keeps the members that the table no longer has.
class schema_generator {
public:
  explicit schema_generator(ordinal_file file) : file_{std::move(file)} {}

  status add_all() {
    file_.declare("Api");
    WEIR_CHECK(add("Api", "session", "Base.Session", " What Weir.authenticate returns."));
    for (const auto* op : generated_operations())
      WEIR_CHECK(add_method(*op));
    for (const auto& row : all_shown_records()) {
      const auto table = records::table_name(row.table);
      WEIR_CHECK(add_value("Record", member_name(table), *row.type, type_name(table) + "Record", nullptr, {}));
    }
    return {};
  }

  const ordinal_file& file() const { return file_; }

  std::string schema_text() const {
    std::string interfaces, structs;
    for (const auto& [name, scope] : file_.scopes()) {
      if (name == "Record")
        structs += "\nstruct Record @0xd7283f5e91c6b40a {\n  # Change.view of a watch, by table.\n  union {\n"
                   + fields_text(name, "    ") + "  }\n}\n";
      else if (name != "Api" && name.ends_with("Api"))
        interfaces += fmt::format("\ninterface {} {} {{\n{}}}\n", name, scope.id, methods_text(name));
      else if (!scope.id.empty())
        (name == "Api" ? interfaces : structs) +=
            fmt::format("\nstruct {} {} {{\n{}}}\n", name, scope.id, fields_text(name, "  "));
    }
    return std::string{schema_head} + interfaces + structs;
  }

private:
  status add(const std::string& scope, const std::string& name, const std::string& type, std::string comment = {}) {
    comments_.emplace(scope + " " + name, std::move(comment));
    return file_.add(scope, name, type);
  }

  status add_method(const api::operation& op) {
    const auto [capability, method] = method_name::of(op);
    const auto interface = type_name(capability) + "Api", params = interface + "." + method;
    file_.declare(interface);
    WEIR_CHECK(add("Api", capability, interface));
    WEIR_CHECK(
        add(interface, method, "method",
            fmt::format(" {} {}\n  # `{}`. {}", op.summary, op.description, op.name, api::access_text(op.allowed))));
    if (!op.request->fields.empty())
      WEIR_CHECK(add_value(params, "request", *op.request, type_name(op.name) + "Request", nullptr, {}));
    if (op.allowed.needs == access::role::tenant)
      WEIR_CHECK(add(params, "instance", "Text"));
    if (!op.consumes.empty()) {
      WEIR_CHECK(add(params, "body", "Data"));
      WEIR_CHECK(add(params, "source", "ByteSource"));
    }
    if (!op.produces.empty()) {
      WEIR_CHECK(add(params, "sink", "Base.ByteSink"));
      WEIR_CHECK(add(params, "offset", "UInt64"));
      WEIR_CHECK(add(params, "length", "UInt64"));
      return add(params + ".result", "type", "Downloaded");
    }
    if (op.response == nullptr)
      return {};
    if (op.response->is != schema::type::kind::object)
      return fail(errc::unsupported, "The response of an operation must be an object.", std::string{op.name});
    return add_value(params + ".result", "type", *op.response, type_name(op.name) + "Result", nullptr, {});
  }

  /// A member keeps the struct that it first had, whatever its C++ type is named today. `initial` is the default value,
  /// or null.
  status add_value(const std::string& scope, const std::string& name, const schema::type& of, std::string struct_name,
                   const void* initial, std::string comment) {
    if (of.is == schema::type::kind::patch) // a struct could not tell an absent member from its default
      return add(scope, name, "Text", comment + " A JSON object with the members that change.");
    const auto* inner = &of;
    while (inner->item != nullptr)
      inner = inner->item;
    if (!inner->name.empty())
      struct_name = inner->name;
    if (const auto* known = file_.find(scope, name)) {
      const auto start = known->type.rfind('(') + 1;
      const auto first = known->type.substr(start, known->type.find(')') - start);
      struct_name = file_.scopes().contains(first) ? first : struct_name;
    }
    auto type = wire_type(of, struct_name);
    // A switch that has become optional keeps its type on the wire, where false then stands for the node's default.
    if (const auto* known = file_.find(scope, name);
        known != nullptr && known->type == "Bool" && type == "OptionalBool")
      type = known->type;
    if (initial != nullptr && is_scalar(of) && of.get(initial) != 0)
      type += "="
              + (type == "Bool" ? "true"
                 : of.is_signed ? std::to_string(of.get(initial))
                                : std::to_string(static_cast<std::uint64_t>(of.get(initial))));
    WEIR_CHECK(add(scope, name, type, std::move(comment)));
    if (inner->is != schema::type::kind::object)
      return {};
    return add_struct(struct_name, *inner, inner == &of ? initial : nullptr);
  }

  status add_struct(const std::string& name, const schema::type& of, const void* initial) {
    if (!visited_.emplace(name, &of).second)
      return {};
    file_.declare(name);
    const auto created = initial == nullptr && of.create != nullptr ? of.create() : nullptr;
    const void* object = created ? created.get() : initial;
    for (const auto& f : of.fields)
      if (!f.is_rpc_only && !holds_boxed(*f.of))
        WEIR_CHECK(add_value(name, member_name(f.name), *f.of, name + type_name(f.name),
                             object != nullptr ? f.member(object) : nullptr, field_comment(f)));
    return {};
  }

  static bool is_scalar(const schema::type& of) {
    return of.is == schema::type::kind::boolean || of.is == schema::type::kind::integer;
  }

  static std::string wire_type(const schema::type& of, const std::string& struct_name) {
    using kind = schema::type::kind;
    switch (of.is) {
    case kind::boolean:
      return "Bool";
    case kind::integer:
      return of.is_signed ? "Int64" : "UInt64";
    case kind::object:
      return struct_name;
    case kind::list:
    case kind::map:
      return "List(" + wire_type(*of.item, struct_name) + ")";
    case kind::optional:
      return (is_scalar(*of.item) ? "Optional" : "") + wire_type(*of.item, struct_name);
    default:
      return &of == &schema::type_of<schema::binary>() ? "Data" : "Text";
    }
  }

  std::string comment(const std::string& scope, const std::string& name) const {
    const auto found = comments_.find(scope + " " + name);
    auto text = found == comments_.end() ? " No longer used." : found->second;
    if (const auto gap = text.find(" \n"); gap != std::string::npos)
      text.erase(gap, 1);
    return text;
  }

  std::string fields_text(const std::string& scope, std::string_view indent) const {
    std::string text;
    for (std::size_t ordinal = 0; auto [name, type] : file_.scopes().at(scope).members) {
      if (const auto equals = type.find('='); equals != std::string::npos)
        type.replace(equals, 1, " = ");
      const auto remark = comment(scope, name);
      text += fmt::format("{}{} @{} :{};{}{}\n", indent, name, ordinal++, type, remark.empty() ? "" : " #", remark);
    }
    return text;
  }

  std::string methods_text(const std::string& interface) const {
    std::string text;
    for (std::size_t ordinal = 0; const auto& method : file_.scopes().at(interface).members) {
      const auto scope = interface + "." + method.name;
      std::string params;
      if (const auto found = file_.scopes().find(scope); found != file_.scopes().end())
        for (const auto& param : found->second.members)
          params += (params.empty() ? "" : ", ") + param.name + " :" + param.type;
      const auto* response = file_.find(scope + ".result", "type");
      text += fmt::format("  {} @{} ({}){};\n  #{}\n", method.name, ordinal++, params,
                          response != nullptr ? " -> " + response->type : "", comment(interface, method.name));
    }
    return text;
  }

  ordinal_file file_;
  std::map<std::string, std::string> comments_; ///< by scope and name, of the members that the table has
  std::set<std::pair<std::string, const schema::type*>> visited_;
};

std::string client_text() {
  std::string text{client_head};
  for (const auto* op : generated_operations()) {
    const auto [capability, method] = method_name::of(*op);
    text += fmt::format("\n  /// {}\n  template <class Fill = no_parameters>\n"
                        "  auto {}_{}(Fill fill = {{}}) {{ return call(api().get{}().{}Request(), fill); }}\n",
                        op->summary, snake_name(capability), snake_name(method), type_name(capability), method);
  }
  return text + "};\n\n} // namespace weir::client\n";
}

} // namespace

result<std::map<std::string, std::string>> generate_files(std::string_view ordinals) {
  WEIR_TRY(auto file, ordinal_file::parse(ordinals));
  schema_generator generator{std::move(file)};
  WEIR_CHECK(generator.add_all());
  return std::map<std::string, std::string>{{ordinal_file_path, generator.file().text()},
                                            {"messages/rpc/operations.capnp", generator.schema_text()},
                                            {"adapters/rpc/client/operations.hpp", client_text()}};
}

} // namespace weir::rpc
