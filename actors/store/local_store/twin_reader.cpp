#include "actors/store/local_store/twin_reader.hpp"

#include "actors/model/checks/failed_ranges.hpp"
#include "actors/model/checks/options.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/vaults/vault_access.hpp"
#include "actors/store/checks/probe.hpp"
#include "actors/store/holdings/pieces/block_index.hpp"
#include "messages/support/log.hpp"
#include "storage/ipld/links.hpp"

#include <algorithm>

namespace weir::local_store {

namespace twin_reads {

constexpr std::size_t blocks_per_step = 4096;
/// Blocks share a request up to this length, if at most `max_gap` bytes lie between them.
constexpr std::uint64_t max_range = 4 << 20, max_gap = 64 << 10;

struct range {
  cid piece;
  std::vector<checked_range> blocks; ///< by offset
};

struct step {
  std::vector<range> ranges;
  std::vector<cid> links; ///< of the blocks that are inside their CIDs
  bool has_unindexed = false;
};

/// Looks the blocks up in the index, and merges neighbours. It blocks.
result<step> plan(const block_index& index, const std::vector<cid>& pieces, const std::vector<cid>& blocks) {
  step made;
  std::map<std::pair<cid, std::uint64_t>, checked_range> sorted;
  for (const auto& id : blocks) {
    if (id.hash_code() == hash_code::identity) {
      WEIR_CHECK(links_of(id, id.digest(), made.links));
      continue;
    }
    WEIR_TRY(const auto places, index.find(id));
    const auto at = std::ranges::find_first_of(places, pieces, {}, &block_place::piece);
    if (at == places.end())
      made.has_unindexed = true;
    else if (at->length != 0)
      sorted[{at->piece, at->offset}] = {at->offset, static_cast<std::uint32_t>(at->length), id};
  }
  const auto can_join = [](const range& to, const cid& piece_id, const checked_range& block) {
    return to.piece == piece_id && block.offset <= to.blocks.back().offset + to.blocks.back().length + max_gap
           && block.offset + block.length <= to.blocks.front().offset + max_range;
  };
  for (auto& [key, block] : sorted) {
    if (made.ranges.empty() || !can_join(made.ranges.back(), key.first, block))
      made.ranges.push_back({key.first, {}});
    made.ranges.back().blocks.push_back(std::move(block));
  }
  return made;
}

} // namespace twin_reads

void twin_reader::request(const cid& subject, twin_places twins) {
  if (twins.empty() || read_.contains(subject) || requests_.size() >= max_subjects
      || !requests_.emplace(subject, std::move(twins)).second)
    return;
  queue_.mark(subject);
  if (const auto next = queue_.take())
    parts_.owner.run_detached("reading twins back", serve(next));
}

twin_evidence twin_reader::take_evidence(const cid& subject) {
  twin_evidence evidence{.read = std::move(read_[subject]), .failed_pieces = failed_pieces_};
  read_.erase(subject);
  return evidence;
}

/// Continues with the queue.
task<nothing> twin_reader::serve(std::optional<cid> subject) {
  for (; subject; subject = queue_.take()) {
    std::map<std::vector<cid>, std::vector<cid>> roots_by_pieces;
    for (const auto& twin : requests_.at(*subject))
      roots_by_pieces[twin.second].push_back(twin.first);
    std::set<cid> read;
    for (const auto& group : roots_by_pieces) {
      WEIR_AWAIT_RESULT(const auto outcome, read_dags(group.first, group.second));
      if (*parts_.env().stopping)
        co_return nothing{};
      if (outcome) {
        read.insert(group.second.begin(), group.second.end());
      } else {
        failed_pieces_.insert(group.first.begin(), group.first.end());
        spdlog::warn("piece {}: its local duplicates are kept, because it cannot be read back: {}",
                     group.first.front().text(), to_string(outcome.error()));
      }
    }
    keep_evidence(*subject, std::move(read));
    requests_.erase(*subject);
    queue_.done(*subject);
    on_done_(*subject);
  }
  co_return nothing{};
}

/// `pending` begins as the roots.
task<nothing> twin_reader::read_dags(std::vector<cid> pieces, std::vector<cid> pending) {
  WEIR_CO_TRY(const bool is_in_vaults, needs_vault(*parts_.newest()));
  if (!parts_.fetcher || !(is_in_vaults || has_providers(parts_.env())))
    co_return fail(errc::no_network, "No chain is configured.");
  if (!traffic_.fetch)
    traffic_ = provider_traffic::of_actor(parts_.owner.self(), parts_.env(), parts_.fetcher);
  const auto reader = std::make_shared<piece_reader>(traffic_);
  std::set<cid> opened; // the blocks that can have links
  bool has_unindexed = false;
  while (!pending.empty()) {
    std::vector<cid> blocks;
    for (; !pending.empty() && blocks.size() < twin_reads::blocks_per_step; pending.pop_back())
      if (pending.back().codec() == codec::raw || opened.insert(pending.back()).second)
        blocks.push_back(pending.back());
    const auto plan = [index = block_index{parts_.env().commits.records}, pieces, blocks] {
      return twin_reads::plan(index, pieces, blocks);
    };
    WEIR_AWAIT(const auto step, parts_.owner.run_blocking(pool_lane::read, plan));
    has_unindexed = has_unindexed || step.has_unindexed;
    pending.insert(pending.end(), step.links.begin(), step.links.end());
    for (const auto& range : step.ranges) {
      WEIR_AWAIT(const auto data, read_range(*reader, range.piece, range.blocks));
      for (const auto& at : range.blocks)
        WEIR_CO_CHECK(
            links_of(at.block, bytes_view{*data}.subspan(at.offset - range.blocks[0].offset, at.length), pending));
    }
  }
  if (has_unindexed)
    for (const auto& id : pieces)
      WEIR_AWAIT_CHECK(read_samples(*reader, id));
  co_return nothing{};
}

/// Without the block index only a scan of the whole piece would find the twin, so random ranges stand in for it.
task<nothing> twin_reader::read_samples(piece_reader& reader, cid piece_id) {
  WEIR_CO_TRY(const auto probes, choose_probes(parts_.env(), piece_id, copy_check_options{}.blocks));
  for (const auto& probe : probes)
    WEIR_AWAIT_CHECK(read_range(reader, piece_id, std::vector(1, probe)));
  co_return nothing{};
}

/// Returns the bytes from the first part to the last, from a provider that has all parts intact.
task<chunk> twin_reader::read_range(piece_reader& reader, const cid& piece_id,
                                    const std::vector<checked_range>& parts) {
  WEIR_TRY(const auto p, parts_.newest()->get<piece>(piece_id));
  const bool is_encrypted = p.value.encrypted;
  const auto offset = parts.front().offset, length = parts.back().offset + parts.back().length - offset;
  // The fetcher verifies an encrypted range first, and does not tell which part is wrong.
  const auto wrong = std::make_shared<checked_range>(
      is_encrypted ? checked_range{offset, static_cast<std::uint32_t>(length)} : parts.front());
  piece_range range{piece_id, offset, length};
  range.is_of_file = is_file_range(parts.front(), p.value.is_compressed());
  range.verify = [parts, offset, is_encrypted, wrong](bytes_view data, const address&) -> status {
    for (const auto& at : parts)
      if (!verify_probe(at, is_encrypted, data.subspan(at.offset - offset, at.length))) {
        *wrong = at;
        return fail(errc::corrupt, "The bytes that the provider returned do not match their CID.");
      }
    return {};
  };
  range.describe = [wrong] {
    return wrong->car_head || wrong->car_window ? records::facts{}
                                                : range_facts(wrong->offset, wrong->length, wrong->block);
  };
  return reader.read(std::move(range)).map([](const retrieved_range& found) { return found.data; });
}

} // namespace weir::local_store
