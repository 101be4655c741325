#include "node/cli/store/downloads/output_room.hpp"

#include "adapters/json/writer.hpp"
#include "node/operations/store/file_system.hpp"

#include <algorithm>

namespace weir::cli {

namespace output_rooms {

/// With this much to spare, `keep-free` acts in time by itself.
constexpr std::uint64_t ample_room = 4ULL << 30;
/// The free space is measured again after this much, because other programs write too.
constexpr std::uint64_t min_step = 1 << 20, max_step = 256 << 20;
constexpr std::uint64_t block_size = 4096;
/// The node holds each request for 15 seconds.
constexpr int max_requests = 40;

} // namespace output_rooms

void output_room::begin_file(client& node, const std::filesystem::path& file, std::uint64_t size) {
  size += output_rooms::block_size;
  const std::lock_guard lock{mutex_};
  open_ += size;
  if (size <= spare_) {
    spare_ -= size;
    return;
  }
  if (std::error_code missing; !is_enabled_ || file == "-" || std::filesystem::is_other(file, missing))
    return;
  const auto room = make_room(node, file.has_parent_path() ? file.parent_path() : ".");
  spare_ = std::clamp(room - std::min(room, open_), output_rooms::min_step, output_rooms::max_step);
}

void output_room::end_file(std::uint64_t size) {
  const std::lock_guard lock{mutex_};
  open_ -= size + output_rooms::block_size;
}

std::uint64_t output_room::make_room(client& node, const std::filesystem::path& folder) {
  std::error_code code;
  if (const auto free = std::filesystem::space(folder, code).available;
      code || free >= open_ + output_rooms::ample_room)
    return free;
  json::writer body;
  body.begin_object().member("size", open_ + output_rooms::min_step).member("fileSystem", api::file_system_of(folder));
  const auto text = body.end_object().take();
  for (int i = 0; i < output_rooms::max_requests; ++i) {
    const auto answer = node.send("POST", "/store/room", text).value_or({}); // only the operator may ask
    is_enabled_ = answer["offloads"].boolean();
    if (!answer["pending"].boolean())
      return answer["room"].u64().value_or(0);
  }
  return 0;
}

} // namespace weir::cli
