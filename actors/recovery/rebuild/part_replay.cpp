#include "actors/recovery/rebuild/part_replay.hpp"

#include "actors/recovery/rebuild/batch_writer.hpp"
#include "actors/recovery/rebuild/rebuild.hpp"
#include "storage/support/crash_point.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

status write_extra_file(const std::filesystem::path& folder, extra_kind kind, std::string_view name, bytes_view data) {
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
  return write_file_durably(path, data, 0600);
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
  visitor.row = [&writer](const mutation& row) { return writer.add_row(row); };
  visitor.extra = [&folder](extra_kind kind, std::string_view name, bytes_view data) {
    return write_extra_file(folder, kind, name, data);
  };
  for (std::size_t i = 0; i < order.size(); ++i) {
    from.progress("Applying part " + std::to_string(i + 1) + " of " + std::to_string(order.size()) + " of the catalog");
    WEIR_CHECK(pieces.read(pieces.all().at(order[i]), visitor));
    WEIR_CHECK(writer.commit());
    crash_point("recover.part_applied");
  }
  return store;
}

} // namespace weir::recovery
