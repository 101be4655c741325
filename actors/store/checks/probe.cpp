#include "actors/store/checks/probe.hpp"

#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/deals/transfer_size.hpp"
#include "actors/store/holdings/pieces/block_index.hpp"
#include "messages/types/varint.hpp"
#include "storage/age/payload.hpp"
#include "storage/car/car_parser.hpp"
#include "storage/hash/block_cid.hpp"

#include <algorithm>
#include <array>
#include <bit>

namespace weir {

namespace {

constexpr std::uint64_t max_probed_frame = max_block_size + 256; ///< with its length and CID
/// A window of this length contains the whole frame that has its middle byte.
constexpr std::uint64_t max_probe_length = 2 * max_probed_frame;
constexpr std::size_t draws_per_probe = 4; ///< a draw can repeat a range or hit an empty block

std::uint64_t draw_probe_number(const domain& d) {
  std::array<std::uint8_t, sizeof(std::uint64_t)> random{};
  d.world.random(random);
  return std::bit_cast<std::uint64_t>(random);
}

checked_range car_head_at(std::uint64_t offset, std::uint64_t size) {
  return {.offset = offset, .length = static_cast<std::uint32_t>(std::min(size, max_probe_length)), .car_head = true};
}

/// How many bytes at the start of a CAR are certain to be frames. Padding or an index would look like damage.
result<std::uint64_t> framed_size_of(const records::reader& state, const placement& at) {
  constexpr std::uint64_t v2_index_header = 1024, v2_index_entry = 72;
  WEIR_TRY(const auto c, state.find<content>(at.content));
  const bool is_padded = std::has_single_bit(at.length % 127 == 0 ? at.length / 127 : at.length);
  if (!c || c->value.unverified || is_padded)
    return std::uint64_t{0};
  WEIR_TRY(const auto mark, datasets::managed_content(state, at.content));
  if (!mark)
    return at.length;
  WEIR_TRY(const auto set, state.find<dataset>(mark->dataset));
  // Without a data set, another program wrote the CAR. Earlier releases recorded one of version 2 with its index.
  return set ? at.length : at.length - std::min(at.length, v2_index_header + c->value.blocks * v2_index_entry);
}

/// Returns the window around a random byte of a random CAR of the piece.
result<checked_range> draw_car_window(const domain& d, const records::reader& state, const piece& p) {
  auto head = car_head_at(0, is_one_car(p) ? p.payload_size : p.unpadded_size());
  WEIR_TRY(const auto keys, state.keys<records::piece_contents>(p.cid));
  if (keys.empty())
    return head;
  const auto& key = keys[draw_probe_number(d) % keys.size()];
  WEIR_TRY(const auto at, state.get<placement>({std::get<1>(key), std::get<2>(key)}));
  WEIR_TRY(const auto size, framed_size_of(state, at.value));
  if (size == 0)
    return head;
  const auto middle = draw_probe_number(d) % size;
  if (size <= max_probe_length || middle <= max_probed_frame)
    return car_head_at(at.value.offset, at.value.length);
  return checked_range{.offset = at.value.offset + std::min(middle - max_probed_frame, size - max_probe_length),
                       .length = max_probe_length,
                       .car_window = true};
}

result<checked_range> draw_probe(const domain& d, const records::reader& state, const piece& p) {
  if (p.encrypted) { // every chunk can be verified against the outer root
    const auto size = p.cipher.pack_size;
    const std::uint64_t offset = draw_probe_number(d) % age::chunk_count(size) * age::chunk_size;
    return checked_range{offset, static_cast<std::uint32_t>(std::min<std::uint64_t>(age::chunk_size, size - offset))};
  }
  WEIR_TRY(const auto found, block_index{d.commits.records}.sample(p.cid, draw_probe_number(d)));
  if (!found)
    return draw_car_window(d, state, p);
  if (found->length > max_probe_length)
    return checked_range{};
  return checked_range{found->offset, static_cast<std::uint32_t>(found->length), found->block};
}

/// Removes the first frame if it is whole and has the block that its CID names. Adds the bytes that it has hashed.
bool take_intact_frame(bytes_view& data, std::uint64_t& hashed) {
  auto rest = data;
  const auto size = take_varint(rest);
  if (!size || *size == 0 || *size > rest.size() || (rest[0] != 0x01 && rest[0] != 0x12)) // a CID begins with either
    return false;
  auto frame = rest.first(*size);
  const auto id = cid::take(frame);
  if (!id)
    return false;
  const auto verified = verify_block(*id, frame);
  if (verified || (verified.error().code == errc::corrupt && id->hash_code() != hash_code::identity))
    hashed += frame.size();
  if (verified)
    data = rest.subspan(*size);
  return verified.ok();
}

bool are_intact_frames(bytes_view data) {
  std::uint64_t hashed = 0;
  while (!data.empty())
    if (!take_intact_frame(data, hashed))
      return false;
  return true;
}

/// Whether the data can be the beginning of a frame that the end of a window has cut off.
bool is_cut_frame(bytes_view data) {
  if (data.size() < varint_size(max_probed_frame))
    return true;
  const auto size = take_varint(data);
  return size && *size > data.size() && *size <= max_probed_frame;
}

/// Whether intact frames lead from the first half of the window to its end. Each offset is tried as their start,
/// because a block can have frames inside it, as when the stored file is a CAR.
bool is_intact_window(bytes_view window) {
  constexpr std::uint64_t max_hashed = 64 * max_probe_length; // crafted bytes could cause quadratic work
  const auto middle = window.size() / 2;
  std::vector<bool> was_tried(window.size() + 1);
  std::uint64_t hashed = 0;
  for (std::size_t start = 0; start <= middle && hashed < max_hashed; ++start) {
    auto rest = window.subspan(start);
    while (!was_tried[rest.size()]) {
      was_tried[rest.size()] = true;
      if (take_intact_frame(rest, hashed) && rest.size() < middle && is_cut_frame(rest))
        return true;
    }
  }
  return false;
}

bool is_intact_car_head(bytes_view data) {
  bool verified = false;
  car_parser parser{[&](const cid&, bytes_view, const car_position&) -> status {
    verified = true; // the parser hashes a block before it hands it over
    return {};
  }};
  // The range can end inside a frame, or go on into another segment, so only a wrong hash counts against it.
  const auto parsed = parser.feed(data);
  return verified && (parsed || parsed.error().code != errc::corrupt);
}

} // namespace

result<std::vector<checked_range>> choose_probes(const domain& d, const cid& piece_id, std::size_t count) {
  const auto state = d.look();
  WEIR_TRY(const auto p, state->get<piece>(piece_id));
  count = std::max<std::size_t>(count, 1);
  std::vector<checked_range> probes;
  for (std::size_t draw = 0; draw < count * draws_per_probe && probes.size() < count; ++draw) {
    WEIR_TRY(auto next, draw_probe(d, *state, p.value));
    if (next.length != 0 && std::ranges::count(probes, next) == 0)
      probes.push_back(std::move(next));
  }
  if (probes.empty())
    probes.push_back(car_head_at(0, is_one_car(p.value) ? p.value.payload_size : p.value.unpadded_size()));
  return probes;
}

bool verify_probe(const checked_range& range, bool is_encrypted, bytes_view data) {
  if (range.car_head)
    return is_intact_car_head(data);
  if (data.size() != range.length)
    return false;
  if (!range.block.empty())
    return verify_block(range.block, data).ok();
  return is_encrypted || (range.car_window ? is_intact_window(data) : are_intact_frames(data));
}

} // namespace weir
