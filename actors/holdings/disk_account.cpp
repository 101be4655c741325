#include "actors/holdings/disk_account.hpp"

#include "actors/holdings/ledger.hpp"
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
/// Larger than any disk. It keeps the sums from overflowing.
constexpr std::uint64_t max_room = 1ULL << 60;

std::uint64_t saturating_minus(std::uint64_t a, std::uint64_t b) {
  return a - std::min(a, b);
}

/// Adds the frames and index rows of the blocks.
std::uint64_t with_block_overhead(std::uint64_t size) {
  return size + size / 32;
}

bool is_new_data(disk_use use) {
  return use == disk_use::upload || use == disk_use::parts;
}

const char* awaited_step(const disk_outlook& outlook) {
  if (outlook.offloadable + outlook.leaving > 0)
    return "earlier data is safe with providers and has been offloaded";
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
  measured_at_ = now();
}

void disk_account::refresh_backlog() {
  const auto before = backlog_.value.bytes;
  if (refresh(backlog_, sources_.backlog))
    ended_ = {};
  is_outlook_outdated_ |= backlog_.value.bytes < before; // those bytes are in a new piece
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
    all.largest = std::max(all.largest, is_new_data(e.use) ? e.size : 0);
  return saturating_minus(room_to_pack(all), total_of(disk_use::packing));
}

std::uint64_t disk_account::to_leave_free(disk_use use, std::uint64_t packing, std::uint64_t awaited) const {
  if (use == disk_use::repair || use == disk_use::packing)
    return 0;
  // Refusing other work does not help a piece that is far from fitting.
  const auto renewal = sources_.keeps_renewal_room && free_ >= forecast_.largest / 2 ? forecast_.largest : 0;
  if (use == disk_use::restore)
    return packing + std::max(forecast_.pieces > 1 ? renewal : 0, awaited);
  return std::max({packing, renewal, awaited});
}

/// Whether `own` may grow to `size` and write `written` bytes for that. Far from the limit it only adds and compares.
status disk_account::check(const entry& own, std::uint64_t size, std::uint64_t written) {
  if (!is_connected())
    return {};
  if (!sources_.clock || written > max_unmeasured_write || !measured_at_ || now() - *measured_at_ > max_measurement_age)
    measure();
  if (!sources_.clock || !backlog_.expires)
    refresh_backlog();
  const auto added = own.use == disk_use::upload ? size - own.size : 0;
  const auto backlog = backlog_.value.bytes + ended_.bytes + open_ + added;
  if (written + with_block_overhead(backlog) + forecast_.largest + awaited_ <= unreserved())
    return {};
  const auto needed = [&] {
    return written + to_leave_free(own.use, packing_reserve(added, is_new_data(own.use) ? size : 0), awaited_);
  };
  if (needed() <= unreserved())
    return {};
  measure();
  refresh_backlog();
  const auto missing = saturating_minus(needed(), unreserved());
  return missing == 0 ? status{} : refuse(own, size, written, missing);
}

/// Repeats the check for the time when all other work that can end by itself has ended.
error disk_account::refuse(const entry& own, std::uint64_t size, std::uint64_t written, std::uint64_t missing) {
  if (refresh(outlook_, sources_.outlook))
    is_outlook_outdated_ = false;
  measure(); // a file that was deleted meanwhile must be in one of the two
  const auto& outlook = outlook_.value;
  const auto item = is_new_data(own.use) ? size : 0;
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
  const auto needed = written + to_leave_free(own.use, room_to_pack(staying), 0);
  if (needed > room && !is_outlook_outdated_)
    return fail(errc::disk_full, "The node's disk is too full: this needs " + size_text(needed + own.size)
                                     + (is_new_data(own.use) ? " with the room to pack it" : "") + ", and only "
                                     + size_text(room + own.size) + " can be used.");
  auto why = std::string{"The node's disk has no room until "} + awaited_step(outlook) + ".";
  if (is_new_data(own.use)) {
    wait_reason_ = why;
    waited_at_ = now();
  }
  if (std::exchange(shortage_, std::max(shortage_, missing)) == 0)
    sources_.on_shortage();
  return fail(errc::overloaded, std::move(why), disk_wait_value);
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

std::uint64_t disk_account::take_shortage() {
  const std::lock_guard lock{mutex_};
  return std::exchange(shortage_, 0);
}

std::string disk_account::recent_wait() {
  const std::lock_guard lock{mutex_};
  return now() - waited_at_ < std::chrono::minutes{1} ? wait_reason_ : std::string{};
}

void disk_account::set_awaited(std::uint64_t size) {
  const std::lock_guard lock{mutex_};
  awaited_ = size;
}

void disk_account::set_forecast(upkeep_forecast made) {
  const std::lock_guard lock{mutex_};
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
  if (is_new_data(e.use)) {
    account.open_ -= e.size;
    account.ended_ = {account.ended_.bytes + e.size, std::max(account.ended_.largest, e.size)};
  } else if (e.use == disk_use::packing && e.finished != 0 && account.sources_.clock) {
    const auto now = account.now();
    account.settling_ = e.finished + (now < account.settled_at_ ? account.settling_ : 0);
    account.settled_at_ = now + min_settling_time + std::chrono::seconds{e.finished / settled_bytes_per_second};
  }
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
  account.open_ += is_new_data(e.use) ? size - e.size : 0;
  e.size = size;
  account.set_unwritten(e, e.unwritten + written);
  return {};
}

void disk_room::restore(std::uint64_t size) {
  const std::lock_guard lock{account_->mutex_};
  if (is_new_data(entry_->use))
    account_->open_ = account_->open_ - entry_->size + size;
  entry_->size = size;
}

void disk_room::set_written(std::uint64_t size) {
  const std::lock_guard lock{account_->mutex_};
  entry_->finished = size;
}

} // namespace weir
