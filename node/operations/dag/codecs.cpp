#include "node/operations/dag/codecs.hpp"

#include "storage/ipld/dag_cbor.hpp"
#include "storage/ipld/dag_json.hpp"
#include "storage/ipld/dag_pb.hpp"
#include "storage/ipld/node_value.hpp"
#include "storage/ipld/plain_codecs.hpp"

#include <algorithm>
#include <charconv>

namespace weir::api {

namespace {

struct multicodec {
  std::string_view name;
  std::uint64_t code;
};

constexpr multicodec known_codecs[] = {{"raw", codec::raw},           {"dag-pb", codec::dag_pb},
                                       {"dag-cbor", codec::dag_cbor}, {"dag-json", codec::dag_json},
                                       {"cbor", codec::cbor},         {"json", codec::json}};
constexpr multicodec known_hashes[] = {{"sha2-256", hash_code::sha2_256}, {"sha2-512", hash_code::sha2_512},
                                       {"sha3-256", hash_code::sha3_256}, {"blake2b-256", hash_code::blake2b_256},
                                       {"blake3", hash_code::blake3},     {"identity", hash_code::identity}};

result<std::uint64_t> code_named(std::span<const multicodec> table, std::string_view name, const std::string& what) {
  std::string names;
  for (const auto& entry : table) {
    if (entry.name == name)
      return entry.code;
    names.append(names.empty() ? "" : ", ").append(entry.name);
  }
  return fail(errc::invalid_argument, "The " + what + " must be one of " + names + ".", std::string{name});
}

/// The member, if `from` is a map that has it with this type.
template <class T>
const T* member_as(const ipld::value& from, std::string_view key) {
  const auto* found = from.find(key);
  return found != nullptr ? std::get_if<T>(&found->is) : nullptr;
}

bool has_members(const ipld::value& value, int count) {
  const auto* members = std::get_if<ipld::map>(&value.is);
  return members != nullptr && std::ssize(*members) == count;
}

result<bytes> encode_pb_value(const ipld::value& value) {
  auto invalid =
      fail(errc::invalid_argument, "A dag-pb node must have the form {Data?, Links: [{Hash, Name?, Tsize?}]}.");
  const auto* data = member_as<bytes>(value, "Data");
  const auto* links = member_as<ipld::list>(value, "Links");
  if (links == nullptr || !has_members(value, data != nullptr ? 2 : 1))
    return invalid;
  pb_node node{{}, data != nullptr ? std::optional{*data} : std::nullopt};
  for (const auto& link : *links) {
    const auto* hash = member_as<cid>(link, "Hash");
    const auto* name = member_as<std::string>(link, "Name");
    const auto* size = member_as<ipld::integer>(link, "Tsize");
    if (hash == nullptr || (size != nullptr && size->negative)
        || !has_members(link, (name != nullptr ? 2 : 1) + (size != nullptr ? 1 : 0)))
      return invalid;
    node.links.push_back({*hash, name != nullptr ? std::optional{*name} : std::nullopt,
                          size != nullptr ? std::optional{size->magnitude} : std::nullopt});
  }
  std::ranges::stable_sort(node.links, {}, &pb_link::name);
  return encode_dag_pb(node);
}

void collect_links(const ipld::value& value, const std::string& path, std::vector<dag_link>& out) {
  constexpr std::size_t max_name = 256;
  const auto below = [&path](const std::string& key) {
    return (path + (path.empty() ? "" : "/") + key.substr(0, max_name)).substr(0, max_name);
  };
  if (const auto* id = std::get_if<cid>(&value.is))
    out.push_back({path, *id, {}});
  if (const auto* items = std::get_if<ipld::list>(&value.is))
    for (std::size_t i = 0; i < items->size(); ++i)
      collect_links((*items)[i], below(std::to_string(i)), out);
  if (const auto* members = std::get_if<ipld::map>(&value.is))
    for (const auto& [key, member] : *members)
      collect_links(member, below(key), out);
}

} // namespace

result<std::uint64_t> parse_codec(std::string_view name) {
  return code_named(known_codecs, name, "codec");
}

result<std::uint64_t> parse_hash(std::string_view name) {
  return code_named(known_hashes, name, "hash function");
}

std::string codec_name(std::uint64_t code) {
  for (const auto& entry : known_codecs)
    if (entry.code == code)
      return std::string{entry.name};
  char digits[16];
  return "0x" + std::string{digits, std::to_chars(digits, digits + sizeof digits, code, 16).ptr};
}

bool is_structured_codec(std::uint64_t code) {
  return code == codec::dag_cbor || code == codec::dag_json || code == codec::cbor || code == codec::json;
}

result<ipld::value> decode_value(std::uint64_t code, bytes_view data) {
  return ipld::decode_node(cid::v1(code, hash_code::identity, {}), data);
}

result<bytes> encode_value(std::uint64_t code, const ipld::value& value) {
  if (code == codec::dag_pb)
    return encode_pb_value(value);
  if (code == codec::raw) {
    const auto* data = std::get_if<bytes>(&value.is);
    return data != nullptr ? result<bytes>{*data} : fail(errc::invalid_argument, "The raw codec encodes only bytes.");
  }
  bool has_link = false;
  ipld::for_each_link(value, [&has_link](const cid&) { has_link = true; });
  if (has_link && (code == codec::cbor || code == codec::json))
    return fail(errc::invalid_argument, "This codec cannot encode links. Use dag-cbor or dag-json.", codec_name(code));
  if (code == codec::dag_cbor || code == codec::cbor)
    return ipld::encode_dag_cbor(value);
  WEIR_TRY(const auto text, ipld::encode_dag_json(value));
  return to_bytes(as_bytes(text));
}

result<std::vector<dag_link>> named_links(const cid& id, bytes_view block) {
  std::vector<dag_link> links;
  if (id.codec() == codec::dag_pb) {
    WEIR_TRY(const auto node, decode_dag_pb(block));
    for (const auto& link : node.links)
      links.push_back({link.name.value_or(""), link.hash, link.tsize});
  } else if (id.codec() != codec::raw) {
    WEIR_TRY(const auto value, ipld::decode_node(id, block));
    collect_links(value, {}, links);
  }
  return links;
}

} // namespace weir::api
