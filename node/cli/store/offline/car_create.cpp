// car create: files and folders into one CAR with the bytes of `ipfs dag
// export`, or into pieces in a folder.
#include "adapters/json/writer.hpp"
#include "messages/types/units.hpp"
#include "node/cli/progress.hpp"
#include "node/cli/store/downloads/output.hpp"
#include "node/cli/store/offline/import_options.hpp"
#include "node/cli/store/offline/tools.hpp"
#include "storage/import/dag_order.hpp"
#include "storage/import/named_source.hpp"
#include "storage/import/piece_set.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/support/data_folder_guard.hpp"

#include <unistd.h>

namespace weir::cli {

namespace {

namespace fs = std::filesystem;

/// Beside a CAR on standard output, on standard error.
void say(context& c, const fs::path& file, const built_car& car) {
  const bool beside = file == "-";
  auto piece = piece_cid_v1(car.commp.root).text();
  if (!c.json()) {
    auto text = car.root.text() + "  " + piece + "  " + file.string();
    return beside ? c.note(text) : c.line(text);
  }
  json::writer w;
  w.begin_object().member("file", file.string()).member("root", car.root.text()).member("size", car.size);
  w.member("blocks", car.blocks).member("pieceCid", piece).member("pieceCidV2", piece_cid_v2(car.commp).text());
  w.member("pieceSize", car.commp.padded_size).end_object();
  beside ? c.note(w.take()) : c.object(w.take());
}

result<unixfs::imported> import_any(const std::string& path, block_sink& sink, const tree_import_options& options) {
  return path == "-" ? import_stream(STDIN_FILENO, sink, options) : import_tree(path, sink, options);
}

/// The CAR into a pipe; its commP on the way.
result<built_car> write_to_pipe(const cid& root, block_source& blocks, whole_output& out) {
  commp_stream commp;
  car_writer car{[&](bytes_view data) {
    commp.update(data);
    return out.write(data);
  }};
  WEIR_CHECK(write_car(root, blocks, car));
  return built_car{root, car.size(), car.blocks(), commp.finish()};
}

status into_file(context& c, tree_import_options options, progress& bar) {
  const auto out = output_name(c.given());
  WEIR_CHECK(check_output(c.given()));
  WEIR_TRY(auto folder, waiting_folder(out));
  WEIR_TRY(auto blocks, spilled_blocks::create(folder));
  options.memory = blocks.get();
  if (struct stat info; (out == "-" ? ::fstat(STDOUT_FILENO, &info) : ::stat(out.c_str(), &info)) == 0)
    options.not_this = {info.st_dev, info.st_ino};
  bar.start_unmeasured("reading", [&] { return c.argument(0) == "-" ? 0 : measure_tree(c.argument(0), options); });
  options.go_on = [&](const import_progress& p) {
    bar.update(p.bytes);
    return status{};
  };
  WEIR_TRY(auto made, import_any(c.argument(0), *blocks, options));
  WEIR_CHECK(blocks->finish());
  bar.start("writing", blocks->bytes_held());
  WEIR_TRY(auto file, whole_output::open(out, c.given().has("force")));
  auto go_on = [&](std::uint64_t done) {
    bar.update(done);
    return status{};
  };
  auto car =
      file->part().empty() ? write_to_pipe(made.id, *blocks, *file) : export_car(made.id, *blocks, file->part(), go_on);
  if (!car)
    return car.error();
  WEIR_CHECK(file->finish());
  bar.finish();
  say(c, out, *car);
  return {};
}

status into_pieces(context& c, tree_import_options import, progress& bar) {
  if (c.argument(0) == "-" || resolve_source(c.argument(0)).value_or({}).is_stream)
    return fail(errc::usage, "Pieces cannot be made from a pipe, which cannot be reread after an interruption. Write "
                             "one CAR with -o FILE.car.");
  const fs::path folder{c.given().get("output")};
  piece_set_options options{.import = std::move(import), .replace = c.given().has("force")};
  if (c.given().has("piece-size")) {
    WEIR_TRY(options.piece_size, parse_size(c.given().get("piece-size")));
  }
  options.import.go_on = [&](const import_progress& p) {
    bar.update(p.bytes);
    return status{};
  };
  bar.start_unmeasured("packing", [&] { return measure_tree(c.argument(0), options.import); });
  WEIR_TRY(auto made, import_to_pieces(c.argument(0), folder, options));
  bar.finish();
  if (made.resumed > 0)
    c.note(std::to_string(made.resumed) + " pieces were reused from an earlier run.");
  for (const auto& p : made.pieces)
    say(c, folder / (p.id.text() + ".car"), p.car);
  c.note("root " + made.whole.id.text());
  return {};
}

result<int> create(context& c) {
  const auto& g = c.given();
  WEIR_TRY(auto options, import_options_of(g));
  auto out = g.get("output");
  if (out.empty())
    return fail(errc::usage, "The output path is required. Pass -o FILE.car, or -o DIR for pieces.");
  std::error_code hidden; // whoever may not look gets to know it when the file is made
  const bool pieces = g.has("piece-size") || out.back() == '/' || fs::is_directory(out, hidden);
  options.on_passed_over = [&c](const std::string& path) { c.note(path + " is the output and is left out."); };
  options.on_left_out = [&c](const std::string& note) { c.note(note); };
  if (c.argument(0) != "-")
    WEIR_CHECK(check_outside_data_folders(c.argument(0)));
  say_left_out(c, c.argument(0), options);
  progress bar{c.err(), error_is_terminal() && !c.json()};
  return c.done(pieces ? into_pieces(c, std::move(options), bar) : into_file(c, std::move(options), bar));
}

} // namespace

std::vector<command> car_create_commands() {
  auto options = import_option_table();
  options.push_back(
      {"output", "FILE|-|DIR", "one CAR (- is standard output), or a folder for pieces named by piece CID; required"});
  options.push_back({"force", "", "overwrite an existing file, or the pieces of another unfinished run"});
  options.push_back({"piece-size", "SIZE", "padded piece size, a power of two (default: 32GiB)"});
  return {{"car create PATH|-", "Pack files into one CAR or into pieces. An interrupted run of pieces resumes.",
           "photos -o pieces/ --piece-size 32GiB", create, std::move(options)}};
}

} // namespace weir::cli
