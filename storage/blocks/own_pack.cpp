#include "storage/blocks/own_pack.hpp"

#include "storage/car/car_file.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir {

namespace fs = std::filesystem;

status block_store::pack_writer_impl::write(const cid& id, bytes_view block) {
  WEIR_CHECK(failed_);
  if (out_ && (out_->size() >= most_of_own_pack || taken_.size() >= most_blocks_of_own_pack))
    WEIR_CHECK(commit());
  if (!taken_.emplace(as_text(id.multihash())).second)
    return {};
  WEIR_TRY(bool here, state_.stays(id, block, rotten_));
  if (here)
    return {};
  if (auto added = append(id, block); !added)
    return failed_ = added;
  ++new_blocks_;
  new_bytes_ += block.size();
  return {};
}

status block_store::pack_writer_impl::append(const cid& id, bytes_view block) {
  if (!out_) {
    WEIR_TRY(auto file, state_.packed->name_own_pack());
    WEIR_TRY(out_, own_pack_file::create(file, id));
  }
  if (state_.uses_checksum(block.size())) // the caller has just hashed this buffer
    checksums_.push_back({std::string{as_text(id.multihash())}, state_.checksum(id.multihash(), block)});
  return out_->append(id, block);
}

status block_store::pack_writer_impl::commit() {
  WEIR_CHECK(failed_);
  auto out = std::exchange(out_, nullptr);
  taken_.clear();
  const auto checksums = std::exchange(checksums_, {});
  if (!out)
    return {};
  auto done = out->finish();
  crash_point("packs.written");
  if (done)
    done = state_.add_pack(out->file(), false, {});
  if (!done) {
    state_.remove_unlisted(out->file());
    failed_ = done;
  } else if (!checksums.empty()) {
    state_.packed->index().store_checksums(checksums);
  }
  rotten_.tell();
  return done;
}

std::unique_ptr<block_writer> block_store::pack_writer() {
  return std::make_unique<pack_writer_impl>(*state_);
}

/// The blocks of a leaving pack that `keep` wants and no other pack has, in a
/// new one; empty when there is none.
result<fs::path> block_store::state::copy_needed(const pack_set::pack_pointer& p, const keep_rule& keep,
                                                 const std::function<status()>& go_on) {
  std::unique_ptr<own_pack_file> out;
  bytes block;
  auto look = [&](const cid& id, const pack_place& place) -> status {
    if (go_on)
      WEIR_CHECK(go_on());
    WEIR_TRY(bool wanted, must_copy(p, id.multihash(), place, keep));
    if (!wanted)
      return {};
    auto got = read_place(id, {p, place}, block);
    if (!got)
      return skip_damaged(*p, got);
    if (!out) {
      WEIR_TRY(auto file, packed->name_own_pack());
      WEIR_TRY(out, own_pack_file::create(file, id));
    }
    return out->append(id, block);
  };
  if (p->damaged)
    WEIR_CHECK(packed->for_each_place(
        *p, [&](bytes_view multihash, auto& place) { return look(cid::v1(codec::raw, multihash), place); }));
  else
    WEIR_CHECK(pack_set::scan_frames(*p, [&](const car_entry& e) {
      return look(e.id, {p->manifest.id, e.offset, static_cast<std::uint32_t>(e.size)});
    }));
  WEIR_CHECK(check_may_drop(*p));
  if (!out)
    return fs::path{};
  WEIR_CHECK(out->finish());
  return out->file();
}

status block_store::state::replace_pack(const pack_set::pack_pointer& p, const keep_rule& keep,
                                        const std::function<status()>& go_on) {
  std::lock_guard one_at_a_time{packing};
  if (packed->find(p->file) != p)
    return {};
  WEIR_CHECK(check_may_drop(*p));
  WEIR_CHECK(begin_leaving(p));
  auto made = copy_needed(p, keep, go_on);
  status done = made ? status{} : status{made.error()};
  crash_point("packs.compacted");
  if (made && !made->empty())
    if (done = add_alone(*made, false, {}); !done)
      remove_unlisted(*made);
  if (!done) {
    stay(p);
    return done;
  }
  crash_point("packs.replaced");
  WEIR_CHECK(packed->drop(p->file));
  return remove_file(p->file);
}

/// What the pack would have without the frames of blocks that `keep` does not
/// want, or that are elsewhere too; 0 when no other is left. What is let go
/// while it counts is counted anew.
result<std::uint64_t> block_store::state::count_live(const pack_set::pack_pointer& p, const keep_rule& keep,
                                                     const std::function<status()>& go_on) {
  const auto before = p->let_go.exchange(0);
  std::uint64_t dead = 0;
  bool lives = false;
  auto look = [&](bytes_view multihash, const pack_place& place) -> status {
    if (go_on)
      WEIR_CHECK(go_on());
    WEIR_TRY(bool wanted, needs(p, multihash, place, keep));
    lives = lives || wanted;
    dead += wanted ? 0 : frame_size(multihash, place);
    return {};
  };
  auto counted = p->damaged ? status{} : pack_set::scan(*p, look);
  if (p->damaged && (counted || counted.error().code == errc::malformed)) {
    dead = 0;
    lives = false;
    counted = packed->for_each_place(*p, look);
  }
  if (!counted) {
    p->let_go += before; // who comes next has to look
    return counted.error();
  }
  p->counted = true;
  const std::uint64_t all = p->bytes;
  return lives ? all - std::min(dead, all - 1) : 0;
}

namespace {

/// So much has to be dead for a pack to be written anew.
std::uint64_t half_of_frames(const pack_set::pack& p) {
  constexpr std::uint64_t head = 59; ///< of a CAR with one root
  return (std::max<std::uint64_t>(p.bytes, head) - head) / 2;
}

/// Asks about one block in every 64 KiB of a large pack of small blocks, because asking about each costs as much as
/// storing it. True if under a quarter is dead: the pack then counts as examined, with that estimate.
bool sample_shows_mostly_live(const pack_set::pack& p,
                              const std::function<result<bool>(bytes_view, const pack_place&)>& is_needed) {
  constexpr std::uint64_t stride = 64 << 10, min_samples = 128;
  if (!p.manifest.growing || p.damaged || p.bytes < min_samples * stride || p.let_go >= half_of_frames(p))
    return false;
  const auto before = p.let_go.exchange(0);
  std::uint64_t dead = 0, sampled_to = 0;
  const auto scanned = pack_set::scan(p, [&](bytes_view multihash, const pack_place& place) -> status {
    const auto end = (place.offset + place.size) / stride * stride;
    if (end == sampled_to)
      return {};
    WEIR_TRY(const bool needed, is_needed(multihash, place));
    dead += needed ? 0 : end - sampled_to;
    sampled_to = end;
    return {};
  });
  p.let_go += std::max(dead, before);
  return p.counted = scanned && !p.damaged && dead < p.bytes / 4;
}

} // namespace

result<store_compaction> block_store::compact(const keep_rule& keep, const std::function<status()>& go_on,
                                              bool dry_run) {
  // Two at a time would each pass over what the other looks at, and say it was done.
  std::lock_guard one_at_a_time{state_->compacting};
  store_compaction out;
  // A quarantined file has served its purpose once its block has a verified copy, or is not needed.
  for (const auto& multihash :
       state_->has_owner() && !dry_run ? state_->files->list_quarantined() : std::vector<bytes>{})
    if (const auto id = cid::v1(codec::raw, multihash); has(id) ? check(id).ok() : !keep(multihash).value_or(true))
      WEIR_CHECK(remove_file(state_->files->quarantine_path_of(multihash)));
  for (const auto& p : state_->packed->packs()) {
    if (!p->fd || !state_->packed->is_own(*p))
      continue;
    if (!state_->check_may_drop(*p)) {
      p->counted = false;
      continue;
    }
    if (!dry_run && p->counted && p->is_here()
        && (p->manifest.references ? p->let_go == 0 : p->let_go < half_of_frames(*p)))
      continue;
    const auto is_needed = [&](bytes_view multihash, const pack_place& place) -> result<bool> {
      WEIR_CHECK(go_on ? go_on() : status{});
      return state_->needs(p, multihash, place, keep);
    };
    if (!dry_run && sample_shows_mostly_live(*p, is_needed))
      continue;
    WEIR_TRY(auto live, state_->count_live(p, keep, go_on));
    // A damaged one is written anew with all that it still serves.
    if (p->manifest.references ? live > 0 : p->bytes - live < half_of_frames(*p) && !p->damaged) {
      p->let_go += p->manifest.references ? 0 : p->bytes - live;
      continue;
    }
    const std::uint64_t freed = p->manifest.references ? 0 : p->bytes - live;
    auto done = state_->check_may_drop(*p);
    if (done && !dry_run)
      done = state_->small.end_pack(p);
    if (done && !dry_run)
      done = state_->replace_pack(p, keep, go_on);
    if (!done || dry_run)
      p->let_go += p->bytes; // so that the next compaction examines it
    if (!done && state_->check_may_drop(*p))
      return done.error();
    out.packs += done ? 1 : 0;
    out.freed += done ? freed : 0;
  }
  return out;
}

} // namespace weir
