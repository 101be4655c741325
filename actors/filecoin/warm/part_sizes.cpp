#include "actors/filecoin/warm/part_sizes.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/pieces/split_contents.hpp"
#include "messages/support/log.hpp"
#include "storage/hash/digest.hpp"

#include <unordered_set>

namespace weir::warm {

namespace {

constexpr const char* part_size_table = "part-sizes"; // piece → `part_size_row`

/// The fingerprint of the contents, the epoch and the bytes.
using part_size_row = std::tuple<std::string, std::uint64_t, std::uint64_t>;

std::string fingerprint_of(const std::set<content_id>& contents) {
  std::string all;
  for (const auto& id : contents)
    all.append(id.value).push_back('\n');
  return to_hex(sha2_256(as_bytes(all)));
}

struct measured_piece {
  std::string fingerprint; ///< empty after a failure
  std::uint64_t plain_size = 0, bytes = 0;
  std::unordered_set<std::uint64_t> offsets{};
};

status write_part_size(const domain& env, const cid& piece_id, std::optional<std::string> value) {
  const records::local_mutation row{part_size_table, piece_id.text(), std::move(value)};
  return env.records().local_write({&row, 1}, records::durability::lazy);
}

} // namespace

result<std::optional<part_size>> find_part_size(const domain& env, const cid& piece_id,
                                                const std::set<content_id>& contents) {
  WEIR_TRY(const auto value, env.records().local_find(part_size_table, piece_id.text()));
  if (const auto row = records::decode_key<part_size_row>(value.value_or("")); value && row) {
    const auto& [fingerprint, at, size] = *row;
    const bool is_outdated = fingerprint != fingerprint_of(contents);
    if (!is_outdated || env.clock->now() - epoch{static_cast<std::int64_t>(at)} < part_measure_interval)
      return std::optional{part_size{size, is_outdated}};
  }
  return std::optional<part_size>{};
}

task<nothing> measure_parts(service& owner, part_locator& locator, std::set<cid> pieces) {
  const auto state = owner.newest();
  const auto measured = std::make_shared<std::map<cid, measured_piece>>();
  std::set<content_id> contents;
  for (const auto& id : pieces) {
    WEIR_CO_TRY(const auto p, state->get<piece>(id));
    WEIR_CO_TRY(auto split, find_split_contents(*state, owner.env().archive.get(), p.value));
    measured->emplace(id, measured_piece{fingerprint_of(split), p.value.plain_size()});
    contents.merge(split);
  }
  const auto count = [measured](const cid& /* block */, const std::vector<block_place>& places) {
    for (const auto& at : places)
      if (const auto in = measured->find(at.piece);
          in != measured->end() && in->second.offsets.insert(at.offset).second)
        in->second.bytes += at.length;
    return places.empty() ? fail(errc::not_found, "The block index lacks a block of the content.") : status{};
  };
  for (const auto& id : contents) {
    WEIR_CO_TRY(const auto c, state->get<content>(id));
    WEIR_CO_TRY(const auto places, places_of(*state, id));
    WEIR_AWAIT_RESULT(const auto walked, locator.walk(c.value, places.parts, count));
    if (walked)
      continue;
    if (walked.error().code == errc::cancelled)
      co_return walked.error();
    spdlog::warn("content {}: its pieces are not repacked for now: {}", id.value, to_string(walked.error()));
    for (const auto& at : places.parts)
      if (const auto in = measured->find(at.piece); in != measured->end())
        in->second.fingerprint.clear();
  }
  const auto now = static_cast<std::uint64_t>(owner.current_epoch().value);
  for (const auto& [id, found] : *measured) {
    const part_size_row row{found.fingerprint, now, found.fingerprint.empty() ? found.plain_size : found.bytes};
    WEIR_CO_CHECK(write_part_size(owner.env(), id, records::encode_key(row)));
  }
  co_return nothing{};
}

status forget_part_size(const domain& env, const cid& piece_id) {
  WEIR_TRY(const auto value, env.records().local_find(part_size_table, piece_id.text()));
  return value ? write_part_size(env, piece_id, std::nullopt) : status{};
}

} // namespace weir::warm
