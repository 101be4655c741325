// Imports files or a CAR and pins the result, for /add and for the IPFS proxy.
#include "node/api/cluster/rest.hpp"

namespace weir::api::cluster_rest {

class car_parts : public kubo::cars_decoder {
public:
  car_parts(block_sink& sink, kubo::add_settings settings) : cars_decoder{sink}, settings_{std::move(settings)} {}

private:
  status end_body() override {
    if (cars.roots.size() != 1)
      return fail(errc::invalid_argument, "The CAR must have exactly one root.", std::to_string(cars.roots.size()));
    const auto text = cars.roots.front().text();
    output = settings_.format({text, text, cars.block_bytes, true});
    return settings_.pin ? add_root(cars.roots.front()) : status{};
  }

  kubo::add_settings settings_;
};

/// The import stays open until the copies exist, which protects its blocks from garbage collection.
task<nothing> import_and_replicate(command c, std::shared_ptr<block_import> blocks,
                                   std::shared_ptr<kubo::file_decoder> decoder, cluster_pin_request request,
                                   std::function<std::string()> suffix) {
  WEIR_AWAIT_CHECK(import_files(c, blocks, decoder, false));
  for (const auto& root : decoder->roots) {
    if (!c.http.x->open())
      co_return fail(errc::cancelled);
    request.cid = root;
    WEIR_AWAIT(const auto added, add_cluster_pin(c.http, request));
    WEIR_AWAIT_CHECK(await_acknowledged(c.http, added.id));
  }
  c.finish(decoder->output + (suffix ? suffix() : ""));
  co_return nothing{};
}

status add_and_pin(const command& c, const kubo::add_settings& settings, std::function<std::string()> suffix) {
  WEIR_TRY(auto request, pin_options_of(c));
  WEIR_TRY(const bool local, c.flag("local"));
  // A Kubo daemon and a user's fetch cannot ask members for blocks, so the first copy is made here.
  const auto& cluster = *c.http.node->cluster;
  if (local || !c.http.who.admin || !cluster.settings.ipfs_api.empty())
    request.members.insert(request.members.begin(), cluster.self);
  const auto kind = c.option("format").value_or("");
  if (!kind.empty() && kind != "unixfs" && kind != "car")
    return fail(errc::invalid_argument, "`format` must be unixfs or car.", kind);
  const auto blocks = std::make_shared<block_import>(c.http, import_mode::public_blocks);
  WEIR_TRY(const auto decoder,
           kind == "car" ? std::shared_ptr<kubo::file_decoder>{std::make_shared<car_parts>(blocks->sink(), settings)}
                         : make_adder(c, blocks->sink(), settings));
  return run_import(c, import_and_replicate(c, blocks, decoder, std::move(request), std::move(suffix)));
}

status add_files(const command& c) {
  WEIR_TRY(const bool shard, c.flag("shard"));
  if (shard)
    return fail(errc::unsupported, "Weir does not shard a DAG over several members.");
  const auto layout = c.option("layout").value_or("");
  if (!layout.empty() && layout != "balanced" && layout != "trickle")
    return fail(errc::invalid_argument, "`layout` must be balanced or trickle.", layout);
  WEIR_TRY(const bool no_pin, c.flag("no-pin"));
  WEIR_TRY(const bool streamed, c.flag("stream-channels", true));
  // Without stream-channels the response is one array.
  const auto has_items = std::make_shared<bool>(false);
  auto format = [streamed, has_items](const kubo::added_file& file) {
    auto item = json::object({{"name", file.name}, {"cid", file.cid}, {"size", file.size}, {"bytes", nullptr}});
    if (file.cid.empty())
      item = json::object({{"name", file.name}, {"cid", nullptr}, {"size", nullptr}, {"bytes", file.size}});
    return streamed ? kubo::json_line(item) : (std::exchange(*has_items, true) ? "," : "[") + item.dump();
  };
  auto suffix = [streamed, has_items] { return streamed ? "" : *has_items ? "]\n" : "[]\n"; };
  // Here `mode` is that of the pin.
  return add_and_pin(c, {.pin = !no_pin, .trickle = layout == "trickle", .has_file_mode = false, .format = format},
                     suffix);
}

} // namespace weir::api::cluster_rest
