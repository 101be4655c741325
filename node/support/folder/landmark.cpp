#include "node/support/folder/landmark.hpp"

#include "messages/support/log.hpp"
#include "storage/support/checksum.hpp"
#include "storage/support/file.hpp"

#include <sstream>

namespace weir {

namespace {

std::string landmark_lines(const tipset& final) {
  auto text = std::to_string(final.height.value) + "\n";
  for (const auto& id : final.cids)
    text += id.text() + "\n";
  return text;
}

std::string with_landmark_sum(const std::string& lines) {
  return lines + "sum " + std::to_string(crc32c(as_bytes(lines))) + "\n";
}

} // namespace

result<tipset> load_landmark(const std::filesystem::path& data) {
  WEIR_TRY(const auto text, read_small_file(data / "landmark"));
  std::istringstream words{text};
  tipset found;
  words >> found.height.value;
  for (std::string word; words >> word;)
    if (auto id = cid::parse(word))
      found.cids.push_back(*std::move(id));
  const auto lines = landmark_lines(found);
  if (found.cids.empty() || (text != lines && text != with_landmark_sum(lines)))
    return fail(errc::corrupt, "The file is damaged.", (data / "landmark").string());
  return found;
}

tipset read_landmark(const std::filesystem::path& data) {
  const auto found = load_landmark(data);
  if (!found && found.error().code != errc::not_found)
    spdlog::warn("cannot read the chain checkpoint, so the current chain is accepted: {}", to_string(found.error()));
  return found.value_or({});
}

void write_landmark(const std::filesystem::path& data, const tipset& final) {
  if (auto kept = write_file_durably(data / "landmark", as_bytes(with_landmark_sum(landmark_lines(final)))); !kept)
    spdlog::warn("cannot save the chain checkpoint (file `landmark`): {}", to_string(kept.error()));
}

} // namespace weir
