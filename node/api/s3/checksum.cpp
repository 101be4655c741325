#include "node/api/s3/checksum.hpp"

#include "storage/hash/digest.hpp"
#include "storage/hash/md5.hpp"
#include "storage/hash/sha1.hpp"
#include "storage/support/checksum.hpp"

#include <cstring>
#include <memory>

#include <endian.h>
#include <zlib.h>

namespace weir::api::s3 {

namespace {

constexpr std::uint64_t nvme_polynomial = 0x9a6c9329ac4bc9b5;

/// CRC-64/NVME, eight bytes at a time. No library of Debian 12 has this polynomial.
std::uint64_t crc64_nvme(bytes_view data, std::uint64_t before) {
  static const auto tables = [] {
    std::array<std::array<std::uint64_t, 256>, 8> made{};
    for (std::size_t byte = 0; byte < 256; ++byte) {
      std::uint64_t crc = byte;
      for (auto& table : made) {
        for (int bit = 0; bit < 8; ++bit)
          crc = (crc >> 1) ^ ((crc & 1) * nvme_polynomial);
        table[byte] = crc;
      }
    }
    return made;
  }();
  auto crc = ~before;
  for (; data.size() >= 8; data = data.subspan(8)) {
    std::uint64_t w = 0;
    std::memcpy(&w, data.data(), 8);
    w = le64toh(w) ^ crc;
    crc = tables[7][w & 255] ^ tables[6][w >> 8 & 255] ^ tables[5][w >> 16 & 255] ^ tables[4][w >> 24 & 255]
          ^ tables[3][w >> 32 & 255] ^ tables[2][w >> 40 & 255] ^ tables[1][w >> 48 & 255] ^ tables[0][w >> 56];
  }
  for (const auto byte : data)
    crc = (crc >> 8) ^ tables[0][(crc ^ byte) & 255];
  return ~crc;
}

std::uint32_t crc32_ieee(bytes_view data, std::uint32_t before) {
  return data.empty() ? before : static_cast<std::uint32_t>(::crc32_z(before, data.data(), data.size()));
}

template <class Word>
running_checksum start_crc(Word (*extend)(bytes_view, Word)) {
  auto crc = std::make_shared<Word>(0);
  auto finish = [crc] {
    bytes out(sizeof(Word));
    for (std::size_t i = 0; i < out.size(); ++i)
      out[out.size() - 1 - i] = static_cast<std::uint8_t>(*crc >> (8 * i));
    return out;
  };
  return {[crc, extend](bytes_view data) { *crc = extend(data, *crc); }, finish};
}

template <class Stream, class Finish>
running_checksum start_hash(Stream stream, Finish finish) {
  auto state = std::make_shared<Stream>(std::move(stream));
  return {[state](bytes_view data) { state->update(data); }, [state, finish] { return finish(*state); }};
}

} // namespace

running_checksum start_checksum(std::string_view header) {
  if (header.ends_with("crc32"))
    return start_crc(crc32_ieee);
  if (header.ends_with("crc32c"))
    return start_crc(crc32c);
  if (header.ends_with("crc64nvme"))
    return start_crc(crc64_nvme);
  if (header.ends_with("sha1"))
    return start_hash(sha1_stream{}, [](sha1_stream& hash) { return to_bytes(hash.finish()); });
  if (header.ends_with("md5"))
    return start_hash(md5_stream{}, [](md5_stream& hash) { return to_bytes(hash.current()); });
  return start_hash(*hash_stream::create(header.ends_with("sha512") ? hash_code::sha2_512 : hash_code::sha2_256),
                    [](hash_stream& hash) { return to_bytes(hash.finish().view()); });
}

/// Appending n bytes multiplies a CRC by x^(8n) modulo its polynomial. The bits are reflected: the highest one is x^0.
bytes combine_crcs(std::string_view header, bytes_view first, bytes_view second, std::uint64_t second_size) {
  const bool is_wide = header.ends_with("crc64nvme");
  const std::uint64_t polynomial = is_wide ? nvme_polynomial : header.ends_with("crc32c") ? 0x82f63b78 : 0xedb88320;
  const std::uint64_t one = std::uint64_t{1} << (is_wide ? 63 : 31);
  const auto multiply = [&](std::uint64_t a, std::uint64_t b) {
    std::uint64_t product = 0;
    for (auto bit = one; bit != 0; bit >>= 1, b = (b >> 1) ^ ((b & 1) * polynomial))
      product ^= (a & bit) != 0 ? b : 0;
    return product;
  };
  std::uint64_t crc = 0;
  for (const auto byte : first)
    crc = crc << 8 | byte;
  for (auto power = one >> 8; second_size != 0; second_size >>= 1, power = multiply(power, power))
    if ((second_size & 1) != 0)
      crc = multiply(crc, power);
  auto out = to_bytes(second);
  for (auto byte = out.rbegin(); byte != out.rend(); ++byte, crc >>= 8)
    *byte ^= static_cast<std::uint8_t>(crc);
  return out;
}

} // namespace weir::api::s3
