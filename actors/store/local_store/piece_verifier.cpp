#include "actors/store/local_store/piece_verifier.hpp"

#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/deals/other_bytes.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/store/local_store/block_release.hpp"
#include "actors/store/local_store/salvage.hpp"
#include "actors/store/member_copies/piece_copies.hpp"
#include "messages/support/log.hpp"
#include "storage/blocks/unusable_copy.hpp"
#include "storage/pieces/piece_file.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir::local_store {

namespace {

result<bool> passes_one_of_two_reads(const domain& d, const std::filesystem::path& file, const piece& p) {
  for (int attempt = 0; attempt < 2; ++attempt) {
    auto same = is_piece(file, p, while_running(d), piece_keys_of(d));
    if (same ? *same : !is_damage(same.error()))
      return same;
    if (const auto opened = open_descriptor(file, O_RDONLY))
      drop_cached(opened->get());
  }
  return false;
}

status copy_segment(const domain& d, const std::filesystem::path& file, const placement& at, const byte_sink& sink) {
  WEIR_TRY(const auto from, open_descriptor(file, O_RDONLY));
  bytes buffer(std::size_t{1} << 20);
  for (std::uint64_t done = 0; done < at.length;) {
    WEIR_CHECK(check_running(d));
    const auto part = std::span{buffer}.first(std::min<std::uint64_t>(buffer.size(), at.length - done));
    WEIR_TRY(const auto size, read_at(from.get(), part, at.offset + done, file));
    if (size != part.size())
      return fail(errc::corrupt, "The piece file is truncated.", file.string());
    WEIR_CHECK(sink(part));
    done += size;
  }
  return {};
}

/// Returns false if a segment is damaged, or belongs to no known content.
result<bool> rebuild_from_segments(const domain& d, piece_shelf& shelf, const piece& p) {
  const auto state = d.look();
  const auto file = shelf.path_of(p.cid);
  std::map<std::uint32_t, placement> segments;
  WEIR_TRY(const auto keys, state->keys<records::piece_contents>(p.cid));
  for (const auto& key : keys) {
    WEIR_TRY(const auto at, state->find<placement>({std::get<1>(key), std::get<2>(key)}));
    if (at)
      segments.emplace(at->value.segment, at->value);
  }
  if (segments.empty() || segments.size() != p.segments)
    return false;
  std::vector<segment_source> sources;
  sources.reserve(segments.size());
  for (const auto& entry : segments)
    sources.push_back(
        {entry.second.length, [&](const byte_sink& sink) { return copy_segment(d, file, entry.second, sink); }});
  const auto rebuilt = file.string() + ".fetch-anew"; // named like a download, so that a start removes it
  const auto written = write_piece_file(rebuilt, sources, {p.padded_size, p.padded_size});
  if (!written && !is_damage(written.error()) && written.error().code != errc::too_large
      && written.error().code != errc::changed)
    return written.error();
  if (!written || written->id != p.cid) {
    WEIR_CHECK(remove_file(rebuilt));
    return false;
  }
  WEIR_CHECK(name_piece_file(rebuilt, file));
  spdlog::info("piece {}: its file was rebuilt", p.cid.text());
  WEIR_TRY(const bool is_unindexed, datasets::is_unindexed_piece(*state, p.cid));
  if (!is_unindexed)
    WEIR_CHECK(shelf.put_up(p.cid, true));
  return true;
}

/// Contents cannot leave while they are still recorded as active, which ends a moment after their deals.
result<bool> is_ready_for_salvage(const records::reader& state, const cid& id) {
  WEIR_TRY(const auto p, state.get<piece>(id));
  const bool is_outdated = p.value.state == piece_state::placed && p.value.copies != 0;
  return is_outdated ? result<bool>{false} : repair::has_no_source(state, id);
}

} // namespace

task<bool> piece_verifier::verify(cid id) {
  WEIR_CO_TRY(const auto p, parts_.newest()->get<piece>(id));
  const bool is_lost = !parts_.shelf->has_whole(p.value); // which has had its event
  auto is_intact = is_lost ? std::optional{false} : parts_.shelf->known_good(id);
  if (!is_intact) {
    salvaged_.erase(id);
    announced_.erase(id);
    WEIR_AWAIT(is_intact, read_or_rebuild(p.value));
    parts_.shelf->note_good(id, is_intact);
  }
  WEIR_CO_TRY(const bool is_elsewhere, cluster::is_held_elsewhere(parts_.env(), id));
  if (is_intact == true || (!is_lost && is_elsewhere))
    co_return is_intact == true;
  WEIR_CO_TRY(bool has_no_provider, is_ready_for_salvage(*parts_.newest(), id));
  if (has_no_provider) {
    WEIR_AWAIT_CHECK(salvage(id));
    WEIR_CO_TRY(has_no_provider, repair::has_no_source(*parts_.newest(), id)); // a new deal keeps the contents in it
  }
  // This error marks all contents of the piece as lost, so it comes only after the intact ones have left.
  if (!is_lost && has_no_provider)
    co_return fail(errc::corrupt, "The local piece file is partly damaged, and no provider has a copy.",
                   parts_.shelf->path_of(id).string());
  if (parts_.shelf->has_file(id) && !has_no_provider) // the intact part of a truncated file waits for the salvage too
    WEIR_CO_CHECK(announce_if_only_copy(id));
  co_return false;
}

void piece_verifier::on_intact(const cid& id) {
  if (damaged_.erase(id) != 0)
    parts_.announce(event{event_kind::store_repaired, id.text(), {}, {}});
}

task<bool> piece_verifier::matches(const piece& p, const std::filesystem::path& file) {
  return read_in_turn(
      [p, file](const domain& d, piece_shelf&) { return is_piece(file, p, while_running(d), piece_keys_of(d)); });
}

task<bool> piece_verifier::read_in_turn(file_read read) {
  if (reads_++ >= max_reads)
    WEIR_AWAIT_CHECK(waiting_reads_.emplace_back().get_task());
  WEIR_AWAIT_RESULT(auto outcome, parts_.run(std::move(read)));
  --reads_;
  if (!waiting_reads_.empty()) {
    const auto next = waiting_reads_.front();
    waiting_reads_.pop_front();
    next(nothing{});
  }
  co_return outcome;
}

task<bool> piece_verifier::read_or_rebuild(piece p) {
  WEIR_AWAIT(const bool is_intact, read_in_turn([p](const domain& d, piece_shelf& shelf) {
               return passes_one_of_two_reads(d, shelf.path_for(p), p);
             }));
  if (is_intact)
    co_return true;
  announce_damage(p.cid);
  if (p.encrypted) // its local file has nothing between the blocks
    co_return false;
  WEIR_AWAIT(const bool is_rebuilt,
             read_in_turn([p](const domain& d, piece_shelf& shelf) { return rebuild_from_segments(d, shelf, p); }));
  co_return is_rebuilt;
}

/// Providers that have refused the damaged bytes are forgiven.
void piece_verifier::announce_damage(const cid& id) {
  const auto file = parts_.shelf->path_of(id).string();
  spdlog::error("piece {}: its file is damaged: {}", id.text(), file);
  const auto now = parts_.owner.current_epoch();
  parts_.shelf->note_damage(id, now);
  damaged_.insert(id);
  parts_.announce([id, file, now](const records::reader& state) -> result<transaction_builder> {
    WEIR_TRY(auto t, forgive_providers(state, id, now, now));
    t.say(event_kind::store_damaged, id.text(), {},
          {records::fact("message", std::string{"A piece file is damaged."}), records::fact("file", file)});
    return t;
  });
}

/// Tells the transfer monitor that the deals which wait for a download cannot succeed.
status piece_verifier::announce_if_only_copy(const cid& id) {
  WEIR_TRY(const auto deals, deals_of_piece(*parts_.newest(), id));
  const auto has_bytes = [](const deal& x) { return is_good(x.state) && !awaits_bytes(x); };
  if (std::ranges::any_of(deals, has_bytes) || !announced_.insert(id).second)
    return {};
  parts_.announce([id](const records::reader&) -> result<transaction_builder> {
    transaction_builder t;
    t.say(event_kind::store_damaged, id.text(), {},
          {records::fact("message", std::string{"A piece file is damaged, and no provider has a copy."}),
           records::fact("onlyCopy", true)});
    return t;
  });
  return {};
}

/// Only the leader packs. On another member a split content leaves whole, or waits for the leader.
task<std::size_t> piece_verifier::salvage_parts(cid id, std::set<content_id>& examined) {
  const auto& d = parts_.env();
  if (d.cluster && !d.cluster->leading)
    co_return std::size_t{0};
  WEIR_AWAIT(const auto order,
             parts_.run([id](const domain& env, piece_shelf& shelf) { return plan_part_salvage(env, shelf, id); }));
  examined = order.contents;
  if (examined.empty())
    co_return std::size_t{0};
  if (!mover_)
    mover_.emplace(parts_.owner, parts_.shelf, parts_.fetcher, parts_.pieces);
  WEIR_AWAIT(const auto claim, parts_.claim(id));
  WEIR_AWAIT(const auto count, mover_->move(order));
  if (count > 0)
    spdlog::warn("piece {}: no provider has a copy; repacking the parts of {} contents", id.text(), count);
  co_return count;
}

/// Every retry of the deal maker asks for this, so a piece that no content could leave is read only once a day.
task<nothing> piece_verifier::salvage(cid id) {
  if (const auto last = salvaged_.find(id);
      last != salvaged_.end() && parts_.owner.current_epoch() - last->second < epochs_per_day)
    co_return nothing{};
  struct leaving {
    std::shared_ptr<const void> move;
    std::set<content_id> contents, split;
  };
  const auto held = std::make_shared<leaving>();
  WEIR_AWAIT_RESULT(const auto parts, salvage_parts(id, held->split));
  WEIR_AWAIT(const bool can_leave, read_in_turn([id, held](const domain& d, piece_shelf& shelf) -> result<bool> {
               held->move = shelf.begin_move(id);
               WEIR_TRY(held->contents, hold_whole(shelf, *d.look(), id, while_running(d), held->split));
               return !held->contents.empty();
             }));
  if (!can_leave && !parts)
    co_return parts.error();
  salvaged_[id] = parts_.owner.current_epoch();
  if (!can_leave)
    co_return nothing{};
  spdlog::warn("piece {}: no provider has a copy; repacking {} of its contents", id.text(), held->contents.size());
  WEIR_AWAIT_RESULT(auto moved, parts_.commit_all([&](const records::reader& state, bool& more) {
    return take_out(state, id, held->contents, parts_.owner.current_epoch(), parts_.owner.now(), more);
  }));
  salvaged_.erase(id); // a deal that was proposed meanwhile keeps the contents in the piece, and then fails
  co_return moved;
}

} // namespace weir::local_store
