#pragma once
// Divides the price and the bytes of a piece's deals among its contents, by their size. A piece belongs to the
// contents that it was packed for, and not to later versions that reuse their blocks.
#include "messages/types/records.hpp"
#include "node/operations/resolve/resolved_name.hpp"
#include "storage/records/reader.hpp"

#include <cstdint>
#include <map>
#include <utility>

namespace weir::api {

class price_share {
public:
  /// With `claims_reused`, a content also gets the pieces whose blocks it reuses, as if their own versions were gone.
  /// Without it, that applies only to a piece that has no other of the added contents, so that the shares add up.
  explicit price_share(const records::reader& state, bool claims_reused = false)
      : state_{state}, claims_reused_{claims_reused} {}

  /// Adds `count` contents of the set that has `c`.
  status add(const content& c, std::uint64_t count, std::uint64_t dag_size);
  /// The same for one of their places.
  status add_place(const content& c, std::uint64_t count, std::uint64_t dag_size, const placement& place);

  /// Sets the fields of `cost`, except those of old versions.
  status write_to(name_summary& summary) const;
  /// The share of the pieces' payloads, which is what one copy has.
  result<std::uint64_t> payload_size() const;

private:
  struct weights {
    std::uint64_t own = 0, reused = 0;
  };

  result<bool> is_reused(const content& c, const placement& place) const;
  std::uint64_t weight_of(const weights& added) const;
  result<std::uint64_t> total_weight(const cid& piece_id) const;

  const records::reader& state_;
  bool claims_reused_;
  /// By the piece and, for deals that are made for one content, by that content.
  std::map<std::pair<cid, content_id>, weights> weights_;
};

} // namespace weir::api
