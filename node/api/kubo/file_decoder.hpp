#pragma once
// The multipart body of a command that imports files. It is decoded on the importer's thread.
#include "adapters/http/multipart.hpp"
#include "node/api/kubo/command.hpp"
#include "node/api/streams/body_import.hpp"

namespace weir::api::kubo {

class file_decoder : public body_decoder {
public:
  /// Call it before `feed`.
  void set_boundary(std::string_view boundary);
  status feed(bytes_view data) override;
  status finish() override;

  std::string output;     ///< JSON lines that have not been sent yet
  std::vector<cid> roots; ///< to be pinned

protected:
  virtual status begin_part(const http::multipart_part& part) = 0;
  virtual status part_data(bytes_view data) = 0;
  virtual status end_part() = 0;
  virtual status end_body() { return {}; }
  /// errc::too_large after 100,000 roots.
  status add_root(const cid& root);

private:
  std::unique_ptr<http::multipart_parser> parser_;
  bool has_part_ = false;
};

/// Each part is a CAR.
class cars_decoder : public file_decoder {
public:
  explicit cars_decoder(block_sink& sink) : cars{sink} {}
  car_decoder cars;

private:
  status begin_part(const http::multipart_part& /* part */) override { return {}; }
  status part_data(bytes_view data) override { return cars.feed(data); }
  status end_part() override { return cars.finish(); }
};

/// One entry in the response of `add`.
struct added_file {
  std::string name;
  std::string cid;        ///< empty in a progress report
  std::uint64_t size = 0; ///< of the DAG; in a progress report the bytes read so far
  bool is_car = false;    ///< its line has the size as a number
};
std::string added_line(const added_file& file);

/// What a front end decides about `add`, besides the command's options.
struct add_settings {
  bool pin = true;
  bool trickle = false;                                              ///< the default of the option `trickle`
  bool has_file_mode = true;                                         ///< the option `mode` is that of the files
  std::function<std::string(const added_file&)> format = added_line; ///< runs on the importer's thread
};

/// The decoder of `add`, with the command's options. `sink` outlives its use.
result<std::shared_ptr<file_decoder>> make_adder(const command& c, block_sink& sink, add_settings settings);

/// Decodes the request's body and ends when the blocks are durable. The decoder's output is held back as long as it is
/// under 1 MiB, so that an error can have its own status and a client need not read while it sends. With `eager` it is
/// sent as it comes. Behind a proxy, up to 16 MiB are held in any case. The caller sends the rest.
task<nothing> import_files(const command& c, const std::shared_ptr<block_import>& blocks,
                           const std::shared_ptr<file_decoder>& decoder, bool eager);

/// For a handler whose `work` ends the response: an error of it fails the command.
status run_import(const command& c, task<nothing> work);

} // namespace weir::api::kubo
