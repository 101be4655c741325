#include "actors/store/piece_reader/block_offsets_loader.hpp"

#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/store/holdings/pieces/block_index.hpp"
#include "actors/support/service/blocking_pool.hpp"
#include "messages/support/log.hpp"
#include "storage/encrypted/attachments.hpp"
#include "storage/encrypted/block_offsets.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr std::uint64_t offsets_range_size = 2 << 20;

/// errc::unsupported if the piece has no usable offsets.
result<encrypted::attachment_entry> find_block_offsets(bytes_view tail, const piece& p) {
  const auto directory = encrypted::decode_directory(tail, p.plain_size());
  if (directory)
    for (const auto& entry : directory->entries)
      if (entry.kind == encrypted::attachment_kind::block_offsets
          && entry.size <= block_offsets_loader::max_offsets_size)
        return entry;
  return fail(errc::unsupported, "The piece has no block offsets, or too many.", p.cid.text());
}

status index_block_offsets(block_index index, const piece& p, const encrypted::attachment_entry& entry,
                           bytes_view frames) {
  std::vector<block_index::entry> entries;
  const auto take = [&entries](const encrypted::block_offset& block) {
    entries.push_back({block.id, block.offset, block.size});
    return status{};
  };
  const auto encoded = encrypted::decode_attachment(entry, frames);
  if (!encoded || !encrypted::decode_block_offsets(*encoded, entry.frames.offset, take) || entries.empty())
    return fail(errc::unsupported, "The block offsets of the piece cannot be decoded.", p.cid.text());
  return index.add(p.cid, entries);
}

task<bytes> read_extent(piece_reader& reader, piece_range range, encrypted::extent wanted) {
  bytes all;
  while (all.size() < wanted.size) {
    range.offset = wanted.offset + all.size();
    range.length = std::min<std::uint64_t>(offsets_range_size, wanted.size - all.size());
    range.describe = std::bind_front(range_facts, range.offset, range.length, cid{});
    WEIR_AWAIT(const auto got, reader.read(range));
    all.insert(all.end(), got.data->begin(), got.data->end());
  }
  co_return all;
}

} // namespace

bool block_offsets_loader::is_needed(const records::reader& state, const cid& piece_id) const {
  const auto p = state.get<piece>(piece_id);
  if (!p || !p->value.encrypted || unusable_.contains(piece_id)
      || block_index{domain_.commits.records}.contains(piece_id))
    return false;
  const auto is_unindexed = datasets::is_unindexed_piece(state, piece_id);
  return !is_unindexed || !*is_unindexed; // when in doubt, trying to load them does no harm
}

void block_offsets_loader::load(const cid& piece_id, std::vector<provider_endpoint> providers,
                                std::function<void()> done) {
  const auto [waiting, is_first] = running_.try_emplace(piece_id);
  waiting->second.push_back(std::move(done));
  if (!is_first)
    return;
  load_from(piece_id, std::move(providers)).then([this, piece_id](const result<nothing>& loaded) {
    if (!loaded && loaded.error().code == errc::unsupported) {
      if (unusable_.size() == max_unusable)
        unusable_.clear();
      unusable_.insert(piece_id);
    } else if (!loaded) {
      spdlog::warn("piece {}: cannot fetch its block offsets: {}", piece_id.text(), to_string(loaded.error()));
    }
    const auto finished = running_.extract(piece_id);
    for (const auto& next : finished.mapped())
      next();
  });
}

task<nothing> block_offsets_loader::load_from(cid piece_id, std::vector<provider_endpoint> providers) {
  WEIR_CO_TRY(const auto stored, domain_.look()->get<piece>(piece_id));
  const auto& p = stored.value;
  const auto reader = std::make_shared<piece_reader>(traffic_);
  const piece_range request{.piece = piece_id, .providers = std::move(providers)};
  const auto tail_size = std::min<std::uint64_t>(encrypted::directory_frame_size, p.plain_size());
  WEIR_AWAIT(const auto tail, read_extent(*reader, request, {p.plain_size() - tail_size, tail_size}));
  WEIR_CO_TRY(const auto entry, find_block_offsets(tail, p));
  WEIR_AWAIT(auto fetched, read_extent(*reader, request, entry.frames));
  const auto frames = std::make_shared<const bytes>(std::move(fetched));
  const auto store = [index = block_index{domain_.commits.records}, p, entry, frames] {
    return index_block_offsets(index, p, entry, *frames);
  };
  WEIR_AWAIT_CHECK(domain_.pool->run(self_, {pool_lane::file}, store));
  co_return nothing{};
}

} // namespace weir
