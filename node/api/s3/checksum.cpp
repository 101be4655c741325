#include "node/api/s3/checksum.hpp"

#include "storage/hash/digest.hpp"
#include "storage/hash/sha1.hpp"
#include "storage/support/checksum.hpp"

#include <cstring>
#include <memory>

#include <endian.h>
#include <zlib.h>

namespace weir::api::s3 {

namespace {

/// CRC-64/NVME, eight bytes at a time. No library of Debian 12 has this polynomial.
std::uint64_t crc64_nvme(bytes_view data, std::uint64_t before) {
  static const auto tables = [] {
    std::array<std::array<std::uint64_t, 256>, 8> made{};
    for (std::size_t byte = 0; byte < 256; ++byte) {
      std::uint64_t crc = byte;
      for (auto& table : made) {
        for (int bit = 0; bit < 8; ++bit)
          crc = (crc >> 1) ^ ((crc & 1) * 0x9a6c9329ac4bc9b5);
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
  return start_hash(*hash_stream::create(hash_code::sha2_256),
                    [](hash_stream& hash) { return to_bytes(hash.finish().view()); });
}

} // namespace weir::api::s3
