// dag get, stat, export, import: the DAG of a content at a running node. What
// the node gives is checked here once more.
#include "adapters/json/writer.hpp"
#include "node/cli/filecoin/placement.hpp"
#include "node/cli/progress.hpp"
#include "node/cli/store/add_tree.hpp"
#include "node/cli/store/downloads/output.hpp"
#include "node/cli/store/offline/car_facts.hpp"
#include "node/cli/store/offline/car_input.hpp"
#include "node/cli/store/offline/input.hpp"
#include "node/cli/store/upload.hpp"
#include "node/cli/support/first_block.hpp"
#include "node/cli/tree_walk.hpp"
#include "storage/car/car_parser.hpp"
#include "storage/car/dag_stream.hpp"
#include "storage/ipld/dag_json.hpp"
#include "storage/ipld/node_value.hpp"
#include "storage/ipld/path.hpp"
#include "storage/support/file.hpp"

#include <fcntl.h>
#include <filesystem>
#include <unistd.h>

namespace weir::cli {

namespace {

namespace fs = std::filesystem;

/// "/contents/ID" or "/contents/CID" of what the argument names, and the path inside it.
struct wanted_dag {
  std::string base;
  query where;
};
wanted_dag dag_of(const context& c) {
  auto named = take_apart(c.argument(0));
  return {"/contents/" + coded(named.name), {{"path", named.path}, {"from", c.given().get("from")}}};
}

/// Gets the block in which a path ends. `inside` receives the rest of the path, which names a value in that block.
result<block_of_dag> block_at(context& c, std::string& inside) {
  auto dag = dag_of(c);
  auto& path = dag.where.front().second;
  for (;;) {
    auto block = first_block(c.node(), dag.base, dag.where);
    if (block || block.error().code != errc::invalid_path || path.empty() || c.given().has("raw"))
      return block;
    const auto slash = path.rfind('/');
    inside.insert(0, "/" + path.substr(slash + 1));
    path.erase(slash == path.npos ? 0 : slash);
  }
}

result<int> get_block(context& c) {
  std::string inside;
  WEIR_TRY(const auto block, block_at(c, inside));
  if (c.given().has("raw")) {
    c.out() << as_text(block.data) << std::flush;
    return 0;
  }
  WEIR_TRY(const auto decoded, ipld::decode_node(block.id, block.data));
  const auto* value = &decoded;
  std::string_view rest = inside;
  for (auto name = ipld::take_name(rest); value != nullptr && !name.empty(); name = ipld::take_name(rest))
    value = ipld::child_of(*value, name);
  if (value == nullptr)
    return fail(errc::invalid_path, "The block " + block.id.text() + " has no value at this path.", inside);
  WEIR_TRY(auto text, ipld::display_dag_json(*value));
  c.object(text);
  return 0;
}

result<int> dag_stat(context& c) {
  auto dag = dag_of(c);
  return as_fields(c, {"GET", dag.base + "/dag", dag.where, {}});
}

struct exported {
  cid root;
  std::uint64_t blocks = 0, bytes = 0;
};

/// The whole CAR, checked on its way to `sink`.
result<exported> export_to(context& c, const byte_sink& sink, progress& bar) {
  auto dag = dag_of(c);
  exported out;
  car_parser parser{[](const cid&, bytes_view, const car_position&) { return status{}; }};
  bar.start("exporting", 0);
  WEIR_CHECK(c.node().download(dag.base + "/car" + query_text(dag.where), [&](bytes_view data) -> status {
    WEIR_CHECK(parser.feed(data));
    bar.update(out.bytes += data.size());
    return sink(data);
  }));
  WEIR_CHECK(parser.finish());
  if (!parser.roots() || parser.roots()->size() != 1)
    return fail(errc::malformed, "The node returned a CAR without a root.");
  out.root = parser.roots()->front();
  out.blocks = parser.blocks();
  return out;
}

result<int> export_dag(context& c) {
  auto out = output_name(c.given());
  if (out.empty())
    return fail(errc::usage, "The output path is required. Pass -o FILE.car, or -o - for standard output.");
  progress bar{c.err(), error_is_terminal() && !c.json()};
  WEIR_TRY(auto file, whole_output::open(out, c.given().has("force")));
  const byte_sink write = [&](bytes_view data) { return file->write(data); };
  WEIR_TRY(const auto made, export_to(c, write, bar));
  WEIR_CHECK(file->finish());
  bar.finish(counted(made.blocks, "block") + ", verified");
  json::writer w;
  w.begin_object().member("file", out).member("root", made.root.text()).member("blocks", made.blocks);
  w.member("size", made.bytes).end_object();
  if (out == "-")
    c.json() ? c.note(w.take()) : void();
  else
    c.json() ? c.object(w.take()) : c.line(made.root.text() + "  " + out);
  return 0;
}

/// The bytes of a CAR, or of the one that a folder's CARs make together.
class car_bytes {
public:
  status open(context& c, const std::string& path) {
    path_ = path;
    WEIR_TRY(root_, root_option(c));
    std::error_code unknown;
    if (path == "-")
      return {};
    if (fs::is_directory(path, unknown) || has_several(path))
      return join(c);
    WEIR_TRY(file_, open_descriptor(path, O_RDONLY));
    if (auto bytes = fs::file_size(path, unknown); !unknown)
      size_ = bytes;
    return {};
  }
  /// Empty if the node is to determine it.
  const cid& root() const { return root_; }
  const std::optional<std::uint64_t>& size() const { return size_; }
  result<std::size_t> read(std::span<std::uint8_t> into) {
    return joined_ ? joined_->read(into) : read_some(path_ == "-" ? STDIN_FILENO : file_.get(), into, path_);
  }

private:
  /// A piece: one of its contents is meant. A piece whose index is damaged is searched for its blocks.
  static bool has_several(const std::string& path) {
    std::error_code unknown;
    if (!fs::is_regular_file(path, unknown))
      return false;
    auto cars = cars_in(path);
    return cars && (cars->size() > 1 || !scan_car(path, cars->front(), [](const car_entry&) { return status{}; }));
  }

  status join(context& c) {
    WEIR_TRY(pieces_, open_cars(c, path_, {}));
    WEIR_TRY(auto root, root_of(c, pieces_));
    auto whole = measure_car(root, *pieces_.blocks);
    if (!whole && whole.error().code == errc::not_found)
      return fail(errc::not_found,
                  "A block of the DAG is in none of the CARs. Add the missing CAR, or salvage the whole files with "
                  "`weir car extract`.",
                  whole.error().value);
    if (!whole)
      return whole.error();
    size_ = whole->bytes;
    root_ = root;
    joined_.emplace(root, *pieces_.blocks);
    return {};
  }

  std::string path_;
  cid root_;
  file_descriptor file_;
  opened_cars pieces_;
  std::optional<dag_stream> joined_;
  std::optional<std::uint64_t> size_;
};

result<int> import_dag(context& c) {
  const auto& path = c.argument(0);
  WEIR_TRY(auto wish, upload_request(c, path == "-" ? "import" : one_line(fs::path{path}.stem().string())));
  progress bar{c.err(), error_is_terminal() && !c.json()};
  car_bytes car;
  WEIR_CHECK(car.open(c, c.argument(0)));
  upload sent{c.node()};
  WEIR_CHECK(sent.open(wish));
  bar.start("importing", car.size().value_or(0));
  std::uint64_t done = 0;
  auto source = [&](std::span<std::uint8_t> into) -> result<std::size_t> {
    WEIR_TRY(auto n, car.read(into));
    bar.update(done += n);
    return n;
  };
  const auto root = car.root().empty() ? std::string{} : car.root().text();
  WEIR_TRY(auto taken, c.node().put(sent.path() + "/car" + query_text({{"root", root}}), car.size(), source));
  if (!root.empty() && cid::parse(taken["cid"].text).value_or({}) != car.root())
    return fail(errc::unsupported, "The node does not support --root and chose another root. Upgrade it.",
                taken["cid"].text);
  for (const auto& warning : taken["warnings"].items)
    c.note(warning.text);
  WEIR_TRY(const auto made, sent.commit());
  bar.finish(made["blocks"].string() + " blocks");
  return c.print(made, fill("{cid}  {name}", made));
}

} // namespace

std::vector<command> dag_commands() {
  return {
      {"dag get CID[/PATH]",
       "Print a DAG node as DAG-JSON.",
       "bafy…/photos",
       get_block,
       {{"raw", "", "print the block's bytes instead"}, from_option}},
      {"dag stat CID[/PATH]", "Count the blocks and bytes of a DAG.", "bafy…/photos --json", dag_stat, {from_option}},
      {"dag export CID[/PATH]",
       "Export a DAG as a CAR, verifying every block. The bytes equal those of `ipfs dag export`.",
       "bafy… -o photos.car",
       export_dag,
       {{"output", "FILE|-", "file to write, or - for standard output; required"}, force_option, from_option}},
      {"dag import FILE|DIR|-", "Import a CAR, a piece or a folder of CARs as one content, verifying every block.",
       "photos.car --bucket photos", import_dag,
       upload_options({{"root", "CID", "the root to import; needed when the blocks do not determine one"}})},
  };
}

} // namespace weir::cli
