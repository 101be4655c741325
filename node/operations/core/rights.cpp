#include "node/operations/core/rights.hpp"

namespace weir::api {

result<bool> may_replace(const context& c, const collection_id& collection, const std::string& path) {
  if (authorize(c.who, allow::writer))
    return true;
  WEIR_TRY(const auto entry, c.newest()->find<collection_entry>({collection, path}));
  if (entry)
    return fail(errc::forbidden, "An upload-only API key cannot replace a file. Use a key of the level `user`.", path);
  return false;
}

} // namespace weir::api
