// The commands that write blocks: add, block put, dag put and dag import. As in Kubo, the blocks are public, and stay
// until the next garbage collection unless they are pinned.
#include "node/api/kubo/file_decoder.hpp"
#include "node/api/kubo/public_pins.hpp"
#include "node/operations/dag/codecs.hpp"
#include "storage/hash/block_cid.hpp"

namespace weir::api::kubo {

namespace imports {

task<nothing> pin_root(const command& c, const pin_request& request) {
  if (!c.http.x->open())
    return fail(errc::cancelled);
  return pin_publicly(c.http, request);
}

/// The import stays open until the last pin is made, which protects the blocks from garbage collection.
task<nothing> import_and_pin(command c, std::shared_ptr<block_import> blocks, std::shared_ptr<file_decoder> decoder,
                             bool eager = false) {
  WEIR_AWAIT_CHECK(import_files(c, blocks, decoder, eager));
  for (const auto& root : decoder->roots)
    WEIR_AWAIT_CHECK(pin_root(c, {root, c.option("pin-name").value_or("")}));
  c.finish(std::move(decoder->output));
  co_return nothing{};
}

status add(const command& c) {
  WEIR_TRY(const bool only_hash, c.flag("only-hash", false, "n"));
  WEIR_TRY(const bool pin, c.flag("pin", true));
  WEIR_TRY(const bool progress, c.flag("progress", false, "p"));
  const auto blocks =
      std::make_shared<block_import>(c.http, only_hash ? import_mode::hash_only : import_mode::public_blocks);
  WEIR_TRY(const auto adder, make_adder(c, blocks->sink(), {.pin = pin && !only_hash}));
  return run_import(c, import_and_pin(c, blocks, adder, progress));
}

/// Stores each part as one block.
class block_decoder : public file_decoder {
public:
  explicit block_decoder(block_sink& sink) : sink_{sink} {}

  cid_format format;
  std::optional<std::uint64_t> input_codec; ///< of `dag put`, which converts each part to the format's codec
  std::int64_t digest_size = -1;            ///< that the client expects; -1 is any
  cid_encoder encode;
  bool pin = false;

private:
  static error too_large() {
    return fail(errc::too_large, "The block is too large.", {}, std::to_string(max_block_size) + " bytes");
  }

  status begin_part(const http::multipart_part&) override {
    block_.clear();
    return {};
  }

  status part_data(bytes_view data) override {
    if (block_.size() + data.size() > (input_codec ? 2 : 1) * max_block_size)
      return too_large();
    block_.insert(block_.end(), data.begin(), data.end());
    return {};
  }

  status end_part() override {
    if (input_codec) {
      WEIR_TRY(const auto value, decode_value(*input_codec, block_));
      WEIR_TRY(block_, encode_value(format.codec, value));
    }
    if (block_.size() > max_block_size)
      return too_large();
    WEIR_TRY(const auto id, cid_of(format, block_));
    if (digest_size >= 0 && digest_size != std::ssize(id.digest()))
      return fail(errc::invalid_argument, "Hashes cannot be truncated or extended. Remove the option `mhlen`.");
    WEIR_CHECK(sink_.put(id, block_));
    output += json_line(input_codec ? json::object({{"Cid", json_link(id.text())}})
                                    : json::object({{"Key", encode(id)}, {"Size", block_.size()}}));
    return pin ? add_root(id) : status{};
  }

  block_sink& sink_;
  bytes block_;
};

status block_put(const command& c) {
  const auto blocks = std::make_shared<block_import>(c.http, import_mode::public_blocks);
  const auto decoder = std::make_shared<block_decoder>(blocks->sink());
  const auto legacy = c.option("format", "f").value_or("");
  const auto name = legacy.empty()                           ? c.option("cid-codec").value_or("raw")
                    : legacy == "v0" || legacy == "protobuf" ? "dag-pb"
                    : legacy == "cbor"                       ? "dag-cbor"
                                                             : legacy;
  decoder->format.version = legacy == "v0" ? 0 : 1;
  decoder->encode = c.encode;
  WEIR_TRY(decoder->format.codec, parse_codec(name));
  WEIR_TRY(decoder->format.hash, parse_hash(c.option("mhtype").value_or("sha2-256")));
  WEIR_TRY(decoder->digest_size, c.number("mhlen", -1));
  WEIR_TRY(decoder->pin, c.flag("pin"));
  return run_import(c, import_and_pin(c, blocks, decoder));
}

status dag_put(const command& c) {
  const auto blocks = std::make_shared<block_import>(c.http, import_mode::public_blocks);
  const auto decoder = std::make_shared<block_decoder>(blocks->sink());
  WEIR_TRY(decoder->input_codec, parse_codec(c.option("input-codec").value_or("dag-json")));
  WEIR_TRY(decoder->format.codec, parse_codec(c.option("store-codec").value_or("dag-cbor")));
  WEIR_TRY(decoder->format.hash, parse_hash(c.option("hash").value_or("sha2-256")));
  WEIR_TRY(decoder->pin, c.flag("pin"));
  return run_import(c, import_and_pin(c, blocks, decoder));
}

std::string root_line(const cid& root, const std::string& problem) {
  return json_line(json::object({{"Root", json::object({{"Cid", json_link(root.text())}, {"PinErrorMsg", problem}})}}));
}

std::string stats_line(const car_decoder& cars) {
  const auto counts = json::object({{"BlockCount", cars.blocks}, {"BlockBytesCount", cars.block_bytes}});
  return json_line(json::object({{"Stats", counts}}));
}

task<nothing> import_cars(command c) {
  WEIR_CO_TRY(const bool partial, c.flag("local-only"));
  WEIR_CO_TRY(const bool pin_roots, c.flag("pin-roots", !partial));
  WEIR_CO_TRY(const bool stats, c.flag("stats"));
  const auto blocks = std::make_shared<block_import>(c.http, import_mode::public_blocks);
  const auto decoder = std::make_shared<cars_decoder>(blocks->sink());
  WEIR_AWAIT_CHECK(import_files(c, blocks, decoder, false));
  const auto& cars = decoder->cars;
  // A root that cannot be pinned is reported in its line, and does not stop the others.
  for (const auto& root : std::span{cars.roots}.first(pin_roots ? cars.roots.size() : 0)) {
    WEIR_AWAIT_RESULT(const auto pinned, pin_root(c, {root}));
    decoder->output += root_line(root, pinned ? "" : error_text(pinned.error()));
  }
  c.finish(decoder->output + (stats ? stats_line(cars) : ""));
  co_return nothing{};
}

status dag_import(const command& c) {
  return run_import(c, import_cars(c));
}

} // namespace imports

command_table import_commands() {
  // Some clients repeat the file names as arguments, which Kubo ignores.
  return {
      {"add", imports::add, allow::writer, 0, many_arguments, body_use::stream},
      {"block/put", imports::block_put, allow::writer, 0, many_arguments, body_use::stream},
      {"dag/put", imports::dag_put, allow::writer, 0, many_arguments, body_use::stream},
      {"dag/import", imports::dag_import, allow::writer, 0, many_arguments, body_use::stream},
  };
}

} // namespace weir::api::kubo
