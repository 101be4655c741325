// car extract: files and folders out of a CAR or a piece, which may be anyone's.
#include "adapters/json/writer.hpp"
#include "node/cli/datasets/extract_dataset.hpp"
#include "node/cli/store/downloads/target_check.hpp"
#include "node/cli/store/downloads/tree_writer.hpp"
#include "node/cli/store/offline/car_input.hpp"
#include "node/cli/store/offline/tools.hpp"
#include "storage/import/dag_order.hpp"
#include "storage/unixfs/any_node.hpp"
#include "storage/unixfs/file_reader.hpp"

#include <filesystem>

namespace weir::cli {

namespace {

namespace fs = std::filesystem;

/// Walks a UnixFS tree and passes its entries to a `tree_writer`. A lost entry of a folder does not stop the others.
class tree_extraction {
public:
  tree_extraction(context& c, block_source& blocks, output_sync& disks)
      : writer{c, write_style::extraction, disks}, c_{c}, blocks_{blocks}, tree_{blocks} {}

  /// Writes to `out`, or under `name` in it if it is a folder and the node is not. Returns that path.
  result<fs::path> run(const unixfs::node_info& node, const std::string& name, const fs::path& out) {
    std::error_code missing;
    const bool into = fs::is_directory(out, missing), is_folder = node.kind == unixfs::node_kind::directory;
    const output_path to{.path = into && !is_folder ? out / name : out, .is_named = true};
    if (is_folder) { // with a slash at its end, a link to a folder is that folder
      const auto walk = [&](const stored_tree::visitor& visit) { return list(node.id, out, {}, 1, visit); };
      WEIR_CHECK(into ? writer.check_folder(out / "", walk) : writer.make_folder(to));
      entries_ = 0;
      WEIR_CHECK(fill_folder(node, to, 1));
    } else if (node.kind == unixfs::node_kind::file && !into) {
      WEIR_CHECK(copy_file(node, to));
    } else {
      WEIR_TRY(const auto parent, tree_writer::open_folder({.path = to.path.parent_path(), .is_named = true}));
      WEIR_CHECK(write(node, to.path.filename(), {to.path, parent.get()}, 0));
    }
    return to.path;
  }

  tree_writer writer;
  std::uint64_t written_bytes = 0, lost = 0;
  std::vector<std::string> first_lost_paths;

private:
  static constexpr std::size_t max_lost_paths = 1000, read_size = 1 << 20;

  static tree_entry entry_of(const unixfs::node_info& node, const fs::path& path = {}) {
    if (node.kind == unixfs::node_kind::symlink)
      return {path, entry_type::link, node.target.size()};
    return {path, node.kind == unixfs::node_kind::file ? entry_type::file : entry_type::folder, node.size, node.attr};
  }

  /// Whether the data are at fault, as opposed to the disk or a limit.
  static bool is_loss(const error& e) {
    return e.code == errc::not_found || e.code == errc::corrupt || e.code == errc::malformed
           || e.code == errc::unsupported || e.code == errc::invalid_path || e.code == errc::precondition;
  }

  status report_loss(const std::string& path, const status& written) {
    if (written || !is_loss(written.error()))
      return written;
    c_.note("lost " + path + "  " + to_string(written.error()));
    if (++lost <= max_lost_paths)
      first_lost_paths.push_back(path);
    return count(path, 0);
  }

  status count(const std::string& path, std::size_t depth) {
    if (constexpr unixfs::tree_limits limits; ++entries_ > limits.entries || depth > limits.depth)
      return fail(errc::too_large, "The tree has too many entries, or is too deep.", path);
    return {};
  }

  /// Skips what is lost, which `fill_folder` reports.
  status list(const cid& id, const fs::path& out, const fs::path& path, std::size_t depth,
              const stored_tree::visitor& visit) {
    const auto visit_child = [&](const unixfs::directory_link& link) -> status {
      WEIR_CHECK(count(out / path / link.name, depth));
      if (!unixfs::is_safe_name(link.name))
        return {};
      WEIR_TRY(const auto child, tree_.stat(link.id));
      WEIR_TRY(const bool enter, visit(entry_of(child, path / link.name)));
      return enter ? list(child.id, out, path / link.name, depth + 1, visit) : status{};
    };
    const auto skip_loss = [](const status& s) { return s || is_loss(s.error()) ? status{} : s; };
    return tree_.list(
        id, [&](const auto& link) { return skip_loss(visit_child(link)); }, skip_loss);
  }

  status write(const unixfs::node_info& node, const std::string& name, const output_path& to, std::size_t depth) {
    if (!unixfs::is_safe_name(name))
      return fail(errc::invalid_path, "The CAR has an entry whose name is not a valid file name.", printable(name));
    if (node.kind == unixfs::node_kind::file)
      return copy_file(node, to);
    if (node.kind == unixfs::node_kind::symlink)
      return writer.write_link(entry_of(node), to, node.target);
    WEIR_CHECK(writer.make_folder(to));
    return fill_folder(node, to, depth + 1);
  }

  /// `depth` is that of the folder's entries.
  status fill_folder(const unixfs::node_info& node, const output_path& at, std::size_t depth) {
    WEIR_TRY(const auto folder, tree_writer::open_folder(at));
    std::vector<std::pair<std::string, cid>> links; // without their targets, of which a few blocks can make many
    const auto write_child = [&](const unixfs::directory_link& link) -> status {
      WEIR_CHECK(count(at.path, depth));
      WEIR_TRY(const auto child, tree_.stat(link.id));
      if (child.kind != unixfs::node_kind::symlink)
        return write(child, link.name, {at.path / link.name, folder.get()}, depth);
      links.emplace_back(link.name, link.id);
      return check_target_size(child.target.size(), at.path / link.name);
    };
    WEIR_CHECK(tree_.list(
        node.id, [&](const auto& link) { return report_loss(at.path.native() + "/" + link.name, write_child(link)); },
        [&](const error& shard) { return report_loss(at.path / "*", shard); }));
    for (const auto& [name, id] : links) {
      WEIR_TRY(const auto child, tree_.stat(id));
      WEIR_CHECK(report_loss(at.path / name, write(child, name, {at.path / name, folder.get()}, depth)));
    }
    writer.attributes().apply(folder.get(), entry_of(node));
    return {};
  }

  status copy_file(const unixfs::node_info& node, const output_path& to) {
    std::uint64_t copied = 0;
    WEIR_CHECK(writer.write_file(entry_of(node), to, [&](const byte_sink& sink) -> status {
      if (node.size == 0)
        return {};
      WEIR_TRY(auto reader, unixfs::file_reader::open(blocks_, node.id));
      for (;;) {
        WEIR_TRY(const auto part, reader->next(read_size));
        if (part.empty())
          return {};
        WEIR_CHECK(sink(part));
        copied += part.size();
      }
    }));
    written_bytes += copied;
    return {};
  }

  context& c_;
  block_source& blocks_;
  unixfs::tree_reader tree_;
  std::uint64_t entries_ = 0;
};

/// Writes one node and reports it: each lost path on standard error, then the result. Returns the exit status.
/// It syncs before it reports, unless the caller passes `shared` to sync several nodes at once.
int write_and_report(context& c, block_source& blocks, const unixfs::node_info& node, const std::string& name,
                     const fs::path& out, output_sync* shared = nullptr) {
  output_sync own;
  tree_extraction made{c, blocks, shared != nullptr ? *shared : own};
  const auto at = made.run(node, name, out);
  if (const auto synced = own.finish(at ? status{} : at.error()); !synced)
    return c.fail(synced.error());
  const bool beside = out == "-"; // standard output has the file itself
  if (c.json()) {
    json::writer w;
    w.begin_object().member("root", node.id.text()).member("path", at->string());
    w.member("files", made.writer.files()).member("bytes", made.written_bytes).member("lost", made.lost);
    w.key("lostPaths").begin_array();
    for (const auto& path : made.first_lost_paths)
      w.value(path);
    w.end_array().end_object();
    beside ? c.note(w.take()) : c.object(w.take());
  } else if (!beside) {
    c.line(node.id.text() + "  " + at->string());
  }
  if (made.lost == 0)
    return 0;
  return c.fail(fail(errc::corrupt, "Not everything could be extracted. Lost paths: " + std::to_string(made.lost)
                                        + ". Complete files written: " + std::to_string(made.writer.files()) + "."));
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

result<int> extract_root(context& c, block_source& blocks, const cid& root, const fs::path& folder,
                         output_sync& disks) {
  WEIR_TRY(auto node, unixfs::stat_any(blocks, root));
  if (node.unixfs)
    return write_and_report(c, blocks, node, {}, folder / root.text(), &disks);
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
  output_sync disks;
  int worst = std::max(cars.damage.empty() ? 0 : 1, extract_datasets(c, cars, roots, out, disks));
  for (const auto& root : roots) {
    auto written = extract_root(c, *cars.blocks, root, out, disks);
    if (!written)
      written.error().message = (out / root.text()).string() + ": " + written.error().message;
    worst = std::max(worst, written ? *written : c.fail(written.error()));
  }
  WEIR_CHECK(disks.finish());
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
