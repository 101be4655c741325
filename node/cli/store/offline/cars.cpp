// car ls, index; commp.
#include "adapters/json/writer.hpp"
#include "node/cli/store/downloads/output.hpp"
#include "node/cli/store/offline/car_facts.hpp"
#include "node/cli/store/offline/input.hpp"
#include "node/cli/store/offline/tools.hpp"
#include "storage/car/car_file.hpp"
#include "storage/pieces/piece_cid.hpp"

namespace weir::cli {

namespace {

int list(context& c) {
  auto show = [&](const cid& id, bytes_view block, const car_position& where) -> status {
    if (!c.json()) {
      c.line(id.text() + "  " + std::to_string(block.size()));
      return {};
    }
    json::writer w;
    w.begin_object().member("cid", id.text()).member("size", block.size());
    w.member("offset", where.offset).end_object();
    c.object(w.take());
    return {};
  };
  auto read = read_cars(c.argument(0), show, {.verify = false});
  if (read && read->blocks == 0)
    return c.fail(fail(errc::not_found, "The CAR has a header but no blocks.", c.argument(0)));
  return c.done(read);
}

status index_to(const parsed& given, const std::string& out, car_index_format format) {
  WEIR_CHECK(check_output(given));
  WEIR_TRY(auto file, whole_output::open(out, given.has("force")));
  if (file->part().empty())
    return fail(errc::unsupported, "The output must be a regular file, not a pipe or a device.", out);
  WEIR_CHECK(write_car_v2(given.arguments[0], file->part(), format));
  return file->finish();
}

int index_car(context& c) {
  auto out = output_name(c.given());
  if (out.empty())
    return c.fail(fail(errc::usage, "The output path is required. Pass -o FILE.car."));
  auto format = c.given().get("format") == "sorted" ? car_index_format::sorted : car_index_format::multihash_sorted;
  auto done = index_to(c.given(), out, format);
  if (done && c.json())
    c.object(json::writer{}.begin_object().member("file", out).end_object().take());
  return c.done(done);
}

result<int> commp(context& c) {
  commp_stream stream;
  bool first = true;
  auto read = each_part(c.argument(0), [&](bytes_view data) {
    if (std::exchange(first, false) && is_car_v2(data))
      c.note("This is a CAR version 2, and the piece CID is that of the whole file. `weir offline manifest` gives the "
             "one of its version 1 payload.");
    stream.update(data);
    return status{};
  });
  WEIR_CHECK(read);
  auto made = stream.finish();
  WEIR_CHECK(fit_piece_size(c.given(), made));
  auto id = piece_cid_v1(made.root).text();
  if (!c.json()) {
    c.line(id + "  " + std::to_string(made.padded_size) + "  " + c.argument(0));
    return 0;
  }
  json::writer w;
  w.begin_object().member("file", c.argument(0)).member("pieceCid", id);
  w.member("pieceCidV2", piece_cid_v2(made).text()).member("pieceSize", made.padded_size);
  w.member("payloadSize", made.payload_size).end_object();
  c.object(w.take());
  return 0;
}

} // namespace

std::vector<command> car_commands() {
  return {
      {"car ls FILE|-", "List the blocks of a CAR or piece.", "data.car", list},
      {"car index FILE",
       "Write an indexed CARv2.",
       "data.car -o indexed.car",
       index_car,
       {{"output", "FILE", "file to write; required"},
        force_option,
        {"format", "NAME", "index format (default: multihash-sorted)", false, {"sorted", "multihash-sorted"}}}},
      {"commp FILE|-",
       "Print the piece CID of a file.",
       "data.car",
       commp,
       {{"piece-size", "SIZE", "pad to this piece size, a power of two"}}},
  };
}

} // namespace weir::cli
