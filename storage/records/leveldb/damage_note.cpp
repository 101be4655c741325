#include "storage/records/leveldb/damage_note.hpp"

#include "storage/support/file.hpp"

namespace weir::records {

damage_note::damage_note(const std::filesystem::path& folder) : path_{folder / file_name} {
  if (std::error_code ignored; !std::filesystem::exists(path_, ignored))
    return;
  const auto text = read_small_file(path_).value_or({});
  const auto line_end = text.find('\n');
  found_ = line_end == text.npos ? damage{"store", "A read has failed."}
                                 : damage{text.substr(0, line_end), text.substr(line_end + 1)};
  is_set_ = true;
}

std::optional<damage> damage_note::get() const {
  if (!is_set_)
    return std::nullopt;
  const std::lock_guard guard{lock_};
  return found_;
}

void damage_note::set(const damage& found) {
  const std::lock_guard guard{lock_};
  if (!is_set_.exchange(true))
    found_ = found;
  if (std::error_code ignored; !std::filesystem::exists(path_, ignored))
    std::ignore = write_file_durably(path_, as_bytes(found_.where + "\n" + found_.what));
}

void damage_note::clear() {
  const std::lock_guard guard{lock_};
  is_set_ = false;
  std::ignore = remove_file(path_);
}

} // namespace weir::records
