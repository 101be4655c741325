#pragma once
#include "storage/records/codec.hpp"

#include <optional>

namespace weir::records {

/// Encodes a record as the release that had `version` did. Fields that were added later are left out.
template <class R>
std::string encode_as_version(const R& record, std::uint32_t version) {
  wire_writer out;
  out.number(version);
  detail::encoder visitor{out, version};
  R::fields(record, visitor);
  return out.take();
}

/// The same, or nothing if a field that was added later differs from its default.
template <class R>
std::optional<std::string> encode_as_version_without_loss(const R& record, std::uint32_t version) {
  auto encoded = encode_as_version(record, version);
  const auto reread = decode<R>(encoded);
  return reread && encode(*reread) == encode(record) ? std::optional{std::move(encoded)} : std::nullopt;
}

} // namespace weir::records
