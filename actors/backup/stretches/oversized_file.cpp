#include "actors/backup/stretches/oversized_file.hpp"

#include "actors/buckets/requests.hpp"
#include "actors/collections/folder_sync/continued_files.hpp"
#include "actors/collections/version_requests.hpp"
#include "actors/model/contents/entry_chunker.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/pieces/piece_sizes.hpp"
#include "actors/model/verdict/verdict.hpp"
#include "actors/store/holdings/usage.hpp"
#include "actors/store/piece_reader/block_offsets_loader.hpp"
#include "actors/store/pieces/reuse_checks.hpp"
#include "actors/support/service/ask.hpp"
#include "actors/support/service/directory.hpp"
#include "messages/support/log.hpp"
#include "messages/types/units.hpp"
#include "storage/filecoin/provider_filter.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/hash/md5.hpp"
#include "storage/support/crash_point.hpp"
#include "storage/support/real_size.hpp"
#include "storage/unixfs/cid_hasher.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir::queue {

namespace stretching {

constexpr std::uint64_t read_size = 4 << 20, min_stretch_size = 1 << 20;
/// The job is checked this often while the file's blocks are all stored already.
constexpr std::uint64_t reads_per_check = 256;
/// The disk has room for a stretch, its packing, the one before it, and the pieces that repairs may have to fetch.
constexpr std::uint64_t stretches_per_disk = 5;
constexpr std::chrono::seconds packing_retry_delay{2};

/// Takes the blocks of the importer, whose leaves come in the order of the file.
class block_collector final : public block_sink {
public:
  std::vector<file_block> take() { return std::exchange(blocks_, {}); }

private:
  status write(const cid& id, bytes_view block) override {
    const auto& added = blocks_.emplace_back(file_block{id, offset_, block.size(), to_bytes(block)});
    offset_ += added.is_leaf() ? block.size() : 0;
    return {};
  }

  std::vector<file_block> blocks_;
  std::uint64_t offset_ = 0;
};

/// Whether the packing waits for room, or behind another bucket.
bool is_delay(const error& e) {
  return e.code == errc::overloaded || e.code == errc::timeout;
}

/// Gives a leaf its bytes again. Returns false if the file no longer has them.
bool read_again(const file_descriptor& source, file_block& block) {
  if (!block.is_leaf())
    return true;
  block.data.resize(block.size);
  return source && read_at(source.get(), block.data, block.offset, {}) && verify_block(block.id, block.data);
}

} // namespace stretching

task<nothing> oversized_file::store() {
  for (int reads = 1;; ++reads) {
    may_repeat_ = false;
    WEIR_AWAIT_RESULT(auto stored, read_and_record());
    writer_.reset();
    if (!stored && folder_sync::is_continued(stored.error().message) && reading_) {
      WEIR_AWAIT(const bool has_excess, remove_unused_stretches(max_stretch_excess * file_.size));
      if (has_excess)
        co_return fail(errc::changed, "The file is larger than the node's disk, and changes faster than it is sent.");
    }
    if (stored || stored.error().code != errc::changed || reads == max_reads
        || (!may_repeat_ && !folder_sync::take_retry(file_, stored.error())))
      co_return stored;
    spdlog::info("{} is read again. {}", settings_.label, stored.error().message);
  }
}

task<nothing> oversized_file::read_and_record() {
  progress_ = {.added = progress_.added};
  WEIR_AWAIT_CHECK(pacer_.check());
  WEIR_AWAIT_CHECK(begin_reading());
  WEIR_AWAIT_CHECK(read_blocks());
  WEIR_AWAIT_CHECK(drain_pieces());
  WEIR_AWAIT_CHECK(pacer_.check());
  if (writer_)
    WEIR_AWAIT_CHECK(seal_stretch(reading_->dag.cid));
  WEIR_AWAIT_CHECK(record());
  co_return nothing{};
}

/// A stretch leaves an eighth of its piece to the framing, the name list and a part of the catalog.
result<std::uint64_t> oversized_file::choose_stretch_size() const {
  const auto& model = settings_.model;
  WEIR_TRY(const auto sizer, piece_sizer::load(*job_.d.look(), job_.parts.pieces, {}, job_.d.clock->now()));
  const auto piece_size = sizer.for_packing(terms_for(model.providers), model.copies).max_piece;
  auto& disk = job_.parts.ledger->disk();
  const auto room = disk.read_outlook().returning() + disk.available() + disk.working_room();
  return std::max(std::min({piece_size / 8 * 7, job_.parts.bucket_size, room / stretching::stretches_per_disk}),
                  stretching::min_stretch_size);
}

/// Waits for the stretches that an earlier run has left unpacked, and finds the pieces that the file may use.
task<nothing> oversized_file::begin_reading() {
  WEIR_CO_TRY(const auto earlier, stretches::list(*job_.d.look()));
  for (const auto& each : earlier)
    if (settings_.is_own(each))
      WEIR_AWAIT_CHECK(await_pieces(each.record.id));
  WEIR_CO_TRY(stretch_size_, choose_stretch_size());
  WEIR_CO_TRY(const auto parts, find_usable_parts(*job_.d.look(), *job_.parts.shelf, settings_));
  const auto find_part = [this](const std::vector<cid>& pieces) {
    return find_other_part(*job_.d.look(), *job_.parts.shelf, settings_, pieces);
  };
  reading_.emplace(reading{piece_usage{block_index{job_.d.commits.records}, stretch_size_, find_part}});
  for (const auto& at : parts)
    reading_->usage.offer(at);
  if (parts.empty())
    WEIR_CO_CHECK(check_size());
  WEIR_AWAIT_CHECK(load_offsets(parts));
  co_return nothing{};
}

/// Refuses a file that could not be finished, before any of it is paid for. Half of the pieces are for later versions.
status oversized_file::check_size() const {
  const auto size = estimate_real_size(file_.disk_path, file_.size);
  if (const auto limit = stretch_size_ * (max_pieces / 2); size > limit)
    return fail(errc::disk_full, "The node's disk is too full: in stretches of " + size_text(stretch_size_)
                                     + ", it can store a file of up to " + size_text(limit) + ".");
  return accounts::check_upload_size(*job_.d.look(), job_.d.records(), settings_.model.owner, size);
}

/// A recovered node does not know where the blocks are. Going on without that would send the whole file again.
task<nothing> oversized_file::load_offsets(std::vector<placement> parts) {
  block_offsets_loader loader{job_.self, job_.d, job_.parts.fetcher};
  const auto traffic = provider_traffic::of_actor(job_.self, job_.d, job_.parts.fetcher);
  std::size_t missing = 0;
  for (const auto& at : parts) {
    if (!loader.is_needed(*job_.d.look(), at.piece))
      continue;
    if (auto providers = traffic.sources(at.piece); !providers.empty()) {
      const task_promise<nothing> loaded;
      auto outcome = loaded.get_task();
      loader.load(at.piece, std::move(providers), [loaded] { loaded(nothing{}); });
      WEIR_AWAIT_CHECK(std::move(outcome));
    }
    missing += loader.is_needed(*job_.d.look(), at.piece) ? 1 : 0;
  }
  if (2 * missing > parts.size())
    co_return fail(errc::no_providers, "No provider returns the block offsets of the file's earlier pieces.");
  co_return nothing{};
}

task<nothing> oversized_file::read_blocks() {
  WEIR_CO_TRY(auto source, folder_sync::live_reader::open(file_));
  stretching::block_collector blocks;
  unixfs::file_importer importer{blocks, unixfs::profile_with_chunker(chunker_)};
  md5_stream md5;
  for (std::uint64_t reads = 1; !source.at_end(); ++reads) {
    if (job_.run.is_stopping())
      co_return fail(errc::cancelled);
    if (reads % stretching::reads_per_check == 0)
      WEIR_AWAIT_CHECK(pacer_.check());
    const auto data = source.read(stretching::read_size);
    if (!data && data.error().code == errc::changed)
      WEIR_AWAIT_CHECK(remove_unused_stretches(0));
    WEIR_CO_CHECK(data);
    progress_.read = source.position();
    progress_.is_read = source.at_end();
    md5.update(*data);
    WEIR_CO_CHECK(importer.write(*data));
    WEIR_AWAIT_CHECK(place(blocks.take()));
    job_.listener.on_read(source.position());
  }
  if (importer.size() == 0)
    co_return fail(errc::changed, "The file was emptied while it was being read.");
  WEIR_CO_TRY(const auto made, importer.finish());
  WEIR_AWAIT_CHECK(place(blocks.take()));
  reading_->dag.cid = made.id;
  reading_->dag.size = made.size;
  reading_->dag.files = 1;
  reading_->etag = to_hex(md5.current());
  co_return nothing{};
}

/// Each block is then in a piece that the file needs, or in the open stretch.
task<nothing> oversized_file::place(std::vector<file_block> blocks) {
  for (const auto& block : blocks) {
    if (reading_->seen.insert(std::hash<cid>{}(block.id)).second) {
      ++reading_->dag.blocks;
      reading_->dag.dag_size += block.size;
    }
    if (writer_ && writer_->has(block.id))
      continue;
    WEIR_CO_TRY(const bool is_stored, reading_->usage.use(block));
    if (!is_stored)
      WEIR_AWAIT_CHECK(append(block));
  }
  co_return nothing{};
}

/// Stores the few blocks again that keep a piece rented. It stays if the file has lost one of them since it was read.
task<nothing> oversized_file::drain_pieces() {
  const file_descriptor source{::open(file_.disk_path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK)};
  const auto drained = reading_->usage.choose_drained();
  for (const auto& piece_id : drained) {
    auto blocks = reading_->usage.blocks_in(piece_id);
    bool has_all = !blocks.empty();
    for (auto block = blocks.begin(); has_all && block != blocks.end(); ++block) {
      auto copy = std::move(*block);
      has_all = !job_.run.is_stopping() && stretching::read_again(source, copy);
      if (has_all && (!writer_ || !writer_->has(copy.id)))
        WEIR_AWAIT_CHECK(append(copy));
    }
    if (has_all)
      reading_->usage.release(piece_id);
  }
  co_return nothing{};
}

task<nothing> oversized_file::append(const file_block& block) {
  if (writer_ && writer_->size() + block.size > stretch_size_)
    WEIR_AWAIT_CHECK(seal_stretch({}));
  for (;;) {
    if (!writer_) {
      WEIR_AWAIT_CHECK(pacer_.await_turn(stretch_size_));
      writer_.emplace(job_.parts.ledger, stretches::make_id(job_.d.world.uuid()));
    }
    const auto room = writer_->reserve(block.size);
    if (room)
      co_return to_result(writer_->add(block.id, block.data));
    if (is_disk_wait(room.error())) {
      may_repeat_ = true;
      file_.is_retry = false; // a read of days is not stored as a busy version
      WEIR_AWAIT_CHECK(pacer_.await_block_room(room.error(), block.size));
    } else if (writer_->size() > 0) { // something else has taken the disk, but a shorter stretch fits
      WEIR_AWAIT_CHECK(seal_stretch({}));
    } else {
      co_return room.error();
    }
  }
}

/// Records the open stretch, and waits for its packing. `root` is the file's if no further block follows.
task<nothing> oversized_file::seal_stretch(cid root) {
  if (reading_->usage.used_pieces() >= max_pieces)
    co_return fail(errc::too_large, "The file would be in too many pieces. Free more of the node's disk.", {},
                   std::to_string(max_pieces));
  WEIR_CO_TRY(const auto dag, writer_->finish());
  const auto made = new_content(writer_->id(), stretches::stretch_name{settings_.label, root}.text(), dag);
  const bucket_id own_bucket{job_.d.world.uuid()};
  const auto build = [this, made, own_bucket](const records::reader& state) {
    return record_stretch(job_.d, state, {job_.run.job.owner, job_.run.job.name}, settings_, made, own_bucket);
  };
  crash_point("stretch.before_commit");
  writer_->keep(true);
  WEIR_AWAIT_RESULT(const auto committed, commit(build));
  WEIR_CO_TRY(const auto recorded, job_.d.look()->find<content>(made.id));
  writer_->keep(recorded.has_value());
  writer_.reset();
  WEIR_CO_CHECK(committed);
  crash_point("stretch.after_commit");
  progress_.added += dag.size;
  WEIR_CO_CHECK(job_.parts.ledger->finish_upload(made.id));
  WEIR_AWAIT(const auto parts, await_pieces(made.id));
  may_repeat_ = may_repeat_ || parts.empty();
  if (parts.empty())
    co_return fail(errc::changed, "A stretch of the file was damaged or removed before it was packed.");
  for (const auto& at : parts)
    reading_->usage.require(at);
  WEIR_CO_TRY(stretch_size_, choose_stretch_size());
  co_return nothing{};
}

/// Returns the placements of a stretch once it is packed. One that is damaged or lost has none, and is removed.
task<std::vector<placement>> oversized_file::await_pieces(content_id id) {
  for (bool has_tried = false; !has_tried;) {
    WEIR_CO_TRY(const auto waiting, job_.d.look()->get<content>(id));
    if (waiting.value.state != content_state::in_bucket)
      break;
    const reconcile_key request{waiting.value.bucket.value};
    WEIR_AWAIT_RESULT(const auto packed, job_.d.directory->ask(job_.self, service_ids::bucket_processor, {}, request));
    has_tried = packed.ok();
    if (!packed && (!stretching::is_delay(packed.error()) || job_.run.is_stopping()))
      co_return packed.error();
    if (!packed && is_disk_wait(packed.error()))
      WEIR_AWAIT_CHECK(pacer_.await_packing_room(packed.error(), waiting.value.dag_size));
    else if (!packed && packed.error().code == errc::overloaded) // the service has too many requests
      WEIR_AWAIT_CHECK(delay(job_.self, job_.d.commits.timer, stretching::packing_retry_delay));
  }
  WEIR_CO_TRY(const auto found, job_.d.look()->get<content>(id));
  WEIR_CO_TRY(const auto places, places_of(*job_.d.look(), id));
  if (found.value.state != content_state::removed && verdict_of(found.value) != data_verdict::lost
      && !places.parts.empty())
    co_return places.parts;
  const auto build = [this, id](const records::reader& state) {
    return stretches::remove_all(state, {&id, 1}, clock_reading{job_.d});
  };
  WEIR_AWAIT_CHECK(commit(build));
  co_return std::vector<placement>{};
}

/// Without this, a file that changes during every read would collect stretches for ever. Removes the oldest that the
/// read has not used, as far as the file's stretches have more than that size. Returns whether they had.
task<bool> oversized_file::remove_unused_stretches(std::uint64_t max_kept_bytes) {
  WEIR_CO_TRY(auto own, stretches::list(*job_.d.look()));
  std::erase_if(own, [this](const stretches::stretch& each) { return !settings_.is_own(each); });
  std::ranges::sort(own, {}, [](const stretches::stretch& each) { return each.record.created; });
  std::uint64_t kept = 0;
  for (const auto& each : own)
    kept += each.record.size;
  if (kept <= max_kept_bytes)
    co_return false;
  const auto is_used = [this](const placement& at) { return reading_->usage.is_well_used(at.piece); };
  std::vector<content_id> unused;
  for (const auto& each : own) {
    WEIR_CO_TRY(const auto places, places_of(*job_.d.look(), each.record.id));
    if (kept > max_kept_bytes && std::ranges::none_of(places.parts, is_used)) {
      unused.push_back(each.record.id);
      kept -= each.record.size;
    }
  }
  const auto build = [this, unused](const records::reader& state) {
    return stretches::remove_all(state, unused, clock_reading{job_.d});
  };
  WEIR_AWAIT_CHECK(commit(build));
  co_return true;
}

task<nothing> oversized_file::record() {
  const auto name = stretches::file_label({}, file_.path).substr(1);
  finished_file finished{new_content(content_id{job_.d.world.uuid()}, name, reading_->dag), job_.entry(), {}};
  auto& made = finished.made;
  made.local = false;
  made.bucket = bucket_id{job_.d.world.uuid()}; // no piece was packed for it, so no name list has it
  reach(made, content_state::packed, made.created_at, made.created);
  finished.entry.etag = reading_->etag;
  if (!chunker_.empty())
    finished.entry.headers.push_back({std::string{collections::chunker_header}, chunker_});
  WEIR_CO_TRY(finished.parts, reading_->usage.placements(made.cid));
  may_repeat_ = true;
  WEIR_AWAIT(const auto failing, find_failing_pieces(job_.self, job_.d, *job_.parts.shelf, finished.pieces()));
  if (!failing.empty())
    co_return lost_piece_error();
  if (file_.displaces) {
    const collections::displace_request request{{{settings_.into.id.value}, file_.path}};
    WEIR_AWAIT_CHECK(job_.d.directory->ask(job_.self, collections::displace_request::service, {}, request));
  }
  const auto build = [this, finished](const records::reader& state) {
    return record_file(job_.d, state, settings_, finished);
  };
  crash_point("stretch.before_file");
  WEIR_AWAIT_CHECK(commit(build));
  crash_point("stretch.after_file");
  co_return nothing{};
}

content oversized_file::new_content(const content_id& id, std::string name, const uploaded& dag) const {
  const auto& model = settings_.model;
  auto made = make_content(id, {model.owner, std::move(name)}, dag, job_.d.clock->now(), job_.d.world.wall());
  made.copies = model.copies;
  made.providers = model.providers;
  made.encryption = model.encryption;
  return made;
}

} // namespace weir::queue
