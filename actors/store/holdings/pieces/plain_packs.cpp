#include "actors/store/holdings/pieces/plain_packs.hpp"

#include "actors/model/encryption/archive_keys.hpp"
#include "storage/car/car_parser.hpp"
#include "storage/encrypted/piece_regenerator.hpp"
#include "storage/encrypted/piece_writer.hpp"
#include "storage/encrypted/plain_car.hpp"
#include "storage/support/file.hpp"

#include <algorithm>
#include <mutex>

#include <fcntl.h>

namespace weir {

namespace {

constexpr std::uint64_t outer_car_step = 1 << 20;

bool is_cid_list_error(const error& e) {
  return e.code == errc::not_found || e.code == errc::malformed;
}

/// An open pack and the generator of its outer CAR. For one thread at a time.
class open_plain_pack {
public:
  open_plain_pack(const std::filesystem::path& file, piece p, encrypted::range_reader plain, piece_keys keys,
                  std::function<status()> check)
      : list_{cid_list_in(file.parent_path(), p.cid)}, piece_{std::move(p)}, plain_{std::move(plain)},
        keys_{std::move(keys)}, check_{std::move(check)} {}

  /// Encrypts the whole pack and compares it with the root. errc::corrupt.
  status rebuild_list() const {
    WEIR_TRY(const auto key, find_piece_key(keys_, piece_));
    const auto checked = [this](std::uint64_t offset, std::span<std::uint8_t> out) -> status {
      WEIR_CHECK(check());
      return plain_(offset, out);
    };
    return encrypted::rebuild_cid_list(encrypted::source_of(checked, piece_.cipher.pack_size), envelope_of(piece_),
                                       {&key, 1}, list_);
  }

  /// errc::corrupt if the pack has changed, and the errors of `is_cid_list_error`.
  status read(std::uint64_t offset, std::span<std::uint8_t> out) {
    WEIR_CHECK(check());
    if (!generator_) {
      WEIR_TRY(const auto key, find_piece_key(keys_, piece_));
      WEIR_TRY(generator_, encrypted::piece_regenerator::open(envelope_of(piece_), {&key, 1}, list_, plain_));
    }
    auto done = generator_->read(offset, out);
    if (!done)
      generator_.reset();
    return done;
  }

  /// One list is written at a time, so the parallel ranges of a download do not each encrypt the whole pack.
  status read_and_repair_list(std::uint64_t offset, std::span<std::uint8_t> out) {
    if (auto done = read(offset, out); done || !is_cid_list_error(done.error()))
      return done;
    static std::mutex rebuilding;
    const std::lock_guard lock{rebuilding};
    if (auto done = read(offset, out); done || !is_cid_list_error(done.error()))
      return done;
    WEIR_CHECK(rebuild_list());
    return read(offset, out);
  }

  /// Writes nothing if the list is intact, so it also works on a full disk.
  status verify() {
    bytes buffer;
    for (std::uint64_t offset = 0; offset < piece_.payload_size; offset += buffer.size()) {
      buffer.resize(std::min(outer_car_step, piece_.payload_size - offset));
      if (auto done = read(offset, buffer); !done)
        return is_cid_list_error(done.error()) ? rebuild_list() : done;
    }
    return {};
  }

private:
  status check() const { return check_ ? check_() : status{}; }

  std::filesystem::path list_;
  piece piece_;
  encrypted::range_reader plain_;
  piece_keys keys_;
  std::function<status()> check_;
  std::optional<encrypted::piece_regenerator> generator_;
};

bool has_pack_size(const std::filesystem::path& file, const piece& p) {
  std::error_code code;
  return std::filesystem::file_size(file, code) == p.cipher.pack_size;
}

} // namespace

std::filesystem::path cid_list_in(const std::filesystem::path& folder, const cid& piece) {
  return folder / (piece.text() + ".cids");
}

result<bool> is_plain_pack_of(const std::filesystem::path& file, const piece& p, const piece_keys& keys,
                              const std::function<status()>& check) {
  WEIR_TRY(auto plain, encrypted::open_range_reader(file));
  if (!has_pack_size(file, p))
    return false;
  const auto verified = open_plain_pack{file, p, std::move(plain), keys, check}.verify();
  if (verified || verified.error().code == errc::corrupt)
    return verified.ok();
  return verified.error();
}

result<bool> has_intact_blocks(const std::filesystem::path& file, const piece& p,
                               const std::function<status()>& check) {
  WEIR_TRY(auto plain, encrypted::open_range_reader(file));
  if (!has_pack_size(file, p))
    return false;
  if (p.is_compressed()) {
    auto table = encrypted::seek_table::read(plain, p.file_size());
    if (!table)
      return table.error().code == errc::io ? result<bool>{table.error()} : false;
    plain =
        encrypted::plain_car_reader(std::move(plain), std::make_shared<const encrypted::seek_table>(*std::move(table)));
  }
  car_parser parser{[](const cid&, bytes_view, const car_position&) { return status{}; }};
  bool intact = true;
  const auto read = encrypted::source_of(std::move(plain), p.plain_size()).produce([&](bytes_view data) -> status {
    if (check)
      WEIR_CHECK(check());
    auto fed = parser.feed(data);
    intact = fed.ok();
    return fed;
  });
  if (!read && intact)
    return read.error().code == errc::corrupt ? result<bool>{false} : read.error();
  return intact && parser.finish().ok();
}

result<outer_car_reader> open_outer_car(const std::filesystem::path& pack, const piece& p, piece_keys keys,
                                        std::function<status()> check) {
  WEIR_TRY(auto plain, encrypted::open_range_reader(pack));
  auto opened = std::make_shared<open_plain_pack>(pack, p, std::move(plain), std::move(keys), std::move(check));
  auto mutex = std::make_shared<std::mutex>();
  return outer_car_reader{[opened, mutex](std::uint64_t offset, std::size_t length) -> result<bytes> {
    const std::lock_guard lock{*mutex};
    bytes data(length);
    WEIR_CHECK(opened->read_and_repair_list(offset, data));
    return data;
  }};
}

status write_outer_car(const outer_car_reader& read, std::uint64_t size, const std::filesystem::path& to) {
  const auto write = [&]() -> status {
    WEIR_TRY(const auto out, open_descriptor(to, O_WRONLY | O_CREAT | O_TRUNC));
    for (std::uint64_t offset = 0; offset < size; offset += outer_car_step) {
      WEIR_TRY(const auto data, read(offset, std::min(outer_car_step, size - offset)));
      WEIR_CHECK(write_all(out.get(), data, to));
    }
    return {};
  };
  auto written = write();
  if (!written)
    (void)remove_file(to);
  return written;
}

} // namespace weir
