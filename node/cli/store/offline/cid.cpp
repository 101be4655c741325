// cid: what `ipfs add` would say, without storing anything.
#include "adapters/json/writer.hpp"
#include "node/cli/store/offline/import_options.hpp"
#include "node/cli/store/offline/tools.hpp"

#include <unistd.h>

namespace weir::cli {

namespace {

class no_blocks : public block_sink {
  status write(const cid&, bytes_view) override { return {}; }
};

result<int> cid_of_paths(context& c) {
  WEIR_TRY(auto options, import_options_of(c.given()));
  options.on_left_out = [&c](const std::string& note) { c.note(note); };
  for (const auto& path : c.given().arguments) {
    no_blocks nowhere;
    say_left_out(c, path, options);
    WEIR_TRY(auto made,
             path == "-" ? import_stream(STDIN_FILENO, nowhere, options) : import_tree(path, nowhere, options));
    if (!c.json()) {
      c.line(made.id.text() + "  " + path);
      continue;
    }
    json::writer w;
    w.begin_object().member("path", path).member("cid", made.id.text()).member("size", made.size);
    w.member("dagSize", made.dag_size).member("blocks", made.blocks).end_object();
    c.object(w.take());
  }
  return 0;
}

} // namespace

std::vector<command> cid_commands() {
  return {{"cid PATH…|-",
           "Compute the CIDs of files and folders without storing them. Takes the options of `ipfs add`.",
           "--profile unixfs-v0-2015 photos", cid_of_paths, import_option_table()}};
}

} // namespace weir::cli
