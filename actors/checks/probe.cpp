#include "actors/checks/probe.hpp"

#include "actors/holdings/pieces/block_index.hpp"
#include "actors/model/deals/transfer_size.hpp"
#include "messages/types/varint.hpp"
#include "storage/age/payload.hpp"
#include "storage/car/car_parser.hpp"
#include "storage/hash/block_cid.hpp"

#include <algorithm>
#include <array>
#include <bit>

namespace weir {

namespace {

constexpr std::uint64_t max_probe_length = 4 << 20; ///< the fetcher's limit for one range
constexpr std::size_t draws_per_probe = 4;          ///< a draw can repeat a block or hit an empty one

result<probe> car_head_of(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(auto p, state.get<piece>(piece_id));
  const auto size = is_one_car(p.value) ? p.value.payload_size : p.value.unpadded_size(); // padding is not verified
  return probe{0, static_cast<std::uint32_t>(std::min(size, max_probe_length)), p.value.root, true};
}

std::uint64_t draw_probe_number(const domain& d) {
  std::array<std::uint8_t, sizeof(std::uint64_t)> random{};
  d.world.random(random);
  return std::bit_cast<std::uint64_t>(random);
}

/// Every chunk can be verified against the outer root, so these probes need no block index.
std::vector<probe> encrypted_probes(const domain& d, const piece& p, std::size_t count) {
  const auto size = p.cipher.pack_size;
  std::vector<probe> probes;
  for (std::size_t draw = 0; draw < count * draws_per_probe && probes.size() < count; ++draw) {
    const std::uint64_t offset = draw_probe_number(d) % age::chunk_count(size) * age::chunk_size;
    const auto length = static_cast<std::uint32_t>(std::min<std::uint64_t>(age::chunk_size, size - offset));
    if (std::ranges::find(probes, offset, &probe::offset) == probes.end())
      probes.push_back({offset, length, {}, false, true});
  }
  return probes;
}

/// Whether the data is a sequence of whole CAR frames, each with the block that its CID names.
bool are_intact_frames(bytes_view data) {
  while (!data.empty()) {
    const auto size = take_varint(data);
    if (!size || *size > data.size())
      return false;
    auto frame = data.first(*size);
    data = data.subspan(*size);
    const auto id = cid::take(frame);
    if (!id || !verify_block(*id, frame))
      return false;
  }
  return true;
}

} // namespace

result<std::vector<probe>> choose_probes(const domain& d, const cid& piece_id, std::size_t count) {
  if (const auto p = d.look()->get<piece>(piece_id); p && p->value.encrypted)
    return encrypted_probes(d, p->value, std::max<std::size_t>(count, 1));
  const block_index index{d.commits.records};
  std::vector<probe> probes;
  for (std::size_t draw = 0; draw < count * draws_per_probe && probes.size() < count; ++draw) {
    WEIR_TRY(auto found, index.sample(piece_id, draw_probe_number(d)));
    if (!found || found->length == 0 || found->length > max_probe_length
        || std::ranges::any_of(probes, [&](const probe& p) { return p.offset == found->offset; }))
      continue;
    probes.push_back({found->offset, static_cast<std::uint32_t>(found->length), found->block, false});
  }
  if (probes.empty()) {
    WEIR_TRY(auto head, car_head_of(*d.look(), piece_id));
    probes.push_back(std::move(head));
  }
  return probes;
}

bool verify_probe(const probe& p, bytes_view data) {
  if (p.encrypted)
    return data.size() == p.length;
  if (!p.car_head && p.block.empty())
    return data.size() == p.length && are_intact_frames(data);
  if (!p.car_head)
    return verify_block(p.block, data).ok();
  bool verified = false;
  car_parser parser{[&](const cid&, bytes_view, const car_position&) -> status {
    verified = true; // the parser hashes a block before it hands it over
    return {};
  }};
  // The range can end inside a frame, or go on into another segment, so only a wrong hash counts against it.
  const auto parsed = parser.feed(data);
  return verified && (parsed || parsed.error().code != errc::corrupt);
}

} // namespace weir
