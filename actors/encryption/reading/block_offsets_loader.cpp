#include "actors/encryption/reading/block_offsets_loader.hpp"

#include "actors/holdings/pieces/block_index.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/support/service/ask.hpp"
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
  const auto directory = encrypted::decode_directory(tail, p.cipher.pack_size);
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

} // namespace

bool block_offsets_loader::is_needed(const records::reader& state, const cid& piece_id) const {
  const auto p = state.get<piece>(piece_id);
  return p && p->value.encrypted && !unusable_.contains(piece_id)
         && !block_index{domain_.commits.records}.contains(piece_id) && !datasets::is_unindexed_piece(state, piece_id);
}

void block_offsets_loader::load(const cid& piece_id, std::vector<provider_endpoint> providers,
                                std::function<void()> done) {
  const auto [waiting, is_first] = running_.try_emplace(piece_id);
  waiting->second.push_back(std::move(done));
  if (!is_first)
    return;
  load_from_any(piece_id, std::move(providers)).then([this, piece_id](const result<nothing>& loaded) {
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

task<nothing> block_offsets_loader::load_from_any(cid piece_id, std::vector<provider_endpoint> providers) {
  WEIR_CO_TRY(const auto p, domain_.look()->get<piece>(piece_id));
  result<nothing> loaded = fail(errc::unreachable, "No provider has the piece.");
  for (const auto& from : providers) {
    WEIR_AWAIT_RESULT(loaded, load_from(p.value, from));
    if (loaded || loaded.error().code == errc::unsupported || loaded.error().code == errc::precondition)
      break;
  }
  co_return loaded;
}

task<nothing> block_offsets_loader::load_from(piece p, provider_endpoint from) {
  const fetch_range request{from, p.cid};
  const auto tail_size = std::min<std::uint64_t>(encrypted::directory_frame_size, p.cipher.pack_size);
  WEIR_AWAIT(const auto tail, fetch(request, {p.cipher.pack_size - tail_size, tail_size}));
  WEIR_CO_TRY(const auto entry, find_block_offsets(tail, p));
  WEIR_AWAIT(auto fetched, fetch(request, entry.frames));
  const auto frames = std::make_shared<const bytes>(std::move(fetched));
  const auto store = [index = block_index{domain_.commits.records}, p, entry, frames] {
    return index_block_offsets(index, p, entry, *frames);
  };
  WEIR_AWAIT_CHECK(domain_.pool->run(self_, {pool_lane::file}, store));
  co_return nothing{};
}

task<bytes> block_offsets_loader::fetch(fetch_range request, encrypted::extent range) const {
  bytes all;
  while (all.size() < range.size) {
    request.offset = range.offset + all.size();
    request.length = static_cast<std::uint32_t>(std::min<std::uint64_t>(offsets_range_size, range.size - all.size()));
    WEIR_AWAIT_RESULT(const auto data, ask_actor(self_, own_timeout, fetcher_, request));
    if (!data && data.error().code == errc::unsupported) // of this provider; the next one may have the offsets
      co_return fail(errc::unreachable, data.error().message);
    if (!data)
      co_return data.error();
    all.insert(all.end(), (*data)->begin(), (*data)->end());
  }
  co_return all;
}

} // namespace weir
