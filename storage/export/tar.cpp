#include "storage/export/tar.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <numeric>
#include <string_view>

namespace weir {

namespace {

constexpr std::size_t longest_tar_name = 100;
constexpr std::uint64_t largest_tar_number = 077777777777; ///< in eleven octal digits
constexpr std::uint32_t second_in_ns = 1'000'000'000;
constexpr char pax_type = 'x';

struct tar_field {
  std::size_t at, length;
};

/// Places in a header; what is not put there is zeros.
namespace tar_place {
constexpr tar_field name{0, longest_tar_name}, mode{100, 8}, user{108, 8}, group{116, 8}, size{124, 12},
    modified{136, 12}, checksum{148, 7}, type{156, 1}, link{157, longest_tar_name}, magic{257, 8};
} // namespace tar_place

class tar_header {
public:
  void text(tar_field f, std::string_view t) {
    std::copy_n(t.begin(), std::min(t.size(), f.length), bytes_.begin() + static_cast<std::ptrdiff_t>(f.at));
  }
  void number(tar_field f, std::uint64_t n) {
    std::array<char, 32> digits{};
    std::snprintf(digits.data(), digits.size(), "%0*llo", static_cast<int>(f.length - 1),
                  static_cast<unsigned long long>(n));
    text(f, {digits.data(), f.length});
  }
  /// Counted with spaces in its place.
  void sum() {
    text(tar_place::checksum, "       ");
    text({tar_place::checksum.at + tar_place::checksum.length, 1}, " ");
    number(tar_place::checksum, std::accumulate(bytes_.begin(), bytes_.end(), std::uint64_t{0}));
  }
  const auto& get() const { return bytes_; }

private:
  std::array<std::uint8_t, tar_block> bytes_{};
};

bool fits_header(const tar_entry& e) {
  return e.modified >= 0 && static_cast<std::uint64_t>(e.modified) <= largest_tar_number;
}

void add_tar_block(bytes& to, char type, const tar_entry& e, std::uint64_t length) {
  tar_header h;
  h.text(tar_place::name, e.path);
  h.number(tar_place::mode, e.mode);
  h.number(tar_place::user, 0);
  h.number(tar_place::group, 0);
  h.number(tar_place::size, length <= largest_tar_number ? length : 0);
  h.number(tar_place::modified, fits_header(e) ? static_cast<std::uint64_t>(e.modified) : 0);
  h.text(tar_place::type, {&type, 1});
  h.text(tar_place::link, e.target);
  h.text(tar_place::magic, {"ustar\00000", tar_place::magic.length});
  h.sum();
  to.insert(to.end(), h.get().begin(), h.get().end());
}

/// "-1.5" is half a second more than a second before 1970.
std::string pax_time(const tar_entry& e) {
  const bool before = e.modified < 0 && e.nanoseconds != 0;
  const auto seconds = before ? e.modified + 1 : e.modified;
  const auto rest = before ? second_in_ns - e.nanoseconds : e.nanoseconds;
  auto digits = std::to_string(second_in_ns + rest);
  return (before && seconds == 0 ? "-" : "") + std::to_string(seconds) + (rest == 0 ? "" : "." + digits.substr(1));
}

/// "27 path=a/long/name/of/a/file\n": its length counts its own digits.
std::string pax_record(std::string_view key, std::string_view value) {
  auto rest = key.size() + value.size() + 3;
  auto length = rest + std::to_string(rest).size();
  length = rest + std::to_string(length).size();
  return std::to_string(length) + " " + std::string{key} + "=" + std::string{value} + "\n";
}

} // namespace

void add_tar_header(bytes& to, const tar_entry& e) {
  std::string more;
  if (e.path.size() > longest_tar_name)
    more += pax_record("path", e.path);
  if (e.target.size() > longest_tar_name)
    more += pax_record("linkpath", e.target);
  if (e.size > largest_tar_number)
    more += pax_record("size", std::to_string(e.size));
  if (e.nanoseconds != 0 || !fits_header(e))
    more += pax_record("mtime", pax_time(e));
  if (!more.empty()) {
    add_tar_block(to, pax_type, {tar_entry::kind::file, "PaxHeader", 0, {}, 0644, e.modified}, more.size());
    to.insert(to.end(), more.begin(), more.end());
    add_tar_padding(to, more.size());
  }
  add_tar_block(to, static_cast<char>(e.type), e, e.size);
}

void add_tar_padding(bytes& to, std::uint64_t file_size) {
  to.resize(to.size() + (tar_block - file_size % tar_block) % tar_block);
}

} // namespace weir
