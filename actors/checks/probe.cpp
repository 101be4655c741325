#include "actors/checks/probe.hpp"

#include "actors/pieces/files/block_index.hpp"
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
  return probe{0, static_cast<std::uint32_t>(std::min(p.value.unpadded_size(), max_probe_length)), p.value.root, true};
}

} // namespace

result<std::vector<probe>> choose_probes(const domain& d, const cid& piece_id, std::size_t count) {
  const block_index index{d.commits.records};
  std::vector<probe> probes;
  for (std::size_t draw = 0; draw < count * draws_per_probe && probes.size() < count; ++draw) {
    std::array<std::uint8_t, sizeof(std::uint64_t)> random{};
    d.world.random(random);
    WEIR_TRY(auto found, index.sample(piece_id, std::bit_cast<std::uint64_t>(random)));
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
  if (!p.car_head)
    return verify_block(p.block, data).ok();
  bool verified = false;
  car_parser parser{[&](const cid&, bytes_view, const car_position&) -> status {
    verified = true; // the parser hashes a block before it hands it over
    return fail(errc::cancelled);
  }};
  (void)parser.feed(data); // always an error or incomplete: one block is all that is needed
  return verified;
}

} // namespace weir
