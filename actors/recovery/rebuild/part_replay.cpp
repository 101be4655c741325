#include "actors/recovery/rebuild/part_replay.hpp"

#include "actors/recovery/rebuild/batch_writer.hpp"
#include "actors/recovery/rebuild/rebuild.hpp"
#include "storage/support/crash_point.hpp"
#include "storage/support/file.hpp"

#include <algorithm>
#include <fcntl.h>

namespace weir::recovery {

namespace {

status store_extra_item(const std::filesystem::path& folder, extra_kind kind, std::string_view name, bytes_view data,
                        bool continues) {
  const bool is_key = kind == extra_kind::ipns_key;
  const std::filesystem::path relative{std::string{name} + (is_key ? ".key" : "")};
  const auto is_step = [](const std::filesystem::path& part) { return !part.empty() && part != "." && part != ".."; };
  if (name.empty() || relative.is_absolute() || !std::ranges::all_of(relative, is_step))
    return fail(errc::invalid_path, "The catalog has a file with an invalid name.", std::string{name});
  auto path = folder / (is_key ? "ipns" : "datasets");
  for (const auto& part : relative) {
    WEIR_CHECK(make_folder(path, 0700));
    path /= part;
  }
  if (!continues)
    return write_file_durably(path, data, 0600);
  WEIR_TRY(const auto file, open_descriptor(path, O_WRONLY | O_APPEND));
  WEIR_CHECK(write_all(file.get(), data, path));
  return sync_file(file.get(), path);
}

} // namespace

result<std::unique_ptr<records::record_store>> replay_parts(const sources& from, remote_pieces& pieces,
                                                            const std::vector<cid>& order,
                                                            const std::filesystem::path& folder) {
  for (const auto* name : rebuilt_folders)
    if (std::error_code code; std::filesystem::remove_all(folder / name, code), code)
      return os_error(code.value(), "The folder could not be removed", folder / name);
  WEIR_TRY(auto store, records::record_store::open(folder / "records"));
  batch_writer writer{*store, from.time};
  part_visitor visitor;
  std::string open_file; // a large file is several items in a row with the same name
  visitor.row = [&](const mutation& row) {
    open_file.clear();
    return writer.add_row(row);
  };
  visitor.extra = [&](extra_kind kind, std::string_view name, bytes_view data) {
    return store_extra_item(folder, kind, name, data, std::exchange(open_file, name) == name);
  };
  for (std::size_t i = 0; i < order.size(); ++i) {
    from.progress("Applying part " + std::to_string(i + 1) + " of " + std::to_string(order.size()) + " of the catalog");
    WEIR_CHECK(pieces.read(pieces.carrier(order[i]), visitor));
    WEIR_CHECK(writer.commit());
    crash_point("recover.part_applied");
  }
  return store;
}

} // namespace weir::recovery
