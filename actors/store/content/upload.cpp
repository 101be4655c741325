#include "actors/store/content/upload.hpp"

#include "actors/model/contents/rollup_rules.hpp"
#include "messages/types/ffs.hpp"
#include "storage/hash/sha256_many.hpp"
#include "storage/ipld/links.hpp"
#include "storage/ipld/utf8.hpp"
#include "storage/support/crash_point.hpp"
#include "storage/support/real_size.hpp"
#include "storage/support/steady_file.hpp"
#include "storage/unixfs/cid_hasher.hpp"

#include <algorithm>

namespace weir {

namespace {

/// Sixteen leaves, which are hashed together.
constexpr std::uint64_t referred_buffer = 16 << 20;

bool is_control(unsigned char c) {
  return c < 0x20 || c == 0x7f;
}

/// For an error: what is no text as \xNN.
std::string readable(const std::string& name) {
  const bool text = ipld::valid_utf8(name);
  std::string out;
  for (std::uint8_t c : name)
    out += is_control(c) || (c >= 0x80 && !text) ? "\\x" + to_hex({&c, 1}) : std::string(1, static_cast<char>(c));
  return out;
}

error taken_by(const cid& id) {
  return fail(errc::already_exists, "The upload already has its root file or CAR.", {}, id.text());
}

/// Whoever lost the answer to a file sends it again: the same bytes in the same place are no second file.
bool is_there_already(const status& placed, const cid& id) {
  return !placed && placed.error().code == errc::already_exists && placed.error().limit == id.text();
}

/// The bytes of each file.
result<std::vector<bytes_view>> split(const add_batch& batch) {
  if (batch.files.size() > max_batch_files)
    return fail(errc::too_large, "The batch has too many files. Split it into several batches.",
                std::to_string(batch.files.size()), std::to_string(max_batch_files));
  bytes_view rest{*batch.data};
  if (rest.size() > max_chunk)
    return fail(errc::too_large,
                "The batch is too large. Split it into several batches, and send large files separately.",
                std::to_string(rest.size()), std::to_string(max_chunk));
  std::vector<bytes_view> parts;
  for (const auto& f : batch.files) {
    if (f.path.empty())
      return fail(errc::invalid_path, "Every file in a batch must have a path.");
    if (f.size > rest.size())
      return fail(errc::malformed, "The batch's data ends before the end of this file.", readable(f.path));
    parts.push_back(rest.first(f.size));
    rest = rest.subspan(f.size);
  }
  if (!rest.empty())
    return fail(errc::malformed, "The batch has trailing bytes after its last file.", std::to_string(rest.size()));
  return parts;
}

} // namespace

status check_name(const std::string& name, std::size_t limit) {
  if (name.empty())
    return fail(errc::invalid_argument, "The content name must not be empty.");
  if (name.size() > limit)
    return fail(errc::too_large, "The name is too long.", std::to_string(name.size()), std::to_string(limit));
  if (std::any_of(name.begin(), name.end(), is_control) || !ipld::valid_utf8(name))
    return fail(errc::invalid_argument, "A name must be valid UTF-8 without control characters.", readable(name));
  return {};
}

content make_content(const content_id& id, const open_upload& settings, const uploaded& dag, epoch now, unix_ms time) {
  content c;
  c.id = id;
  c.owner = settings.owner;
  c.name = settings.name;
  c.cid = dag.cid;
  c.size = dag.size;
  c.dag_size = dag.dag_size;
  c.blocks = dag.blocks;
  c.files = dag.files;
  c.copies = settings.copies;
  c.bucket_name = settings.bucket_name;
  c.may_be_dropped = settings.may_be_dropped;
  c.use = ffs::instance_of(settings.owner).value.empty() ? settings.use : content_use::stage;
  c.providers = settings.providers;
  c.allow_padding = settings.allow_padding;
  c.encryption = settings.encryption;
  c.created_at = now;
  c.created = time;
  reach(c, content_state::stored, now, time);
  return c;
}

upload_session::upload_session(block_ledger& ledger, content_id id, accounts::reservation& room, upload_limits limits)
    : ledger_{ledger}, id_{std::move(id)}, limits_{limits}, sink_{ledger, id_, limits.pack_after},
      reserved_{sink_, room}, disk_{ledger.disk(), disk_use::upload}, tree_{reserved_} {}

status upload_session::take_room(std::uint64_t added, bool is_referred) {
  disk_.set_written(sink_.size());
  // A file that was sent again after it broke off has only repeated blocks, which the sink has written before.
  const auto distinct = std::clamp(sink_.size(), size_ - std::min(size_, reserved_.repeated()), size_);
  auto taken = is_referred ? disk_.grow_by_reference_to(distinct + added) : disk_.grow_to(distinct + added);
  if (!taken && !is_disk_wait(taken.error()))
    fits_ = taken;
  return taken;
}

result<std::vector<uploaded>> upload_session::import_small(block_ledger& ledger, std::span<const content_id> ids,
                                                           std::span<const bytes_view> files) {
  std::vector<sha256_digest> digests(files.size());
  sha2_256_many(files, digests);
  std::vector<block_holding> held(files.size());
  for (std::size_t i = 0; i < files.size(); ++i)
    held[i] = {ids[i], cid::v1(codec::raw, hash_code::sha2_256, digests[i])};
  WEIR_CHECK(ledger.start_uploads(ids));
  WEIR_CHECK(ledger.hold_all(held));
  const auto writer = ledger.blocks().writer();
  std::vector<uploaded> made(files.size());
  for (std::size_t i = 0; i < files.size(); ++i) {
    WEIR_CHECK(writer->put(held[i].block, files[i]));
    made[i] = {std::move(held[i].block), files[i].size(), files[i].size(), 1, 1};
  }
  crash_point("object.before_sync");
  WEIR_CHECK(writer->commit());
  WEIR_CHECK(ledger.sync());
  return made;
}

/// A content is one file (the empty path) or a folder, never both. Whether a file that came is sent again, `close`
/// says.
status upload_session::claim(const std::string& path) {
  bool file = path.empty();
  if (file && (only_file_ || whole_))
    return {};
  if ((file && inside_ > 0) || is_file_)
    return fail(errc::invalid_path, "A content must be either a single file or a folder, not both.", path);
  file ? void(is_file_ = true) : void(++inside_);
  return {};
}

void upload_session::use_chunker(std::string_view name) {
  profile_ = unixfs::profile_with_chunker(name);
}

result<file_ticket> upload_session::open(const std::string& path, bool car, const cid& root) {
  if (car && !path.empty())
    return fail(errc::invalid_path, "A CAR is imported as a whole content and cannot have a path.", path);
  if (open_.size() >= limits_.open_files)
    return fail(errc::overloaded, "Too many files of this upload are open at once.", path,
                std::to_string(limits_.open_files));
  WEIR_CHECK(claim(path));
  open_file_entry entry{path, {}, {}, {}, 0, {}, {}};
  if (car) {
    entry.car = std::make_unique<car_intake>(reserved_, root);
  } else {
    entry.importer = std::make_unique<unixfs::file_importer>(reserved_, profile_);
    if (profile_.chunks == unixfs::chunking::fixed(max_chunk))
      entry.chunks = std::make_unique<chunk_queue>(*entry.importer);
  }
  open_.emplace(++last_, std::move(entry));
  return file_ticket{last_};
}

result<upload_session::open_file_entry*> upload_session::find(std::uint32_t file) {
  auto found = open_.find(file);
  if (found == open_.end())
    return fail(errc::not_found, "The upload has no open file with this number.", std::to_string(file));
  return &found->second;
}

status upload_session::write(std::uint32_t file, const chunk& data) {
  WEIR_TRY(auto* entry, find(file));
  const auto size = data ? data->size() : 0;
  if (size > max_chunk)
    return fail(errc::too_large, "The chunk is too large.", std::to_string(size), std::to_string(max_chunk));
  if (size_ + size > limits_.size)
    return fail(errc::too_large, "The content is too large.", {}, std::to_string(limits_.size));
  if (size == 0)
    return {};
  if (entry->has_room)
    entry->has_room = take_room(size);
  WEIR_CHECK(entry->has_room);
  size_ += size;
  entry->size += size;
  if (entry->car)
    return entry->car->feed(*data);
  return entry->chunks ? entry->chunks->write(data) : entry->importer->write(*data);
}

status upload_session::append(std::uint32_t file, const cid& part, std::uint64_t size) {
  WEIR_TRY(auto* entry, find(file));
  reserved_.stop_reserving();
  size_ += size;
  entry->size += size;
  return append_node(*entry->importer, part, size);
}

status upload_session::append_node(unixfs::file_importer& importer, const cid& id, std::uint64_t& left) {
  if (id.codec() == codec::raw && left >= max_chunk && importer.size() % max_chunk == 0) {
    WEIR_CHECK(sink_.hold_stored(id, max_chunk));
    left -= max_chunk;
    return importer.add_known({id, max_chunk, max_chunk});
  }
  WEIR_TRY(const auto block, ledger_.blocks().get(id));
  if (id.codec() == codec::raw) {
    left -= block.size();
    return importer.write(block);
  }
  std::vector<cid> links;
  WEIR_CHECK(links_of(id, block, links));
  for (const auto& link : links)
    WEIR_CHECK(append_node(importer, link, left));
  return {};
}

/// What it holds can be read once it is committed.
result<imported_file> upload_session::close_car(car_intake& car) {
  WEIR_CHECK(sink_.commit());
  WEIR_TRY(auto taken, car.finish(ledger_.blocks()));
  if (only_file_ || (whole_ && whole_->cid != taken.root))
    return taken_by(only_file_ ? only_file_->id : whole_->cid);
  whole_ = uploaded{taken.root, taken.size, taken.dag_size, taken.blocks, taken.files};
  left_over_ = left_over_ || taken.unreachable > 0;
  return imported_file{taken.root, taken.size, taken.unreachable, std::move(taken.warnings)};
}

result<imported_file> upload_session::close(std::uint32_t file) {
  WEIR_TRY(auto* entry, find(file));
  if (const auto has_room = entry->has_room; !has_room) {
    forget(file);
    return has_room.error();
  }
  if (entry->car) {
    auto taken = close_car(*entry->car);
    taken ? void(open_.erase(file)) : forget(file);
    return taken;
  }
  auto written = entry->chunks ? entry->chunks->flush() : status{};
  auto made = written ? entry->importer->finish() : result<unixfs::imported>{written.error()};
  status placed = made ? status{} : status{made.error()};
  if (made && !entry->path.empty())
    placed = tree_.add(entry->path, *made);
  else if (made && (only_file_ || whole_))
    placed = taken_by(only_file_ ? only_file_->id : whole_->cid);
  else if (made)
    only_file_ = *made;
  if (!placed) {
    forget(file);
    return made && is_there_already(placed, made->id) ? result<imported_file>{imported_file{made->id, made->size}}
                                                      : placed.error();
  }
  open_.erase(file);
  ++files_;
  return imported_file{made->id, made->size};
}

result<referred_file> upload_session::refer(const std::string& path, const std::string& file) {
  WEIR_TRY(auto source, steady_file::open_itself(file));
  if (source.size() > limits_.size - size_)
    return fail(errc::too_large, "The content is too large.", file, std::to_string(limits_.size));
  WEIR_CHECK(take_room(estimate_real_size(file, source.size()), true));
  WEIR_TRY(auto ticket, open(path));
  WEIR_TRY(auto* entry, find(ticket.file));
  entry->referred = std::make_shared<steady_file>(std::move(source));
  entry->referred_name = file;
  return refer_more(ticket.file);
}

result<referred_file> upload_session::refer_more(std::uint32_t file) {
  WEIR_TRY(auto* entry, find(file));
  if (!entry->referred)
    return fail(errc::precondition, "The file was not added by reference.", entry->path);
  WEIR_CHECK(sink_.refer_to(entry->referred_name, entry->size));
  auto done = read_referred(file, *entry);
  sink_.end_reference();
  if (!done && open_.contains(file))
    WEIR_CHECK(abandon(file));
  return done;
}

result<referred_file> upload_session::read_referred(std::uint32_t file, open_file_entry& entry) {
  WEIR_CHECK(read_part(entry));
  referred_file out{file, entry.size, {}};
  if (entry.size < entry.referred->size())
    return out;
  WEIR_CHECK(entry.referred->unchanged());
  WEIR_TRY(out.made, close(file));
  out.more = 0;
  return out;
}

/// Whole chunks, but for the last: none is cut between two parts.
status upload_session::read_part(open_file_entry& entry) {
  auto left = std::min(limits_.referred_at_once, entry.referred->size() - entry.size);
  bytes buffer(static_cast<std::size_t>(std::min(referred_buffer, left)));
  while (left > 0) {
    WEIR_TRY(auto got, entry.referred->read(std::span{buffer}.first(std::min<std::uint64_t>(left, buffer.size()))));
    WEIR_CHECK(entry.importer->write(bytes_view{buffer}.first(got)));
    left -= got;
    entry.size += got;
    size_ += got;
    WEIR_CHECK(take_room(0, true)); // the estimate of `refer` can be too low
  }
  return {};
}

status upload_session::abandon(std::uint32_t file) {
  WEIR_TRY([[maybe_unused]] auto* entry, find(file));
  forget(file);
  return {};
}

/// Its blocks stay until `finish`, which knows what the others need.
void upload_session::forget(std::uint32_t file) {
  auto& entry = open_.at(file);
  size_ -= entry.size;
  entry.path.empty() ? void(is_file_ = only_file_ || whole_) : void(--inside_);
  left_over_ = left_over_ || entry.size > 0;
  open_.erase(file);
}

/// A chunk is no longer than a leaf: each file is one.
status upload_session::add(const add_batch& batch) {
  WEIR_TRY(auto parts, split(batch));
  if (size_ + batch.data->size() > limits_.size)
    return fail(errc::too_large, "The content is too large.", {}, std::to_string(limits_.size));
  WEIR_CHECK(take_room(batch.data->size()));
  const bool left_over_before = std::exchange(left_over_, true); // unless all find their place
  std::vector<unixfs::child> leaves;
  WEIR_CHECK((unixfs::node_writer{reserved_, unixfs::unixfs_v1_2025()}.put_leaves(parts, leaves)));
  for (std::size_t i = 0; i < leaves.size(); ++i)
    WEIR_CHECK(place(batch.files[i].path, leaves[i]));
  left_over_ = left_over_before;
  return {};
}

status upload_session::place(const std::string& path, const unixfs::child& leaf) {
  WEIR_CHECK(claim(path));
  if (auto placed = tree_.add(path, {leaf.id, leaf.file_size, leaf.dag_size, 1}); !placed) {
    --inside_;
    return is_there_already(placed, leaf.id) ? status{} : placed;
  }
  size_ += leaf.file_size;
  ++files_;
  return {};
}

status upload_session::add_symlink(const std::string& path, const std::string& target) {
  WEIR_CHECK(claim(path));
  auto added = tree_.add_symlink(path, target);
  if (!added)
    --inside_;
  return added;
}

status upload_session::add_folder(const std::string& path) {
  if (is_file_)
    return claim(path);
  ++inside_;
  return path.empty() ? status{} : tree_.add_directory(path);
}

result<uploaded> upload_session::finish() {
  if (!open_.empty())
    return fail(errc::precondition, "A file of this upload is still open.", open_.begin()->second.path);
  if (!is_file_ && inside_ == 0)
    return fail(errc::precondition, "The upload is empty.");
  if (whole_) {
    WEIR_CHECK(sink_.commit());
    return without_leftovers(*whole_);
  }
  unixfs::imported root;
  if (only_file_) {
    root = *only_file_;
  } else {
    WEIR_TRY(root, tree_.finish());
  }
  WEIR_CHECK(sink_.commit());
  return without_leftovers({root.id, size_, sink_.size(), sink_.blocks(), files_});
}

result<uploaded> upload_session::without_leftovers(uploaded made) {
  if (left_over_) {
    WEIR_TRY(auto kept, ledger_.keep_only(id_, made.cid));
    made.dag_size = kept.bytes;
    made.blocks = kept.blocks;
  }
  return made;
}

status upload_session::drop() {
  WEIR_TRY([[maybe_unused]] auto dropped, ledger_.release(id_));
  return ledger_.finish_upload(id_);
}

} // namespace weir
