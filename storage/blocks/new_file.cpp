#include "storage/blocks/new_file.hpp"

#include <utility>

namespace weir {

new_file::~new_file() {
  if (std::exchange(out_, nullptr))
    (void)remove_file(unfinished_);
}

result<new_file> new_file::create(std::filesystem::path file) {
  new_file made{std::move(file)};
  WEIR_TRY(made.out_, stream_file::create(made.unfinished_, [](std::uint64_t, bytes_view) {}));
  return made;
}

status new_file::append(bytes_view data) {
  size_ += data.size();
  return out_->append(data);
}

status new_file::finish() {
  WEIR_CHECK(out_->finish());
  WEIR_CHECK(rename_file(unfinished_, file_));
  out_.reset();
  return sync_folder(file_.parent_path());
}

} // namespace weir
