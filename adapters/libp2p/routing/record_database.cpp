// Each record has two rows, which are written together. Numbers have 8 bytes and are big-endian.
//
//   'k', key size, key, sender        →  serial, expiry, value
//   's', sender size, sender, serial  →  expiry, value size, key
#include "adapters/libp2p/routing/record_database.hpp"

#include <algorithm>
#include <leveldb/db.h>
#include <leveldb/write_batch.h>
#include <utility>

namespace weir::libp2p {

namespace {

constexpr std::size_t row_number_size = 8;

std::string row_number(std::uint64_t number) {
  std::string out(row_number_size, '\0');
  for (std::size_t i = 0; i < row_number_size; ++i)
    out[row_number_size - 1 - i] = static_cast<char>(number >> (8 * i));
  return out;
}

/// `text` has at least `row_number_size` bytes.
std::uint64_t take_row_number(std::string_view& text) {
  std::uint64_t number = 0;
  for (const char byte : text.substr(0, row_number_size))
    number = number << 8U | static_cast<std::uint8_t>(byte);
  text.remove_prefix(row_number_size);
  return number;
}

std::string row_prefix(char table, std::string_view name) {
  return std::string{table, static_cast<char>(name.size())} + std::string{name};
}

std::int64_t row_seconds(record_storage::time_point time) {
  return std::chrono::floor<std::chrono::seconds>(time.time_since_epoch()).count();
}

std::unique_ptr<leveldb::Iterator> rows_from(leveldb::DB& database, const std::string& first) {
  leveldb::ReadOptions how;
  how.verify_checksums = true;
  std::unique_ptr<leveldb::Iterator> rows{database.NewIterator(how)};
  rows->Seek(first);
  return rows;
}

leveldb::Status invalid_row() {
  return leveldb::Status::Corruption("invalid row");
}

} // namespace

struct record_database::row {
  std::string key;
  peer_id sender;
  std::uint64_t serial = 0;
  std::int64_t expires = 0;
  std::size_t value_size = 0;
  bytes value{}; ///< empty in a row that was read by sender

  std::string by_key() const { return row_prefix('k', key) + std::string{as_text(sender.data())}; }
  std::string by_sender() const { return row_prefix('s', as_text(sender.data())) + row_number(serial); }
  std::size_t cost() const { return 64 + 2 * (key.size() + sender.data().size()) + value_size; }

  static std::optional<row> read_by_sender(const leveldb::Iterator& at) {
    std::string_view name{at.key().data(), at.key().size()}, content{at.value().data(), at.value().size()};
    if (name.size() < 2 + row_number_size || content.size() < 2 * row_number_size)
      return std::nullopt;
    auto sender = peer_id::from_bytes(as_bytes(name.substr(2, name.size() - 2 - row_number_size)));
    if (!sender)
      return std::nullopt;
    name.remove_prefix(name.size() - row_number_size);
    row out{{}, *std::move(sender), take_row_number(name)};
    out.expires = static_cast<std::int64_t>(take_row_number(content));
    out.value_size = take_row_number(content);
    out.key = content;
    return out;
  }
};

record_database::record_database(std::filesystem::path folder, const limits& chosen)
    : folder_{std::move(folder)}, limits_{chosen} {}

record_database::~record_database() = default;

status record_database::put(const bytes& key, const peer_id& sender, const bytes& value, time_point now) {
  if (key.size() > max_key_size)
    return fail(errc::too_large, "The key of the DHT record is too long.");
  WEIR_CHECK(open(now));
  WEIR_CHECK(check(expire(now), now));
  return check(insert(key, sender, value, now), now);
}

std::vector<bytes> record_database::get(const bytes& key, time_point now) {
  std::vector<row> rows;
  std::error_code ignored;
  if (key.size() > max_key_size || (!database_ && !std::filesystem::exists(folder_, ignored)) || !open(now)
      || !check(expire(now), now) || !check(rows_of(key, rows), now))
    return {};
  std::vector<bytes> out;
  for (auto& found : rows)
    if (found.expires > row_seconds(now))
      out.push_back(std::move(found.value));
  return out;
}

status record_database::open(time_point now) {
  if (database_)
    return {};
  if (now < next_open_)
    return fail(errc::io, "The DHT's records are unavailable after an error.", folder_.string());
  std::error_code ignored; // LevelDB reports the missing folder.
  std::filesystem::create_directories(folder_, ignored);
  auto outcome = load();
  if (outcome.IsCorruption()) {
    close();
    std::filesystem::remove_all(folder_, ignored);
    outcome = load();
  }
  return check(outcome, now);
}

leveldb::Status record_database::load() {
  leveldb::Options options;
  options.create_if_missing = options.paranoid_checks = true;
  options.write_buffer_size = 2U << 20U;
  options.max_file_size = 16U << 20U;
  options.max_open_files = 74; // LevelDB's minimum
  leveldb::DB* opened = nullptr;
  if (auto outcome = leveldb::DB::Open(options, folder_.string(), &opened); !outcome.ok())
    return outcome;
  database_.reset(opened);
  const auto rows = rows_from(*database_, "s");
  for (; rows->Valid(); rows->Next()) {
    const auto found = row::read_by_sender(*rows);
    if (!found)
      return invalid_row();
    senders_[found->sender].bytes += found->cost();
    bytes_ += found->cost();
    last_serial_ = std::max(last_serial_, found->serial);
  }
  for (const auto& [sender, share] : senders_)
    senders_by_size_.emplace(share.bytes, sender);
  return rows->status();
}

status record_database::check(const leveldb::Status& outcome, time_point now) {
  if (outcome.ok())
    return {};
  close();
  std::error_code ignored;
  if (outcome.IsCorruption())
    std::filesystem::remove_all(folder_, ignored);
  else
    next_open_ = now + std::chrono::minutes{1};
  return fail(errc::io, "The DHT's records cannot be read or written.", outcome.ToString());
}

void record_database::close() {
  database_.reset();
  senders_.clear();
  senders_by_size_.clear();
  bytes_ = 0;
}

leveldb::Status record_database::rows_of(const bytes& key, std::vector<row>& out) const {
  const auto prefix = row_prefix('k', as_text(key));
  const auto rows = rows_from(*database_, prefix);
  for (; rows->Valid() && rows->key().starts_with(prefix); rows->Next()) {
    const std::string_view name{rows->key().data(), rows->key().size()};
    std::string_view content{rows->value().data(), rows->value().size()};
    auto sender = peer_id::from_bytes(as_bytes(name.substr(prefix.size())));
    if (!sender || content.size() < 2 * row_number_size)
      return invalid_row();
    auto& found = out.emplace_back(row{std::string{as_text(key)}, *std::move(sender), take_row_number(content)});
    found.expires = static_cast<std::int64_t>(take_row_number(content));
    found.value_size = content.size();
    found.value = to_bytes(as_bytes(content));
  }
  std::ranges::sort(out, {}, &row::serial);
  return rows->status();
}

leveldb::Status record_database::insert(const bytes& key, const peer_id& sender, const bytes& value, time_point now) {
  bool is_erased = false;
  auto outcome = leveldb::Status::OK();
  while (outcome.ok() && senders_.size() >= limits_.max_senders && !senders_.contains(sender))
    outcome = erase_oldest(peer_id{senders_by_size_.begin()->second}, time_point::max(), is_erased);
  std::vector<row> siblings;
  if (outcome.ok())
    outcome = rows_of(key, siblings);
  const auto own = std::ranges::find(siblings, sender, &row::sender);
  if (outcome.ok() && (own != siblings.end() || siblings.size() >= limits_.max_records_per_key))
    outcome = erase(own != siblings.end() ? *own : siblings.front());
  if (!outcome.ok())
    return outcome;

  const row added{std::string{as_text(key)}, sender, ++last_serial_, row_seconds(now + limits_.lifetime), value.size()};
  const auto expiry = row_number(static_cast<std::uint64_t>(added.expires));
  leveldb::WriteBatch batch;
  batch.Put(added.by_key(), row_number(added.serial) + expiry + std::string{as_text(value)});
  batch.Put(added.by_sender(), expiry + row_number(value.size()) + added.key);
  outcome = database_->Write({}, &batch);
  set_share(sender, senders_[sender].bytes + added.cost());
  while (outcome.ok() && bytes_ > limits_.max_bytes)
    outcome = erase_oldest(peer_id{senders_by_size_.rbegin()->second}, time_point::max(), is_erased);
  return outcome;
}

leveldb::Status record_database::erase(const row& old) {
  const auto share = senders_.find(old.sender);
  if (share == senders_.end() || share->second.bytes < old.cost())
    return invalid_row();
  set_share(old.sender, share->second.bytes - old.cost());
  leveldb::WriteBatch batch;
  batch.Delete(old.by_key());
  batch.Delete(old.by_sender());
  return database_->Write({}, &batch);
}

leveldb::Status record_database::erase_oldest(const peer_id& sender, time_point until, bool& is_erased) {
  const auto prefix = row_prefix('s', as_text(sender.data()));
  auto& min_serial = senders_.at(sender).min_serial;
  const auto rows = rows_from(*database_, prefix + row_number(min_serial));
  if (!rows->status().ok())
    return rows->status();
  const auto oldest = rows->Valid() && rows->key().starts_with(prefix) ? row::read_by_sender(*rows) : std::nullopt;
  if (!oldest)
    return invalid_row();
  min_serial = oldest->serial;
  is_erased = oldest->expires <= row_seconds(until);
  return is_erased ? erase(*oldest) : leveldb::Status::OK();
}

leveldb::Status record_database::expire(time_point now) {
  if (now < next_expiry_)
    return leveldb::Status::OK();
  next_expiry_ = now + std::chrono::minutes{10};
  for (const auto& [size, sender] : std::set{senders_by_size_})
    for (bool is_erased = true; is_erased && senders_.contains(sender);)
      if (auto outcome = erase_oldest(sender, now, is_erased); !outcome.ok())
        return outcome;
  return leveldb::Status::OK();
}

void record_database::set_share(const peer_id& sender, std::size_t size) {
  const auto before = std::exchange(senders_.at(sender).bytes, size);
  bytes_ = bytes_ - before + size;
  senders_by_size_.erase({before, sender});
  if (size > 0)
    senders_by_size_.emplace(size, sender);
  else
    senders_.erase(sender);
}

} // namespace weir::libp2p
