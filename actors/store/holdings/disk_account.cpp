#include "actors/store/holdings/disk_account.hpp"

#include "actors/store/holdings/ledger.hpp"
#include "messages/types/units.hpp"

#include <algorithm>

#include <sys/stat.h>

namespace weir {

namespace {

constexpr std::chrono::milliseconds max_measurement_age{250};
constexpr std::uint64_t max_unmeasured_write = 4 << 20;
/// Limits the share of the time that a full disk spends on reading the records.
constexpr int reading_reuse_factor = 20;
constexpr std::chrono::seconds min_settling_time{3};
constexpr std::uint64_t settled_bytes_per_second = 100 << 20;
/// What an upload has been granted and has not written is in its buffers, or repeats blocks that it has written.
constexpr std::uint64_t max_buffered_upload = 64 << 20;
/// Small objects, such as the locks of a backup program, may take a 64th of the reserve for upkeep, but at least this.
constexpr std::uint64_t min_room_of_small_objects = 256 << 10;
constexpr std::uint64_t max_small_object = 8 << 10;
/// Larger than any disk. It keeps the sums from overflowing.
constexpr std::uint64_t max_room = 1ULL << 60;

std::uint64_t saturating_minus(std::uint64_t a, std::uint64_t b) {
  return a - std::min(a, b);
}

/// Adds the frames and index rows of the blocks.
std::uint64_t with_block_overhead(std::uint64_t size) {
  return size + size / 32;
}

bool needs_packing(disk_use use) {
  return use == disk_use::upload || use == disk_use::parts;
}

bool adds_data(disk_use use) {
  return needs_packing(use) || use == disk_use::import;
}

const char* awaited_step(const disk_outlook& outlook) {
  if (outlook.offloadable + outlook.leaving > 0)
    return "earlier data is safe and has been offloaded";
  if (outlook.unplaced > 0)
    return "earlier data is safe";
  return outlook.fetched > 0 ? "repairs and renewals have finished" : "earlier data is packed";
}

} // namespace

std::shared_ptr<disk_account> make_disk_account() {
  return std::make_shared<disk_account>();
}

std::uint64_t allocated_bytes(const std::filesystem::path& file) {
  struct stat about {};
  return ::stat(file.c_str(), &about) == 0 ? static_cast<std::uint64_t>(about.st_blocks) * 512 : 0;
}

template <class T>
bool disk_account::refresh(reading<T>& cached, const std::function<T()>& read) {
  const auto begun = now();
  if (cached.expires && begun < *cached.expires)
    return false;
  cached.value = read();
  cached.expires = begun + (now() - begun) * reading_reuse_factor;
  return true;
}

/// The files come first, so that bytes which arrive in between count twice instead of not at all.
void disk_account::measure() {
  for (auto& e : entries_) {
    if (e.files.empty())
      continue;
    auto written = e.finished;
    for (const auto& file : e.files)
      written += allocated_bytes(file);
    set_unwritten(e, saturating_minus(e.size, written));
  }
  free_ = is_connected() ? std::min(sources_.free_bytes(), max_room) : max_room;
}

void disk_account::refresh_backlog() {
  const auto before = backlog_.value.bytes;
  if (refresh(backlog_, sources_.backlog))
    ended_ = {};
  if (backlog_.value.bytes < before) // those bytes are in a new piece
    outlook_.expires.reset();
}

void disk_account::set_unwritten(entry& e, std::uint64_t size) {
  reserved_ = reserved_ - e.unwritten + size;
  e.unwritten = size;
}

void disk_account::note_written(std::uint64_t size) {
  free_ = saturating_minus(free_, size);
}

std::uint64_t disk_account::unreserved() const {
  return saturating_minus(free_, reserved_);
}

std::uint64_t disk_account::total_of(disk_use use) const {
  std::uint64_t sum = 0;
  for (const auto& e : entries_)
    sum += e.use == use ? e.size : 0;
  return sum;
}

/// Buckets are packed one at a time, and each then frees its blocks. A bucket exceeds its size by at most one content.
std::uint64_t disk_account::room_to_pack(new_data data) const {
  const auto bucket_size = std::max(sources_.bucket_size, backlog_.value.largest_bucket);
  return sources_.bucket_size == 0 ? 0 : with_block_overhead(std::min(data.bytes, bucket_size + data.largest));
}

/// What must stay free for packing once a content of `item` bytes has added `added` to the backlog.
std::uint64_t disk_account::packing_reserve(std::uint64_t added, std::uint64_t item) const {
  new_data all{backlog_.value.bytes + ended_.bytes + open_ + added, std::max(ended_.largest, item)};
  for (const auto& e : entries_)
    all.largest = std::max(all.largest, needs_packing(e.use) ? e.size : 0);
  return saturating_minus(room_to_pack(all), total_of(disk_use::packing));
}

/// A packing returns its room within minutes, so it can share that room with upkeep.
std::uint64_t disk_account::to_leave_free(disk_use use, std::uint64_t packing, std::uint64_t min_free) const {
  const auto one_piece = with_fetch_margin(forecast_.largest);
  if (adds_data(use))
    return std::max(min_free + packing, forecast_.reserve);
  if (use == disk_use::copy)
    return std::max(packing, one_piece);
  if (use == disk_use::restore) // the only offloaded piece needs no room once it is back
    return packing + (forecast_.pieces > 1 ? one_piece : 0);
  return use == disk_use::index ? packing : 0;
}

/// Whether `own` may grow to `size` and write `written` bytes for that. Far from the limit it only adds and compares.
status disk_account::check(const entry& own, std::uint64_t size, std::uint64_t written) {
  if (!is_connected())
    return {};
  if (!sources_.clock || written > max_unmeasured_write || !measured_at_
      || now() - *measured_at_ > max_measurement_age) {
    measure();
    measured_at_ = now(); // only a burst of writes shares a measurement
  }
  if (!sources_.clock || !backlog_.expires)
    refresh_backlog();
  if (sources_.first_forecast)
    forecast_ = std::exchange(sources_.first_forecast, nullptr)(free_);
  const auto added = own.use == disk_use::upload ? size - own.size : 0;
  const auto packing = [&] { return packing_reserve(added, needs_packing(own.use) ? size : 0); };
  const auto fits_with = [&](std::uint64_t to_pack) {
    return written + to_leave_free(own.use, to_pack, sources_.min_free) <= unreserved();
  };
  if (!fits_with(with_block_overhead(backlog_.value.bytes + ended_.bytes + open_ + added)) && !fits_with(packing())) {
    measure();
    refresh_backlog();
    const auto outcome = fits_with(packing()) ? status{} : check_near_limit(own, size, written, packing());
    if (!outcome)
      return admit_small_object(own, size, written) ? status{} : outcome;
  }
  if (own.use == disk_use::upload && size > max_small_object)
    small_bytes_ = 0;
  return {};
}

bool disk_account::admit_small_object(const entry& own, std::uint64_t size, std::uint64_t written) {
  const auto limit = std::max(min_room_of_small_objects, forecast_.reserve / 64);
  if (own.use != disk_use::upload || size > max_small_object || written > unreserved()
      || small_bytes_ + written > limit)
    return false;
  small_bytes_ += written;
  return true;
}

/// Decides on work that does not fit now. Where the node's own data is not what keeps it from staying above `min-free`,
/// one piece at a time goes on.
status disk_account::check_near_limit(const entry& own, std::uint64_t size, std::uint64_t written,
                                      std::uint64_t packing) {
  const auto later = look_ahead(own, size);
  const auto& outlook = outlook_.value;
  const auto needed = [&](std::uint64_t to_pack, std::uint64_t min_free) {
    return written + to_leave_free(own.use, to_pack, min_free);
  };
  const auto stuck = saturating_minus(outlook.unplaced, outlook.offloadable);
  const bool is_below = sources_.min_free != 0 && adds_data(own.use)
                        && (outlook.offloads ? later.room + stuck < needed(later.packing, sources_.min_free)
                                             : free_ + own.size < sources_.min_free);
  const auto min_free = is_below ? 0 : sources_.min_free;
  if (needed(later.packing, min_free) > later.room && !is_outlook_outdated_)
    return refuse(own, written, later, min_free);
  const auto advancing = outlook.offloadable + outlook.leaving + later.packed;
  const auto one_piece = sources_.bucket_size == 0 ? later.room / 4 : std::min(sources_.bucket_size, later.room / 4);
  if (is_below && advancing + stuck >= one_piece)
    return outlook.offloads && advancing == 0 ? refuse(own, written, later, sources_.min_free)
                                              : make_wait(own.use, unreserved() + advancing + stuck);
  return needed(packing, min_free) <= unreserved() ? status{} : make_wait(own.use, needed(packing, min_free));
}

disk_account::later_state disk_account::look_ahead(const entry& own, std::uint64_t size) {
  if (refresh(outlook_, sources_.outlook))
    is_outlook_outdated_ = false;
  measure(); // a file that was deleted meanwhile must be in one of the two
  const auto& outlook = outlook_.value;
  const auto item = needs_packing(own.use) ? size : 0;
  new_data staying{outlook.unpackable + item, item};
  auto room = saturating_minus(free_, own.unwritten) + outlook.returning() + (now() < settled_at_ ? settling_ : 0);
  auto packed = saturating_minus(backlog_.value.bytes + ended_.bytes, outlook.unpackable);
  for (const auto& e : entries_) {
    if (&e == &own)
      continue;
    if (e.use == disk_use::parts || (e.use == disk_use::upload && e.was_refused)) // these need room themselves
      staying = {staying.bytes + e.size, std::max(staying.largest, e.size)};
    else if (e.use == disk_use::upload)
      packed += e.size;
    else if (e.use == disk_use::packing) // all of it, because a piece is not measured between its rename and its record
      room += std::max(e.size + packing_allowance, e.finished);
    else if (e.use == disk_use::repair || e.use == disk_use::deletion || outlook.offloads)
      room += e.size - e.unwritten;
    else
      room = saturating_minus(room, e.unwritten);
  }
  if (outlook.offloads && own.use != disk_use::packing)
    room += packed;
  return {room, room_to_pack(staying), packed};
}

error disk_account::refuse(const entry& own, std::uint64_t written, const later_state& later, std::uint64_t min_free) {
  note_refusal();
  const auto kept = to_leave_free(own.use, later.packing, min_free);
  std::string included = needs_packing(own.use) ? " with the room to pack it" : "";
  if (kept > later.packing)
    included = kept == later.packing + min_free ? " with the room that `min-free` keeps"
                                                : " with the room that is kept for repairs and renewals";
  return fail(errc::disk_full, "The node's disk is too full: this needs " + size_text(written + kept + own.size)
                                   + included + ", and only " + size_text(later.room + own.size) + " can be used.");
}

error disk_account::make_wait(disk_use use, std::uint64_t needed) {
  note_refusal();
  auto why = std::string{"The node's disk has no room until "} + awaited_step(outlook_.value) + ".";
  if (needs_packing(use)) {
    wait_reason_ = why;
    waited_at_ = now();
  }
  if (std::exchange(wanted_, std::max(wanted_, needed)) == 0)
    sources_.on_shortage();
  return fail(errc::overloaded, std::move(why), disk_wait_value);
}

void disk_account::note_refusal() {
  if (!std::exchange(refused_with_, std::min(refused_with_.value_or(max_room), unreserved())))
    sources_.on_change();
}

result<std::shared_ptr<disk_room>> disk_account::reserve(disk_use use, std::uint64_t size,
                                                         std::vector<std::filesystem::path> files) {
  auto room = std::make_shared<disk_room>(*this, use, std::move(files));
  WEIR_CHECK(room->grow_to(size));
  return room;
}

status disk_account::admit(disk_use use, std::uint64_t size) {
  const std::lock_guard lock{mutex_};
  WEIR_CHECK(check({use}, size, with_block_overhead(size)));
  note_written(with_block_overhead(size));
  return {};
}

status disk_account::check_upload(std::uint64_t size) {
  size = std::min(size, max_room);
  const std::lock_guard lock{mutex_};
  return size == 0 ? status{} : check({disk_use::upload}, size, with_block_overhead(size));
}

status disk_account::check_download(std::uint64_t size) {
  const std::lock_guard lock{mutex_};
  measure();
  refresh_backlog();
  const auto needed = std::min(size, max_room) + to_leave_free(disk_use::copy, packing_reserve(0, 0), 0);
  return needed <= unreserved() ? status{} : make_wait(disk_use::copy, needed);
}

std::uint64_t disk_account::spare_room() {
  const std::lock_guard lock{mutex_};
  measure();
  return saturating_minus(unreserved(), to_leave_free(disk_use::copy, packing_reserve(0, 0), 0));
}

std::uint64_t disk_account::available() {
  const std::lock_guard lock{mutex_};
  measure();
  return unreserved();
}

std::uint64_t disk_account::packing_room() {
  const std::lock_guard lock{mutex_};
  refresh_backlog();
  return packing_reserve(0, 0);
}

std::uint64_t disk_account::working_room() {
  const std::lock_guard lock{mutex_};
  return total_of(disk_use::repair) + total_of(disk_use::packing) + total_of(disk_use::deletion)
         + (now() < settled_at_ ? settling_ : 0);
}

std::uint64_t disk_account::running_room() {
  const std::lock_guard lock{mutex_};
  return total_of(disk_use::repair) + total_of(disk_use::packing);
}

bool disk_account::is_freeing_room() {
  const std::lock_guard lock{mutex_};
  return total_of(disk_use::packing) + total_of(disk_use::deletion) != 0 || now() < settled_at_;
}

std::uint64_t disk_account::take_shortage() {
  const std::lock_guard lock{mutex_};
  measure();
  return saturating_minus(std::exchange(wanted_, 0), unreserved());
}

std::string disk_account::recent_wait() {
  const std::lock_guard lock{mutex_};
  return now() - waited_at_ < std::chrono::minutes{1} ? wait_reason_ : std::string{};
}

bool disk_account::is_short() {
  const std::lock_guard lock{mutex_};
  return refused_with_.has_value();
}

bool disk_account::take_returned_room() {
  const std::lock_guard lock{mutex_};
  measure();
  if (!refused_with_ || unreserved() <= *refused_with_)
    return false;
  refused_with_.reset();
  return true;
}

void disk_account::note_freed() {
  const std::lock_guard lock{mutex_};
  if (refused_with_)
    sources_.on_change();
}

void disk_account::set_forecast(upkeep_forecast made) {
  const std::lock_guard lock{mutex_};
  sources_.first_forecast = nullptr;
  lead_ = made.lead;
  forecast_ = std::move(made);
}

upkeep_forecast disk_account::forecast() {
  const std::lock_guard lock{mutex_};
  return forecast_;
}

disk_room::disk_room(disk_account& account, disk_use use, std::vector<std::filesystem::path> files)
    : account_{account.shared_from_this()} {
  const std::lock_guard lock{account.mutex_};
  entry_ = account.entries_.insert(account.entries_.end(), {.use = use, .files = std::move(files)});
}

disk_room::~disk_room() {
  auto& account = *account_;
  const std::lock_guard lock{account.mutex_};
  const auto& e = *entry_;
  account.note_written(e.unwritten); // until the next measurement
  account.set_unwritten(*entry_, 0);
  account.is_outlook_outdated_ |= e.size != 0;
  if (needs_packing(e.use)) {
    account.open_ -= e.size;
    account.ended_ = {account.ended_.bytes + e.size, std::max(account.ended_.largest, e.size)};
  } else if (e.use == disk_use::packing && e.finished != 0 && account.sources_.clock) {
    const auto now = account.now();
    account.settling_ = e.finished + (now < account.settled_at_ ? account.settling_ : 0);
    account.settled_at_ = now + min_settling_time + std::chrono::seconds{e.finished / settled_bytes_per_second};
  }
  if (account.refused_with_ && e.size > max_small_object)
    account.sources_.on_change();
  account.entries_.erase(entry_);
}

status disk_room::grow_to(std::uint64_t size) {
  return grow(size, entry_->use != disk_use::parts);
}

status disk_room::grow_by_reference_to(std::uint64_t size) {
  return grow(size, false);
}

status disk_room::grow(std::uint64_t size, bool writes) {
  auto& account = *account_;
  auto& e = *entry_;
  const std::lock_guard lock{account.mutex_};
  if (size <= e.size)
    return {};
  auto written = writes ? size - e.size : 0;
  if (e.use == disk_use::upload) {
    const auto buffered = std::min({e.unwritten, saturating_minus(e.size, e.finished), max_buffered_upload});
    account.note_written(e.unwritten - buffered);
    account.set_unwritten(e, buffered);
    written = with_block_overhead(written);
  }
  for (const auto& file : e.files)
    written = saturating_minus(written, e.size == 0 ? allocated_bytes(file) : 0);
  auto admitted = account.check(e, size, written);
  e.was_refused = !admitted;
  if (e.was_refused)
    return admitted;
  account.open_ += needs_packing(e.use) ? size - e.size : 0;
  e.size = size;
  account.set_unwritten(e, e.unwritten + written);
  return {};
}

void disk_room::restore(std::uint64_t size) {
  const std::lock_guard lock{account_->mutex_};
  if (needs_packing(entry_->use))
    account_->open_ = account_->open_ - entry_->size + size;
  entry_->size = size;
}

void disk_room::set_written(std::uint64_t size) {
  const std::lock_guard lock{account_->mutex_};
  entry_->finished = size;
}

} // namespace weir
