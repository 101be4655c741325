// piece aggregate: FRC-0058 without a node.
#include "adapters/json/writer.hpp"
#include "messages/types/units.hpp"
#include "node/cli/store/downloads/output.hpp"
#include "node/cli/store/offline/tools.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/pieces/piece_file.hpp"
#include "storage/support/file.hpp"
#include "storage/support/steady_file.hpp"

#include <fcntl.h>
#include <filesystem>
#include <unistd.h>

namespace weir::cli {

namespace {

namespace fs = std::filesystem;

result<segment_source> source_of(const std::string& path) {
  WEIR_TRY(const auto opened, steady_file::open(path)); // the size decides the layout, so it must be known
  return segment_source{opened.size(), [path](const byte_sink& sink) -> status {
                          WEIR_TRY(auto file, open_descriptor(path, O_RDONLY));
                          bytes buffer(1 << 20);
                          for (std::uint64_t at = 0;;) {
                            WEIR_TRY(auto n, read_at(file.get(), buffer, at, path));
                            if (n == 0)
                              return {};
                            WEIR_CHECK(sink(bytes_view{buffer}.first(n)));
                            at += n;
                          }
                        }};
}

result<written_piece> aggregate_files(const parsed& given, fs::path& out) {
  std::vector<segment_source> sources;
  for (const auto& path : given.arguments) {
    WEIR_TRY(auto source, source_of(path));
    sources.push_back(std::move(source));
  }
  piece_limits limits;
  if (given.has("piece-size")) {
    WEIR_TRY(limits.least, parse_size(given.get("piece-size")));
  }
  out = given.has("output") ? output_name(given) : ".";
  std::error_code hidden; // whoever may not look gets to know it when the file is made
  const bool folder = !out.has_filename() || fs::is_directory(out, hidden);
  if (folder && !fs::create_directories(out, hidden) && hidden)
    return os_error(hidden.value(), "The folder cannot be created.", out.string());
  if (!folder)
    WEIR_CHECK(check_output(given));
  WEIR_TRY(auto file, folder ? whole_output::inside(out / "piece", true) : whole_output::open(out, given.has("force")));
  if (file->part().empty())
    return fail(errc::unsupported, "The output must be a regular file, not a pipe or a device.", out.string());
  WEIR_TRY(auto made, write_piece_file(file->part(), sources, limits));
  if (folder) {
    file->call(made.id.text() + ".piece");
    out /= made.id.text() + ".piece";
  }
  WEIR_CHECK(file->finish());
  return made;
}

result<int> make_aggregate(context& c) {
  fs::path out;
  WEIR_TRY(const auto made, aggregate_files(c.given(), out));
  if (!c.json()) {
    c.line(made.id.text() + "  " + out.string());
    return 0;
  }
  json::writer w;
  w.begin_object().member("file", out.string()).member("pieceCid", made.id.text());
  w.member("pieceSize", made.padded_size).key("segments").begin_array();
  for (std::size_t i = 0; i < made.segments.size(); ++i) {
    const auto& s = made.segments[i];
    w.begin_object().member("file", c.argument(i)).member("pieceCid", piece_cid_v1(s.root).text());
    w.member("pieceSize", s.padded_size).member("offset", s.offset).member("length", s.length).end_object();
  }
  w.end_array().end_object();
  c.object(w.take());
  return 0;
}

} // namespace

std::vector<command> piece_commands() {
  return {{"piece aggregate FILE…",
           "Combine files into one indexed piece (FRC-0058).",
           "a.car b.car -o pieces/",
           make_aggregate,
           {{"output", "FILE|DIR", "file to write, or a folder in which it is named by its piece CID (default: .)"},
            force_option,
            {"piece-size", "SIZE", "minimum piece size, a power of two"}}}};
}

} // namespace weir::cli
