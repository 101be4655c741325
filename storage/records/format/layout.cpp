#include "storage/records/format/layout.hpp"

#include "storage/records/format/entry_compression.hpp"
#include "storage/support/checksum.hpp"

namespace weir::records::layout {

namespace {

constexpr std::uint64_t journal_version = 1;

std::string start(char kind, table_id table) {
  return {kind, static_cast<char>(table)};
}

void put_revision(std::string& out, revision rev) {
  detail::put_big_endian(out, rev.value);
}

} // namespace

std::string meta_key(std::string_view name) {
  return std::string{meta}.append(name);
}

void record_key_into(std::string& out, table_id table, std::string_view key) {
  out.resize(2 + key.size());
  out[0] = record;
  out[1] = static_cast<char>(table);
  key.copy(out.data() + 2, key.size());
}

std::string record_key(table_id table, std::string_view key) {
  std::string out;
  record_key_into(out, table, key);
  return out;
}

std::string journal_key(revision rev) {
  std::string out{journal};
  put_revision(out, rev);
  return out;
}

std::string history_prefix(table_id table, std::string_view key) {
  auto out = start(history, table);
  out.reserve(key.size() + 24); // with its escapes and a revision
  detail::put_escaped(out, key);
  return out;
}

std::string history_key(table_id table, std::string_view key, revision rev) {
  auto out = history_prefix(table, key);
  put_revision(out, rev);
  return out;
}

std::string local_key(std::string_view table, std::string_view key) {
  std::string out{local};
  out.append(table).push_back('\0');
  return out.append(key);
}

std::optional<history_place> parse_history(std::string_view rest) {
  auto key = detail::take_escaped(rest);
  auto rev = key ? detail::take_big_endian(rest) : std::nullopt;
  if (!rev || !rest.empty())
    return std::nullopt;
  return history_place{*std::move(key), revision{*rev}};
}

void seal_into(std::string& out, std::string_view key, std::string_view value, std::optional<revision> record) {
  constexpr std::size_t sum_size = 4;
  out.assign(sum_size, '\0');
  if (record)
    put_varint(out, record->value);
  out.append(value);
  auto sum = crc32c(as_bytes(out).subspan(sum_size), crc32c(as_bytes(key)));
  for (std::size_t i = 0; i < sum_size; ++i)
    out[i] = static_cast<char>(sum >> (8 * i));
}

std::string seal(std::string_view key, std::string_view value) {
  std::string out;
  out.reserve(value.size() + 4);
  seal_into(out, key, value);
  return out;
}

std::optional<std::string_view> unseal(std::string_view key, std::string_view sealed) {
  if (sealed.size() < 4)
    return std::nullopt;
  auto value = sealed.substr(4);
  std::uint32_t sum = 0;
  for (int i = 3; i >= 0; --i)
    sum = sum << 8 | static_cast<std::uint8_t>(sealed[static_cast<std::size_t>(i)]);
  if (crc32c(as_bytes(value), crc32c(as_bytes(key))) != sum)
    return std::nullopt;
  return value;
}

std::string encode_record(std::string_view value, revision rev) {
  wire_writer out;
  out.number(rev.value);
  return out.take().append(value);
}

std::optional<record_view> decode_record(std::string_view data) {
  auto rest = as_bytes(data);
  auto rev = take_varint(rest);
  if (!rev)
    return std::nullopt;
  return record_view{as_text(rest), revision{*rev}};
}

std::optional<before_image> decode_before(std::string_view data) {
  if (data.empty())
    return before_image{};
  auto record = decode_record(data);
  if (!record)
    return std::nullopt;
  return before_image{raw_record{std::string{record->value}, record->rev}};
}

std::string encode_committed(const committed& c) {
  std::string out;
  append_committed(out, c);
  return out;
}

void append_committed(std::string& text, const committed& c) {
  wire_writer out{std::move(text)};
  out.number(journal_version);
  out.number(c.rev.value);
  out.signed_number(c.time.value);
  out.number(c.mutations.size());
  for (auto& m : c.mutations) {
    out.number(static_cast<std::uint64_t>(m.table));
    out.string(m.key);
    out.number(m.value ? 1 : 0);
    if (m.value)
      out.string(*m.value);
  }
  out.number(c.events.size());
  for (auto& e : c.events) {
    out.string(to_string(e.kind)); // by name: the enumeration may be sorted anew
    out.string(e.subject);
    out.string(e.owner.value);
    out.number(e.fields.size());
    for (auto& [name, value] : e.fields) {
      out.string(name);
      out.string(value);
    }
  }
  text = out.take();
}

void append_compressed(std::string& out, const committed& c) {
  // What compresses well is the similarity of rows. For a few of them the time is not worth it.
  constexpr std::size_t min_rows = 8, min_bytes = 2048;
  const auto from = out.size();
  append_committed(out, c);
  if (c.mutations.size() + c.events.size() >= min_rows && out.size() - from >= min_bytes)
    compress_transaction(out, from);
}

namespace {

mutation read_mutation(wire_reader& in) {
  mutation m;
  m.table = static_cast<table_id>(in.number());
  m.key = in.string();
  if (in.number() != 0)
    m.value = in.string();
  return m;
}

event read_event(wire_reader& in) {
  event e;
  auto kind = event_kind_from_name(in.string());
  if (kind)
    e.kind = *kind;
  else
    in.fail();
  e.subject = in.string();
  e.owner.value = in.string();
  auto left = in.number();
  e.fields.reserve(std::min<std::uint64_t>(left, 16));
  for (; left > 0 && !in.failed(); --left) {
    std::string name{in.string()};
    e.fields.emplace_back(std::move(name), in.string());
  }
  return e;
}

} // namespace

std::optional<committed> decode_committed(std::string_view data) {
  std::string plain;
  if (is_compressed_transaction(data)) {
    plain = decompress_transaction(data).value_or("");
    data = plain;
  }
  wire_reader in{data};
  if (in.number() != journal_version)
    return std::nullopt;
  committed c;
  c.rev.value = in.number();
  c.time.value = in.signed_number();
  auto mutations = in.number();
  c.mutations.reserve(std::min<std::uint64_t>(mutations, 16) + 1); // a cluster adds the position in its log
  for (; mutations > 0 && !in.failed(); --mutations)
    c.mutations.push_back(read_mutation(in));
  for (auto left = in.number(); left > 0 && !in.failed(); --left)
    c.events.push_back(read_event(in));
  if (!in.complete())
    return std::nullopt;
  return c;
}

error damaged(std::string where) {
  return needs_repair("The record does not match its checksum.", std::move(where));
}

error needs_repair(const std::string& message, std::string where) {
  return fail(errc::corrupt, message + " Stop the node and run `weir store check --data DIR --repair`.",
              std::move(where));
}

} // namespace weir::records::layout
