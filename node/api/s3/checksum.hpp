#pragma once
// The checksums of the x-amz-checksum- headers.
#include "messages/types/bytes.hpp"

#include <array>
#include <functional>

namespace weir::api::s3 {

struct checksum_kind {
  std::string_view header;  ///< "x-amz-checksum-crc32"
  std::string_view element; ///< "ChecksumCRC32", in XML
};

inline constexpr auto checksum_kinds = std::to_array<checksum_kind>({
    {"x-amz-checksum-crc32", "ChecksumCRC32"},
    {"x-amz-checksum-crc32c", "ChecksumCRC32C"},
    {"x-amz-checksum-crc64nvme", "ChecksumCRC64NVME"},
    {"x-amz-checksum-sha1", "ChecksumSHA1"},
    {"x-amz-checksum-sha256", "ChecksumSHA256"},
    {"x-amz-checksum-sha512", "ChecksumSHA512"},
    {"x-amz-checksum-md5", "ChecksumMD5"},
});

struct running_checksum {
  std::function<void(bytes_view)> update;
  std::function<bytes()> finish; ///< once; a CRC is in big-endian order
};

/// `header` is one of `checksum_kinds`.
running_checksum start_checksum(std::string_view header);

/// The CRC of two byte strings one after the other, from their CRCs. `header` names one of the CRCs.
bytes combine_crcs(std::string_view header, bytes_view first, bytes_view second, std::uint64_t second_size);

} // namespace weir::api::s3
