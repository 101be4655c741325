#include "actors/queue/folder_notes.hpp"

#include "storage/datasets/source_folder.hpp"

namespace weir::queue {

void folder_notes::add(folder_sync::remark what, const std::string& source, const std::string& inside) {
  using folder_sync::remark;
  constexpr std::size_t max_left_out_bytes = 1000;
  if (what == remark::special_file)
    count("sockets, pipes or devices were skipped", inside);
  else if (what == remark::skipped_link)
    count("symbolic links were skipped", inside);
  else if (what == remark::dropped_attributes)
    count("have extended attributes that are not stored", inside);
  else if (what == remark::cache)
    count("caches were left out", inside);
  else if (left_out_.size() < max_left_out_bytes)
    left_out_ += " " + folder_sync::left_out_note(what, datasets::printable_path(source + "/" + inside));
  else
    count("more file systems or data folders were left out", inside);
}

void folder_notes::count(const std::string& what, const std::string& example) {
  auto& noted = counts_[what];
  noted = {noted.first + 1, datasets::printable_path(example)};
}

std::string folder_notes::text() const {
  std::string text;
  for (const auto& [what, noted] : counts_)
    text.append(" " + std::to_string(noted.first) + " ").append(what).append(", such as " + noted.second + ".");
  return text + left_out_;
}

} // namespace weir::queue
