#include "node/runtime/landmark.hpp"

#include "messages/support/log.hpp"
#include "storage/support/file.hpp"

#include <sstream>

namespace weir {

tipset read_landmark(const std::filesystem::path& data) {
  auto text = read_small_file(data / "landmark");
  std::istringstream lines{text ? *text : std::string{}};
  tipset found;
  lines >> found.height.value;
  for (std::string line; lines >> line;)
    if (auto id = cid::parse(line))
      found.cids.push_back(*std::move(id));
  return found;
}

void write_landmark(const std::filesystem::path& data, const tipset& final) {
  auto text = std::to_string(final.height.value) + "\n";
  for (auto& id : final.cids)
    text += id.text() + "\n";
  if (auto kept = write_file_durably(data / "landmark", as_bytes(text)); !kept)
    spdlog::warn("cannot save the chain checkpoint (file `landmark`): {}", to_string(kept.error()));
}

} // namespace weir
