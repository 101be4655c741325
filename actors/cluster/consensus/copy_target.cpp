#include "actors/cluster/consensus/copy_target.hpp"

#include "storage/support/file.hpp"

namespace weir::cluster {

constexpr const char* copy_target_file = "copy-target";

result<revision> read_copy_target(const std::filesystem::path& records) {
  const auto text = read_small_file(records / copy_target_file);
  if (!text && text.error().code != errc::not_found)
    return text.error();
  return revision{text ? std::strtoull(text->c_str(), nullptr, 10) : 0};
}

status write_copy_target(const std::filesystem::path& records, revision target) {
  return write_file_durably(records / copy_target_file, as_bytes(std::to_string(target.value)));
}

} // namespace weir::cluster
