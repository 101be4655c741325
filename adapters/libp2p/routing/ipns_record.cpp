#include "adapters/libp2p/routing/ipns_record.hpp"

#include "adapters/libp2p/core/buffer.hpp"
#include "adapters/libp2p/core/protobuf.hpp"
#include "messages/types/times.hpp"
#include "storage/ipld/dag_cbor.hpp"

#include <array>

namespace weir::libp2p::ipns {

namespace {

constexpr std::string_view v2_signature_prefix = "ipns-signature:";
constexpr std::uint32_t value_field = 1, signature_v1_field = 2, validity_type_field = 3, validity_field = 4,
                        sequence_field = 5, ttl_field = 6, public_key_field = 7, signature_v2_field = 8, data_field = 9;

/// RFC 3339 in UTC, with the digits of the fraction that are needed.
std::string format_time(time_point when) {
  auto seconds = std::chrono::floor<std::chrono::seconds>(when);
  auto out = format_utc(seconds.time_since_epoch().count(), "%Y-%m-%dT%H:%M:%S");
  if (when != seconds) {
    out += "." + std::to_string((when - seconds).count() + 1'000'000'000).substr(1);
    out.erase(out.find_last_not_of('0') + 1);
  }
  return out + "Z";
}

std::optional<time_point> parse_time(std::string_view text) {
  using namespace std::chrono;
  bool valid = true;
  auto at_digit = [&] { return !text.empty() && text.front() >= '0' && text.front() <= '9'; };
  auto skip = [&](char expected) {
    bool found = text.starts_with(expected);
    text.remove_prefix(found ? 1 : 0);
    return found;
  };
  auto number = [&](int digits, int max, char separator = 0) {
    int value = 0;
    for (; digits > 0 && at_digit(); --digits, text.remove_prefix(1))
      value = value * 10 + (text.front() - '0');
    valid = valid && digits == 0 && value <= max && (separator == 0 || skip(separator));
    return value;
  };
  year_month_day date{year{number(4, 9999, '-')}, month{static_cast<unsigned>(number(2, 12, '-'))},
                      day{static_cast<unsigned>(number(2, 31, 'T'))}};
  seconds clock = hours{number(2, 23, ':')};
  clock += minutes{number(2, 59, ':')};
  clock += seconds{number(2, 59)};
  nanoseconds fraction{0};
  if (skip('.')) {
    valid = valid && at_digit();
    for (nanoseconds unit{100'000'000}; at_digit(); unit /= 10)
      fraction += number(1, 9) * unit;
  }
  if (bool east = skip('+'); east || skip('-')) {
    seconds offset = hours{number(2, 23, ':')};
    offset += minutes{number(2, 59)};
    clock += east ? -offset : offset;
  } else if (!skip('Z')) {
    valid = false;
  }
  if (!valid || !text.empty() || !date.ok())
    return std::nullopt;
  if (date.year() > year{2261} || date.year() < year{1970})
    return date.year() > year{2261} ? time_point::max() : time_point{};
  return sys_days{date} + clock + fraction;
}

template <class T>
const T* cbor_field(const ipld::value& map, std::string_view name) {
  const auto* found = map.find(name);
  return found ? std::get_if<T>(&found->is) : nullptr;
}

error invalid_record(const char* reason) {
  return fail(errc::malformed, std::string{"The IPNS record "} + reason + ".");
}

error record_too_large(std::size_t size) {
  return fail(errc::too_large, "The IPNS record is too large.", std::to_string(size), std::to_string(max_record_size));
}

} // namespace

result<bytes> create_record(const identity& key, const entry& content) {
  if (content.value.empty() || content.ttl.count() < 0 || content.sequence > INT64_MAX)
    return fail(errc::invalid_argument, "An IPNS record needs a value, a TTL of at least 0 and a sequence below 2^63.");
  auto value = to_bytes(as_bytes(content.value)), validity = to_bytes(as_bytes(format_time(content.expires)));
  auto ttl = static_cast<std::uint64_t>(content.ttl.count());
  WEIR_TRY(auto data, ipld::encode_dag_cbor({ipld::map{{"Value", {value}},
                                                       {"Validity", {validity}},
                                                       {"ValidityType", ipld::from_unsigned(0)},
                                                       {"Sequence", ipld::from_unsigned(content.sequence)},
                                                       {"TTL", ipld::from_unsigned(ttl)}}}));
  bytes out;
  pb::put_bytes(out, value_field, value);
  pb::put_bytes(out, signature_v1_field, key.sign(concat(concat(value, validity), as_bytes("EOL"))));
  pb::put_uint(out, validity_type_field, 0);
  pb::put_bytes(out, validity_field, validity);
  pb::put_uint(out, sequence_field, content.sequence);
  pb::put_uint(out, ttl_field, ttl);
  pb::put_bytes(out, signature_v2_field, key.sign(concat(as_bytes(v2_signature_prefix), data)));
  pb::put_bytes(out, data_field, data);
  if (out.size() > max_record_size)
    return record_too_large(out.size());
  return out;
}

result<entry> validate_record(const peer_id& name, bytes_view record, time_point now) {
  if (record.size() > max_record_size)
    return record_too_large(record.size());
  std::array<pb::field, data_field + 1> fields{};
  WEIR_CHECK(pb::read(record, [&](const pb::field& field) {
    if (field.number < fields.size())
      fields[field.number] = field;
    return status{};
  }));
  auto embedded_key = fields[public_key_field].data;
  auto key = public_key::decode(embedded_key.empty() ? name.inline_key() : embedded_key);
  if (!key || key->id() != name)
    return fail(errc::signature, "The IPNS record lacks the public key of its name.", name.ipns_name());
  WEIR_CHECK(
      key->verify(concat(as_bytes(v2_signature_prefix), fields[data_field].data), fields[signature_v2_field].data));

  WEIR_TRY(auto data, ipld::decode_lenient_cbor(fields[data_field].data));
  const auto *value = cbor_field<bytes>(data, "Value"), *validity = cbor_field<bytes>(data, "Validity");
  const auto *type = cbor_field<ipld::integer>(data, "ValidityType"),
             *sequence = cbor_field<ipld::integer>(data, "Sequence"), *ttl = cbor_field<ipld::integer>(data, "TTL");
  if (!value || !validity || !type || !sequence || !ttl || *type != ipld::integer{} || sequence->negative
      || ttl->negative || ttl->magnitude > INT64_MAX)
    return invalid_record("lacks a field or has an invalid one");
  bool has_v1 = !fields[signature_v1_field].data.empty() || !fields[value_field].data.empty();
  if (has_v1
      && (as_text(fields[value_field].data) != as_text(*value)
          || as_text(fields[validity_field].data) != as_text(*validity) || fields[validity_type_field].value != 0
          || fields[sequence_field].value != sequence->magnitude || fields[ttl_field].value != ttl->magnitude))
    return invalid_record("has V1 fields that differ from its signed data");
  auto expires = parse_time(as_text(*validity));
  if (!expires)
    return invalid_record("has an expiry that is not an RFC 3339 time");
  if (now > *expires)
    return fail(errc::precondition, "The IPNS record has expired.", format_time(*expires));
  return entry{std::string{as_text(*value)}, sequence->magnitude, *expires,
               std::chrono::nanoseconds{static_cast<std::int64_t>(ttl->magnitude)}};
}

bool is_newer(const entry& a, const entry& b) {
  return a.sequence != b.sequence ? a.sequence > b.sequence : a.expires > b.expires;
}

bytes routing_key(const peer_id& name) {
  return concat(as_bytes("/ipns/"), name.data());
}

} // namespace weir::libp2p::ipns
