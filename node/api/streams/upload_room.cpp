#include "node/api/streams/upload_room.hpp"

#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/holdings/room_requests.hpp"
#include "node/api/streams/upload_pump.hpp"

namespace weir::api {

task<nothing> check_disk_room(const context& c, std::uint64_t size) {
  if (size <= upload_pump::small_size) // it is admitted as a whole
    return nothing{};
  const auto shelf = c.node->actors.shelf.lock();
  const auto room = shelf ? shelf->ledger().disk().check_upload(size) : status{};
  if (room || !is_disk_wait(room.error()))
    return to_result(room);
  return c.ask(check_upload_room{size});
}

} // namespace weir::api
