// Imports files or a CAR and pins the result, for /add and for the IPFS proxy.
#include "messages/types/text.hpp"
#include "node/api/cluster/rest.hpp"
#include "node/api/kubo/file_decoder.hpp"

namespace weir::api::cluster_rest {

using cluster::replicated_object;
using kubo::json_line;

class car_parts : public kubo::cars_decoder {
public:
  using cars_decoder::cars_decoder;

private:
  status end_body() override {
    if (cars.roots.size() != 1)
      return fail(errc::invalid_argument, "The CAR must have exactly one root.", std::to_string(cars.roots.size()));
    const auto text = cars.roots.front().text();
    output = json_line(json::object({{"Name", text}, {"Hash", text}, {"Size", cars.block_bytes}}));
    return add_root(cars.roots.front());
  }
};

/// The import stays open until the copies exist, which protects its blocks from garbage collection.
task<nothing> import_and_replicate(command c, std::shared_ptr<block_import> blocks,
                                   std::shared_ptr<kubo::file_decoder> decoder, bool pin, cluster_pin_request request) {
  WEIR_AWAIT_CHECK(import_files(c, blocks, decoder, false));
  for (const auto& root : std::span{decoder->roots}.first(pin ? decoder->roots.size() : 0)) {
    if (!c.http.x->open())
      co_return fail(errc::cancelled);
    request.cid = root;
    WEIR_AWAIT(const auto added, add_cluster_pin(c.http, request));
    WEIR_AWAIT_CHECK(await_acknowledged(c.http, added.id));
  }
  const auto rest = decoder->output.empty() ? "" : c.rewrite(decoder->output);
  c.finish(rest + c.rewrite({}));
  co_return nothing{};
}

status add_and_pin(const command& given, bool pin, const std::function<std::string(const std::string&)>& format) {
  auto c = given;
  const auto formatter = std::make_shared<std::function<std::string(const std::string&)>>(format);
  c.rewrite = [formatter](const std::string& lines) { return (*formatter)(lines); };
  WEIR_TRY(auto request, pin_options_of(c));
  WEIR_TRY(const bool local, c.flag("local"));
  if (c.cluster_errors) { // the adder would take the pin's mode for that of the files
    auto& params = c.http.x->request().params;
    for (const auto& [name, value] : std::exchange(params, {}))
      if (name != "mode")
        params.add(name, value);
  }
  // A Kubo daemon and a user's fetch cannot ask members for blocks, so the first copy is made here.
  const auto& cluster = *c.http.node->cluster;
  if (local || !c.http.who.admin || !cluster.settings.ipfs_api.empty())
    request.members.insert(request.members.begin(), cluster.self);
  const auto kind = c.option("format").value_or("");
  if (!kind.empty() && kind != "unixfs" && kind != "car")
    return fail(errc::invalid_argument, "`format` must be unixfs or car.", kind);
  const auto blocks = std::make_shared<block_import>(c.http, import_mode::public_blocks);
  WEIR_TRY(const auto decoder, kind == "car"
                                   ? std::shared_ptr<kubo::file_decoder>{std::make_shared<car_parts>(blocks->sink())}
                                   : make_adder(c, blocks->sink(), true));
  return run_import(c, import_and_replicate(c, blocks, decoder, pin, std::move(request)));
}

status add_files(const command& c) {
  WEIR_TRY(const bool shard, c.flag("shard"));
  if (shard)
    return fail(errc::unsupported, "Weir does not shard a DAG over several members.");
  const auto layout = c.option("layout").value_or("");
  if (layout == "trickle")
    c.http.x->request().params.add("trickle", "true");
  else if (!layout.empty() && layout != "balanced")
    return fail(errc::invalid_argument, "`layout` must be balanced or trickle.", layout);
  WEIR_TRY(const bool no_pin, c.flag("no-pin"));
  WEIR_TRY(const bool streamed, c.flag("stream-channels", true));
  // The last call has an empty text. Without stream-channels the response is one array.
  auto format = [streamed, first = true](const std::string& lines) mutable {
    std::string out;
    for (const auto& line : split_at(lines, '\n')) {
      const auto added = json::parse(line).value_or({});
      const auto size = json::parse(added["Size"].string()).value_or({});
      const auto item =
          json::object({{"name", added["Name"]}, {"cid", added["Hash"]}, {"size", size}, {"bytes", added["Bytes"]}});
      out += streamed ? json_line(item) : (std::exchange(first, false) ? "[" : ",") + item.dump();
    }
    return !lines.empty() || streamed ? out : first ? "[]\n" : "]\n";
  };
  return add_and_pin(c, !no_pin, format);
}

} // namespace weir::api::cluster_rest
