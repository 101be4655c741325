#include "adapters/libp2p/bitswap/message.hpp"

#include "adapters/libp2p/core/buffer.hpp"
#include "adapters/libp2p/core/protobuf.hpp"
#include "messages/types/varint.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/hash/sha256_many.hpp"

namespace weir::libp2p::bitswap_wire {

namespace {

status read_want(bytes_view encoded, message& out) {
  want entry{{}, 0};
  WEIR_CHECK(pb::read(encoded, [&](const pb::field& field) {
    if (field.number == 1)
      entry.id = cid::from_bytes(field.data).value_or({});
    else if (field.number == 2)
      entry.priority = static_cast<std::int32_t>(field.value);
    else if (field.number == 3)
      entry.cancel = field.value != 0;
    else if (field.number == 4)
      entry.have_only = field.value == 1;
    else if (field.number == 5)
      entry.send_dont_have = field.value != 0;
    return status{};
  }));
  if (!entry.id.empty())
    out.wants.push_back(std::move(entry));
  return {};
}

status read_wantlist(bytes_view encoded, message& out) {
  return pb::read(encoded, [&](const pb::field& field) {
    if (field.number == 2)
      out.full = field.value != 0;
    return field.number == 1 && out.wants.size() < max_entries ? read_want(field.data, out) : status{};
  });
}

status read_block(bytes_view encoded, message& out) {
  auto& entry = out.blocks.emplace_back();
  return pb::read(encoded, [&](const pb::field& field) {
    if (field.number == 1)
      entry.prefix = field.data;
    else if (field.number == 2)
      entry.data = field.data;
    return status{};
  });
}

status read_presence(bytes_view encoded, message& out) {
  presence entry{{}, true};
  WEIR_CHECK(pb::read(encoded, [&](const pb::field& field) {
    if (field.number == 1)
      entry.id = cid::from_bytes(field.data).value_or({});
    else if (field.number == 2)
      entry.have = field.value == 0;
    return status{};
  }));
  if (!entry.id.empty())
    out.presences.push_back(std::move(entry));
  return {};
}

/// A prefix is four varints: CID version, codec, hash function and digest length.
std::optional<cid_format> format_of(bytes_view prefix) {
  if (prefix.empty())
    return cid_format{0, codec::dag_pb, hash_code::sha2_256};
  std::array<std::uint64_t, 3> fields{};
  for (auto& field : fields) {
    auto value = take_varint(prefix, multiformats_varint_max);
    if (!value)
      return std::nullopt;
    field = *value;
  }
  if (fields[0] > 1)
    return std::nullopt;
  return cid_format{static_cast<int>(fields[0]), fields[1], fields[2]};
}

/// Appends the tag and the length of a length-delimited field.
void put_field_head(bytes& out, std::uint64_t number, std::size_t size) {
  put_varint(out, number << 3 | 2);
  put_varint(out, size);
}

} // namespace

const std::vector<std::string>& protocols() {
  static const std::vector<std::string> all{"/ipfs/bitswap/1.2.0", "/ipfs/bitswap/1.1.0", "/ipfs/bitswap/1.0.0",
                                            "/ipfs/bitswap"};
  return all;
}

version version_of(std::string_view protocol) {
  if (protocol == protocols()[0])
    return version::v1_2;
  return protocol == protocols()[1] ? version::v1_1 : version::v1_0;
}

result<message> decode(bytes_view encoded) {
  message out;
  WEIR_CHECK(pb::read(encoded, [&](const pb::field& field) -> status {
    if (field.number == 1)
      return read_wantlist(field.data, out);
    if (field.number == 2 && out.blocks.size() < max_entries)
      out.blocks.push_back({{}, field.data});
    if (field.number == 3 && out.blocks.size() < max_entries)
      return read_block(field.data, out);
    if (field.number == 4 && out.presences.size() < max_entries)
      return read_presence(field.data, out);
    return {};
  }));
  return out;
}

std::vector<cid> compute_cids(std::span<const block> blocks) {
  std::vector<cid> out(blocks.size());
  std::vector<std::pair<std::size_t, cid_format>> batched;
  std::vector<bytes_view> inputs;
  for (std::size_t i = 0; i < blocks.size(); ++i) {
    auto format = format_of(blocks[i].prefix);
    if (format && format->hash == hash_code::sha2_256) {
      batched.emplace_back(i, *format);
      inputs.push_back(blocks[i].data);
    } else if (format) {
      out[i] = cid_of(*format, blocks[i].data).value_or({});
    }
  }
  std::vector<sha256_digest> digests(inputs.size());
  sha2_256_many(inputs, digests);
  for (std::size_t i = 0; i < batched.size(); ++i) {
    const auto& [index, format] = batched[i];
    out[index] = format.version == 0 ? cid::v0(digests[i]) : cid::v1(format.codec, format.hash, digests[i]);
  }
  return out;
}

void put_wants(bytes& out, std::span<const want> wants, bool full) {
  bytes list, entry;
  for (const auto& next : wants) {
    entry.clear();
    pb::put_bytes(entry, 1, next.id.data());
    pb::put_uint(entry, 2, static_cast<std::uint64_t>(std::int64_t{next.priority}));
    if (next.cancel)
      pb::put_uint(entry, 3, 1);
    if (next.have_only)
      pb::put_uint(entry, 4, 1);
    if (next.send_dont_have)
      pb::put_uint(entry, 5, 1);
    pb::put_bytes(list, 1, entry);
  }
  if (full)
    pb::put_uint(list, 2, 1);
  pb::put_bytes(out, 1, list);
}

void put_block(bytes& out, version peer, const cid& id, bytes_view data) {
  put_block_head(out, peer, id, data.size());
  append(out, data);
}

void put_block_head(bytes& out, version peer, const cid& id, std::size_t size) {
  if (peer == version::v1_0)
    return put_field_head(out, 2, size);
  bytes prefix, head;
  for (std::uint64_t field : {static_cast<std::uint64_t>(id.version()), id.codec(), id.hash_code(),
                              static_cast<std::uint64_t>(id.digest().size())})
    put_varint(prefix, field);
  pb::put_bytes(head, 1, prefix);
  put_field_head(head, 2, size);
  put_field_head(out, 3, head.size() + size);
  append(out, head);
}

void put_presence(bytes& out, const presence& answer) {
  bytes entry;
  pb::put_bytes(entry, 1, answer.id.data());
  if (!answer.have)
    pb::put_uint(entry, 2, 1);
  pb::put_bytes(out, 4, entry);
}

} // namespace weir::libp2p::bitswap_wire
