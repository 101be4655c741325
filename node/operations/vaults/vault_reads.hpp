#pragma once
// Answers the API's reads of names and files from a vault, in the calling process and as the operator. The node's own
// operations answer wherever they need only records. Thread-safe.
#include "actors/recovery/browse/vault_reader.hpp"

namespace weir::api {

struct services;

class vault_reads {
public:
  explicit vault_reads(std::shared_ptr<recovery::vault_reader> vault);

  /// `target` is the path below /api/v1 with its query. Returns JSON. errc::unsupported for a read that needs a node.
  result<std::string> get(const std::string& target) const;
  /// Serves /contents/ID/data/PATH, from `offset` on.
  status download(const std::string& target, std::uint64_t offset, const byte_sink& sink) const;

private:
  std::shared_ptr<services> node_;
};

} // namespace weir::api
