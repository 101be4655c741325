#include "node/api/streams/upload_room.hpp"

#include "actors/holdings/disk_account.hpp"
#include "actors/holdings/pieces/shelf.hpp"
#include "node/api/streams/upload_pump.hpp"

namespace weir::api {

status check_disk_room(const services& node, std::uint64_t size) {
  if (size <= upload_pump::small_size) // it is admitted as a whole
    return {};
  const auto shelf = node.actors.shelf.lock();
  return shelf ? shelf->ledger().disk().check_upload(size) : status{};
}

} // namespace weir::api
