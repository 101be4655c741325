// Each record has two rows, which are written together. Numbers have 8 bytes and are big-endian.
//
//   'k', key size, key, sender        →  serial, expiry, value
//   's', sender size, sender, serial  →  expiry, value size, key
#include "adapters/libp2p/routing/record_database.hpp"

#include <algorithm>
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

error invalid_dht_row() {
  return fail(errc::corrupt, "A row of the DHT's records is invalid.");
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

  static result<row> read_by_sender(const peer_id& sender, std::string_view serial, std::string_view content) {
    if (serial.size() != row_number_size || content.size() < 2 * row_number_size)
      return invalid_dht_row();
    row out{{}, sender, take_row_number(serial)};
    out.expires = static_cast<std::int64_t>(take_row_number(content));
    out.value_size = take_row_number(content);
    out.key = content;
    return out;
  }
};

status record_database::put(const bytes& key, const peer_id& sender, const bytes& value, time_point now) {
  if (key.size() > max_key_size)
    return fail(errc::too_large, "The key of the DHT record is too long.");
  WEIR_CHECK(prepare(now));
  return check(insert(key, sender, value, now), now);
}

std::vector<bytes> record_database::get(const bytes& key, time_point now) {
  std::error_code ignored;
  if (key.size() > max_key_size || (!database_ && !std::filesystem::exists(folder_, ignored)) || !prepare(now))
    return {};
  auto rows = rows_of(key);
  if (!rows) {
    std::ignore = check(rows.error(), now);
    return {};
  }
  std::vector<bytes> out;
  for (auto& found : *rows)
    if (found.expires > row_seconds(now))
      out.push_back(std::move(found.value));
  return out;
}

status record_database::prepare(time_point now) {
  if (!database_ && now < next_open_)
    return fail(errc::io, "The DHT's records are unavailable after an error.", folder_.string());
  if (!database_)
    if (auto loaded = check(load(), now); !loaded) // A damaged database has been deleted.
      WEIR_CHECK(now < next_open_ ? std::move(loaded) : check(load(), now));
  if (now < next_expiry_)
    return {};
  next_expiry_ = now + std::chrono::minutes{10};
  return check(expire(now), now);
}

status record_database::load() {
  WEIR_TRY(database_, cache_map::open(folder_));
  WEIR_CHECK(database_->scan("s", {}, [this](std::string_view name, std::string_view content) -> result<bool> {
    if (name.size() <= row_number_size)
      return invalid_dht_row();
    const auto serial_at = name.size() - row_number_size;
    const auto sender = peer_id::from_bytes(as_bytes(name.substr(1, serial_at - 1)));
    if (!sender)
      return invalid_dht_row();
    WEIR_TRY(const auto found, row::read_by_sender(*sender, name.substr(serial_at), content));
    senders_[*sender].bytes += found.cost();
    bytes_ += found.cost();
    last_serial_ = std::max(last_serial_, found.serial);
    return true;
  }));
  for (const auto& [sender, share] : senders_)
    senders_by_size_.emplace(share.bytes, sender);
  return {};
}

status record_database::check(const status& outcome, time_point now) {
  if (outcome)
    return {};
  database_.reset();
  senders_.clear();
  senders_by_size_.clear();
  bytes_ = 0;
  std::error_code ignored;
  const bool is_damaged = outcome.error().code == errc::corrupt;
  if (is_damaged)
    std::filesystem::remove_all(folder_, ignored);
  else
    next_open_ = now + std::chrono::minutes{1};
  auto failure = fail(errc::io,
                      is_damaged ? "The DHT's records were damaged and have been discarded. Peers send them again."
                                 : "The DHT's records cannot be read or written. Repair or delete their folder.",
                      folder_.string() + ": " + outcome.error().message);
  if (on_error_)
    on_error_(failure);
  return failure;
}

result<std::vector<record_database::row>> record_database::rows_of(const bytes& key) const {
  std::vector<row> out;
  const auto visit = [&](std::string_view name, std::string_view content) -> result<bool> {
    const auto sender = peer_id::from_bytes(as_bytes(name));
    if (!sender || content.size() < 2 * row_number_size)
      return invalid_dht_row();
    auto& found = out.emplace_back(row{std::string{as_text(key)}, *sender, take_row_number(content)});
    found.expires = static_cast<std::int64_t>(take_row_number(content));
    found.value_size = content.size();
    found.value = to_bytes(as_bytes(content));
    return true;
  };
  WEIR_CHECK(database_->scan(row_prefix('k', as_text(key)), {}, visit));
  std::ranges::sort(out, {}, &row::serial);
  return out;
}

status record_database::insert(const bytes& key, const peer_id& sender, const bytes& value, time_point now) {
  while (senders_.size() >= limits_.max_senders && !senders_.contains(sender))
    WEIR_CHECK(erase_oldest(senders_by_size_.begin()->second, time_point::max()));
  WEIR_TRY(const auto siblings, rows_of(key));
  const auto own = std::ranges::find(siblings, sender, &row::sender);
  if (own != siblings.end() || siblings.size() >= limits_.max_records_per_key)
    WEIR_CHECK(erase(own != siblings.end() ? *own : siblings.front()));

  const row added{std::string{as_text(key)}, sender, ++last_serial_, row_seconds(now + limits_.lifetime), value.size()};
  const auto expiry = row_number(static_cast<std::uint64_t>(added.expires));
  WEIR_CHECK(database_->write({{added.by_key(), row_number(added.serial) + expiry + std::string{as_text(value)}},
                               {added.by_sender(), expiry + row_number(value.size()) + added.key}}));
  set_share(sender, senders_[sender].bytes + added.cost());
  while (bytes_ > limits_.max_bytes)
    WEIR_CHECK(erase_oldest(senders_by_size_.rbegin()->second, time_point::max()));
  return {};
}

status record_database::erase(const row& old) {
  const auto share = senders_.find(old.sender);
  if (share == senders_.end() || share->second.bytes < old.cost())
    return invalid_dht_row();
  set_share(old.sender, share->second.bytes - old.cost());
  return database_->write({{old.by_key(), std::nullopt}, {old.by_sender(), std::nullopt}});
}

result<bool> record_database::erase_oldest(peer_id sender, time_point until) {
  auto& min_serial = senders_.at(sender).min_serial;
  result<row> oldest = invalid_dht_row();
  const auto visit = [&](std::string_view serial, std::string_view content) -> result<bool> {
    oldest = row::read_by_sender(sender, serial, content);
    return false;
  };
  WEIR_CHECK(database_->scan(row_prefix('s', as_text(sender.data())), row_number(min_serial), visit));
  if (!oldest)
    return oldest.error();
  min_serial = oldest->serial;
  if (oldest->expires > row_seconds(until))
    return false;
  WEIR_CHECK(erase(*oldest));
  return true;
}

status record_database::expire(time_point now) {
  for (const auto& [size, sender] : std::set{senders_by_size_})
    for (bool is_erased = true; is_erased && senders_.contains(sender);) {
      WEIR_TRY(is_erased, erase_oldest(sender, now));
    }
  return {};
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
