#include "actors/support/schema/type.hpp"

#include "messages/types/feature_levels.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <mutex>

namespace weir::schema {

std::shared_ptr<void> share(void* object, void (*destroy)(void*)) {
  return {object, destroy};
}

namespace {

/// Record fields that no interface shows: secrets, message bytes, and what other records show better.
constexpr std::array<std::string_view, 14> hidden_fields{
    "transferToken", "hash",         "params",           "signedMessage", "secret",
    "terms",         "cipher",       "catalogPart",      "nameList",      "segmentBytes",
    "shortTransfer", "failedRanges", "uncompressedSize", "makerUsers"};

std::vector<std::string_view> split_names(std::string_view names) {
  std::vector<std::string_view> all;
  while (!names.empty()) {
    const auto end = std::min(names.find(' '), names.size());
    all.push_back(names.substr(0, end));
    names.remove_prefix(std::min(names.size(), end + 1));
  }
  return all;
}

std::string format_text(const cid& id) {
  return id.empty() ? std::string{} : id.text();
}
std::string format_text(const address& a) {
  return a.empty() ? std::string{} : filecoin::to_text(a);
}
std::string format_text(const typed_address& a) {
  return a.text;
}
std::string format_text(const token_amount& amount) {
  return amount.decimal();
}
std::string format_text(const binary& b) {
  return to_hex(b.data);
}

result<cid> parse_text(const cid*, std::string_view text) {
  return cid::parse(text);
}
result<address> parse_text(const address*, std::string_view text) {
  return text.empty() ? address{} : filecoin::parse_address(text);
}
result<typed_address> parse_text(const typed_address*, std::string_view text) {
  WEIR_TRY(auto value, filecoin::parse_address(text));
  return typed_address{std::string{text}, std::move(value)};
}
result<token_amount> parse_text(const token_amount*, std::string_view text) {
  return token_amount::parse_fil(text);
}
result<binary> parse_text(const binary*, std::string_view text) {
  auto data = from_hex(text);
  if (!data)
    return fail(errc::invalid_argument, "Write the bytes in hexadecimal.", std::string{text.substr(0, 100)});
  return binary{*std::move(data)};
}

template <class T>
type text_type(std::string_view pattern = {}) {
  auto format = [](const void* p, std::string& buffer) -> std::string_view {
    return buffer = format_text(*static_cast<const T*>(p));
  };
  auto parse = [](void* p, std::string_view text) -> status {
    WEIR_TRY(*static_cast<T*>(p), parse_text(static_cast<const T*>(p), text));
    return {};
  };
  return {.is = type::kind::text, .pattern = pattern, .text = format, .parse = parse};
}

type string_type() {
  auto view = [](const void* p, std::string&) -> std::string_view { return *static_cast<const std::string*>(p); };
  auto assign = [](void* p, std::string_view text) -> status {
    *static_cast<std::string*>(p) = text;
    return {};
  };
  return {.is = type::kind::text, .text = view, .parse = assign};
}

type error_code_type() {
  auto made = enumeration({}, "Code");
  for (const auto& entry : error_catalogue())
    made.values.push_back(entry.name);
  return made;
}

} // namespace

field& field::one_of(std::string_view names) {
  return set(choices, split_names(names));
}

const field* type::find(std::string_view field_name) const {
  const auto found = std::ranges::find(fields, field_name, &field::name);
  return found == fields.end() ? nullptr : &*found;
}

field& builder::add(std::string_view name, const void* member, const type& of, std::string_view help) {
  const auto offset = static_cast<std::size_t>(static_cast<const char*>(member) - static_cast<const char*>(object_));
  type_.fields.push_back({.name = name, .offset = offset, .of = &of, .help = help, .is_rpc_only = rpc_only_});
  return type_.fields.back();
}

std::uint8_t builder::level_of(int record_version) const {
  const bool is_new = previous_level_version_ && std::cmp_greater(record_version, *previous_level_version_);
  return is_new ? cluster::supported_feature_level : 0;
}

void builder::drop_hidden(std::size_t first) {
  auto hidden = [](const field& f) { return std::ranges::find(hidden_fields, f.name) != hidden_fields.end(); };
  auto& all = type_.fields;
  all.erase(std::remove_if(all.begin() + static_cast<std::ptrdiff_t>(first), all.end(), hidden), all.end());
}

/// Descriptions live as long as the process. Each is built once, on whichever thread needs it first.
type& builder::new_object() {
  static std::mutex mutex;
  static std::deque<type> all;
  const std::lock_guard lock{mutex};
  return all.emplace_back(type{.is = type::kind::object});
}

const type& builder::history_type(const type& states) {
  moment example;
  builder step{new_object(), &example};
  step.add("state", &example.state, states, {});
  step("at", example.at);
  step("time", example.time);
  return new_object() = list_of<std::vector<moment>>(type::kind::list, step.type_);
}

type enumeration(std::string_view names, std::string_view name) {
  const auto& byte = type_of<std::uint8_t>();
  return {.is = type::kind::enumeration, .name = name, .get = byte.get, .set = byte.set, .values = split_names(names)};
}

WEIR_DEFINE_SCHEMA_TYPE(std::string, string_type())
WEIR_DEFINE_SCHEMA_TYPE(cid, text_type<cid>())
WEIR_DEFINE_SCHEMA_TYPE(address, text_type<address>())
WEIR_DEFINE_SCHEMA_TYPE(typed_address, text_type<typed_address>())
WEIR_DEFINE_SCHEMA_TYPE(token_amount, text_type<token_amount>("^-?[0-9]+$"))
WEIR_DEFINE_SCHEMA_TYPE(binary, text_type<binary>("^([0-9a-fA-F]{2})*$"))
WEIR_DEFINE_SCHEMA_TYPE(errc, error_code_type())
WEIR_DEFINE_SCHEMA_TYPE(boxed, type{.is = type::kind::boxed})

} // namespace weir::schema
