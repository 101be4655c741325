#include "node/operations/schema/binary.hpp"

#include "storage/records/wire.hpp"

namespace weir::schema {

namespace {

void write_binary(records::wire_writer& out, const type& of, const void* value, std::uint64_t level) {
  using enum type::kind;
  std::string buffer;
  if (of.is == boolean || of.is == integer || of.is == enumeration) {
    out.signed_number(of.get(value));
  } else if (of.is == text) {
    out.string(of.text(value, buffer));
  } else if (of.is == object) {
    for (const auto& f : of.fields)
      if (f.level <= level)
        write_binary(out, *f.of, f.member(value), level);
  } else if (of.is == any) {
    out.string(static_cast<const json::value*>(value)->dump());
  } else if (of.is != boxed) {
    if (of.is == patch)
      out.string(static_cast<const patch_members*>(value)->members.dump());
    out.number(of.size(value));
    for (std::size_t i = 0; i < of.size(value); ++i)
      write_binary(out, *of.item, of.at(value, i), level);
  }
}

void read_binary_json(records::wire_reader& in, json::value& into) {
  auto parsed = json::parse(in.string());
  parsed ? static_cast<void>(into = *std::move(parsed)) : in.fail();
}

void read_binary(records::wire_reader& in, const type& of, void* value, std::uint64_t level) {
  using enum type::kind;
  std::string buffer;
  if (of.is == boolean || of.is == integer || of.is == enumeration) {
    const auto number = in.signed_number();
    of.is == enumeration&& static_cast<std::uint64_t>(number) >= of.values.size() ? in.fail() : of.set(value, number);
  } else if (of.is == text) {
    // The text of an empty CID or address does not parse, and is the default.
    if (const auto given = in.string(); given != of.text(value, buffer) && !of.parse(value, given))
      in.fail();
  } else if (of.is == object) {
    for (const auto& f : of.fields)
      if (f.level <= level)
        read_binary(in, *f.of, f.member(value), level);
  } else if (of.is == any) {
    read_binary_json(in, *static_cast<json::value*>(value));
  } else if (of.is != boxed) {
    if (of.is == patch)
      read_binary_json(in, static_cast<patch_members*>(value)->members);
    if (of.clear != nullptr)
      of.clear(value);
    const auto count = in.number();
    if (count > in.left() + 1)
      in.fail();
    for (std::uint64_t i = 0; i < count && !in.failed(); ++i)
      read_binary(in, *of.item, of.append(value), level);
  }
}

std::string_view find_json_member(const type& of, const json::value& object, std::uint64_t level) {
  for (const auto& [name, value] : object.members) {
    const auto* f = of.value_type().find(name);
    if (f == nullptr || value.is_null())
      continue;
    if (const auto used = f->level > level ? f->name : find_json_member(*f->of, value, level); !used.empty())
      return used;
  }
  return {};
}

/// `defaults` is a default value of the type, or null if only the type can create one.
std::string_view find_changed_field(const type& of, const void* value, const void* defaults, std::uint64_t level) {
  const auto own_defaults = of.create != nullptr ? of.create() : nullptr;
  defaults = own_defaults ? own_defaults.get() : defaults;
  for (const auto& f : of.fields) {
    const auto* standard = defaults != nullptr ? f.member(defaults) : nullptr;
    if (f.level <= level) {
      if (const auto used = find_changed_field(*f.of, f.member(value), standard, level); !used.empty())
        return used;
    } else if (standard == nullptr || to_binary(*f.of, f.member(value)) != to_binary(*f.of, standard)) {
      return f.name;
    }
  }
  if (of.is == type::kind::patch)
    if (const auto used = find_json_member(*of.item, static_cast<const patch_members*>(value)->members, level);
        !used.empty())
      return used;
  for (std::size_t i = 0; of.item != nullptr && i < of.size(value); ++i)
    if (const auto used = find_changed_field(*of.item, of.at(value, i), nullptr, level); !used.empty())
      return used;
  return {};
}

} // namespace

std::string_view find_used_field(const type& of, const void* value, std::uint64_t level) {
  return find_changed_field(of, value, nullptr, level);
}

std::string to_binary(const type& of, const void* value, std::uint64_t level) {
  records::wire_writer out;
  write_binary(out, of, value, level);
  return out.take();
}

result<std::shared_ptr<void>> from_binary(const type& of, std::string_view data, std::uint64_t level) {
  auto value = of.create();
  records::wire_reader in{data};
  read_binary(in, of, value.get(), level);
  if (!in.complete())
    return fail(errc::protocol, "A member's message cannot be decoded. Run the same version of Weir on all members.");
  return value;
}

} // namespace weir::schema
