// car extract: files and folders out of a CAR or a piece, which may be anyone's.
#include "adapters/json/writer.hpp"
#include "node/cli/datasets/extract_dataset.hpp"
#include "node/cli/tools/car_input.hpp"
#include "node/cli/tools/output.hpp"
#include "node/cli/tools/tools.hpp"
#include "node/cli/tools/tree_writer.hpp"
#include "storage/import/dag_order.hpp"
#include "storage/unixfs/any_node.hpp"

#include <filesystem>

namespace weir::cli {

namespace {

namespace fs = std::filesystem;

/// Writes one node and reports it: each lost path on standard error, then the result. Returns the exit status.
int write_and_report(context& c, block_source& blocks, const unixfs::node_info& node, const std::string& name,
                     const fs::path& out) {
  constexpr std::size_t max_json_paths = 1000;
  std::vector<std::string> lost_paths;
  const auto made =
      write_tree(blocks, node, name, out, c.given().has("force"), [&](const fs::path& at, const error& e) {
        c.note("lost " + at.string() + "  " + to_string(e));
        if (lost_paths.size() < max_json_paths)
          lost_paths.push_back(at.string());
      });
  if (!made)
    return c.fail(made.error());
  const bool beside = out == "-"; // standard output has the file itself
  if (c.json()) {
    json::writer w;
    w.begin_object().member("root", made->root.text()).member("path", made->at.string());
    w.member("files", made->files).member("bytes", made->bytes).member("lost", made->lost);
    w.key("lostPaths").begin_array();
    for (const auto& path : lost_paths)
      w.value(path);
    w.end_array().end_object();
    beside ? c.note(w.take()) : c.object(w.take());
  } else if (!beside) {
    c.line(made->root.text() + "  " + made->at.string());
  }
  if (made->lost == 0)
    return 0;
  return c.fail(fail(errc::corrupt, "Not everything could be extracted. Lost paths: " + std::to_string(made->lost)
                                        + ". Complete files written: " + std::to_string(made->files) + "."));
}

result<int> extract_one(context& c, const fs::path& out) {
  WEIR_TRY(auto folder, waiting_folder(out.string()));
  WEIR_TRY(auto cars, open_cars(c, c.argument(0), folder));
  auto root = root_of(c, cars);
  if (!root && root.error().code == errc::usage)
    root.error().message += " Pass --all to extract all of them.";
  if (!root) {
    const int exit_status = c.fail(root.error());
    return cars.damage.empty() ? exit_status : 1;
  }
  const auto path = c.given().arguments.size() > 1 ? c.argument(1) : std::string{};
  WEIR_TRY(auto node, unixfs::resolve_any(*cars.blocks, *root, path));
  if (!node.unixfs)
    return fail(errc::unsupported,
                "This DAG is not UnixFS, so it has no files. Name a path to a file in it, or use `weir dag import`.",
                node.id.text());
  if (out == "-" && node.kind == unixfs::node_kind::directory)
    return fail(errc::usage, "A folder cannot be written to standard output. Name a file in it, or pass -o DIR.");
  const auto slash = path.find_last_not_of('/');
  const auto name = slash == path.npos ? root->text() : fs::path{path.substr(0, slash + 1)}.filename().string();
  const int exit_status = write_and_report(c, *cars.blocks, node, name, out);
  // Damage may have destroyed data that no intact block names, unless the user chose a part and got all of it.
  const bool chose_part = !path.empty() || c.given().has("root");
  return exit_status == 0 && !chose_part && !cars.damage.empty() ? 1 : exit_status;
}

result<int> extract_root(context& c, block_source& blocks, const cid& root, const fs::path& folder) {
  WEIR_TRY(auto node, unixfs::stat_any(blocks, root));
  if (node.unixfs)
    return write_and_report(c, blocks, node, {}, folder / root.text());
  const auto path = folder / (root.text() + ".car");
  WEIR_TRY(auto file, whole_output::inside(path, c.given().has("force")));
  WEIR_TRY(auto car, export_car(root, blocks, file->part()));
  WEIR_CHECK(file->finish());
  json::writer w;
  w.begin_object().member("root", root.text()).member("path", path.string());
  w.member("files", std::uint64_t{1}).member("bytes", car.size).end_object();
  c.json() ? c.object(w.take()) : c.line(root.text() + "  " + path.string());
  return 0;
}

/// Of a piece that comes from a provider nobody may know what is in it. One that is damaged does not hold up the
/// others.
result<int> extract_all(context& c, const fs::path& out) {
  if (out == "-" || c.given().arguments.size() > 1 || c.given().has("root"))
    return fail(errc::usage, "--all needs -o DIR, and cannot be combined with a path or --root.");
  std::error_code failed;
  if (fs::create_directories(out, failed); failed)
    return fail(errc::io, "The folder cannot be created: " + failed.message(), out.string());
  WEIR_TRY(auto cars, open_cars(c, c.argument(0), out));
  auto roots = cars.graph.all_roots();
  if (roots.empty())
    return fail(errc::not_found, "The CAR has no blocks, so nothing was written.", c.argument(0));
  int worst = std::max(cars.damage.empty() ? 0 : 1, extract_datasets(c, cars, roots, out));
  for (const auto& root : roots) {
    auto written = extract_root(c, *cars.blocks, root, out);
    if (!written)
      written.error().message = (out / root.text()).string() + ": " + written.error().message;
    worst = std::max(worst, written ? *written : c.fail(written.error()));
  }
  return worst;
}

result<int> extract(context& c) {
  const fs::path out{output_name(c.given())};
  if (out.empty())
    return fail(errc::usage, "The output path is required. Pass -o OUT.");
  return c.given().has("all") ? extract_all(c, out) : extract_one(c, out);
}

} // namespace

std::vector<command> car_extract_commands() {
  return {{"car extract FILE|DIR|- [PATH]",
           "Extract files from a CAR, a piece or a folder of CARs, verifying every block.",
           "data.car photos/2024 -o photos",
           extract,
           {{"output", "OUT", "file or folder to write, or - for standard output; required"},
            {"root", "CID", "the root to extract; needed when the blocks do not determine one"},
            {"all", "",
             "extract every root to OUT/CID, or to OUT/CID.car if it is not UnixFS; a data set goes to OUT/INDEX_CID"},
            force_option}}};
}

} // namespace weir::cli
