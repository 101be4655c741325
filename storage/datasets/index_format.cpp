#include "storage/datasets/index_format.hpp"

#include <algorithm>

namespace weir::datasets {

namespace {

/// Returns the number of leading underscores if the text is a reserved key with that many, else 0.
std::size_t reserved_underscores(std::string_view text) {
  const auto count = std::min(text.find_first_not_of('_'), text.size());
  for (const char* key : {index_key::type, index_key::size, index_key::source, index_key::shards, index_key::target})
    if (count >= 2 && text.substr(count - 2) == key)
      return count;
  return 0;
}

} // namespace

std::string key_of_name(std::string_view name) {
  return std::string{reserved_underscores(name) == 0 ? "" : "_"}.append(name);
}

std::optional<std::string_view> name_of_key(std::string_view key) {
  const auto count = reserved_underscores(key);
  return count == 2 ? std::nullopt : std::optional{key.substr(count == 0 ? 0 : 1)};
}

std::optional<std::uint64_t> number_of(const ipld::value& map, std::string_view key) {
  const auto* number = member_of<ipld::integer>(map, key);
  if (number == nullptr || number->negative || number->magnitude >> 62 != 0) // sums of two cannot overflow
    return std::nullopt;
  return number->magnitude;
}

error malformed_index(const std::string& what) {
  return fail(errc::malformed, "The DAG is not a valid data set index: " + what + ".");
}

/// CIDs are text, not links, so that pinning the index does not fetch the data.
ipld::value to_value(const index_source& source) {
  ipld::map members;
  members.reserve(7);
  members.emplace_back("cid", ipld::value{source.car.text()});
  members.emplace_back("selector", ipld::value{source.selector});
  members.emplace_back("offset", ipld::from_unsigned(source.offset));
  members.emplace_back("length", ipld::from_unsigned(source.length));
  if (!source.node.empty()) {
    members.emplace_back("node", ipld::value{source.node.text()});
    members.emplace_back("carOffset", ipld::from_unsigned(source.car_offset));
    members.emplace_back("carLength", ipld::from_unsigned(source.car_length));
  }
  if (!source.piece.empty()) {
    members.emplace_back("piece", ipld::value{source.piece.text()});
    members.emplace_back("pieceSize", ipld::from_unsigned(source.piece_size));
  }
  return {std::move(members)};
}

void add_attributes(ipld::value& source, const unixfs::attributes& attributes) {
  auto& members = std::get<ipld::map>(source.is);
  if (attributes.mode)
    members.emplace_back("mode", ipld::from_unsigned(*attributes.mode));
  if (const auto& time = attributes.mtime) {
    const bool negative = time->seconds < 0;
    const ipld::integer seconds{negative, static_cast<std::uint64_t>(negative ? -1 - time->seconds : time->seconds)};
    members.emplace_back("mtime", ipld::value{seconds});
    members.emplace_back("mtimeNanos", ipld::from_unsigned(time->nanoseconds));
  }
}

unixfs::attributes attributes_from(const ipld::value& source) {
  unixfs::attributes found;
  if (const auto mode = number_of(source, "mode"); mode && *mode <= 07777)
    found.mode = static_cast<std::uint32_t>(*mode);
  const auto* seconds = member_of<ipld::integer>(source, "mtime");
  const auto nanoseconds = number_of(source, "mtimeNanos").value_or(0);
  if (seconds != nullptr && seconds->magnitude >> 62 == 0 && nanoseconds < 1'000'000'000) {
    const auto magnitude = static_cast<std::int64_t>(seconds->magnitude);
    found.mtime = {seconds->negative ? -1 - magnitude : magnitude, static_cast<std::uint32_t>(nanoseconds)};
  }
  return found;
}

result<index_source> source_from(const ipld::value& value) {
  const auto cid_member = [&value](std::string_view key) {
    const auto* text = member_of<std::string>(value, key);
    return text == nullptr ? cid{} : cid::parse(*text).value_or({});
  };
  const auto* selector = member_of<std::string>(value, "selector");
  const auto offset = number_of(value, "offset"), length = number_of(value, "length");
  auto car = cid_member("cid");
  if (car.empty() || selector == nullptr || !offset || !length)
    return malformed_index("a source lacks its cid, selector, offset or length");
  return index_source{.car = std::move(car),
                      .selector = *selector,
                      .offset = *offset,
                      .length = *length,
                      .node = cid_member("node"),
                      .car_offset = number_of(value, "carOffset").value_or(0),
                      .car_length = number_of(value, "carLength").value_or(0),
                      .piece = cid_member("piece"),
                      .piece_size = number_of(value, "pieceSize").value_or(0)};
}

} // namespace weir::datasets
