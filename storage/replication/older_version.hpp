#pragma once
#include "storage/records/codec.hpp"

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

} // namespace weir::records
