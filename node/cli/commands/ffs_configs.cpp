// ffs config, push: what an instance wants of its CIDs.
#include "adapters/json/writer.hpp"
#include "messages/types/text.hpp"
#include "node/cli/commands/ffs_shared.hpp"
#include "node/config/document.hpp"
#include "node/operations/ffs/powergate_config.hpp"
#include "storage/support/text_file.hpp"

#include <algorithm>

namespace weir::cli {

namespace {

/// `cold.repFactor=2` of --set, put into the tree. A value that is no JSON is a text.
void put(json::value& into, std::string_view path, const std::string& text) {
  into.type = json::value::kind::object;
  auto dot = path.find('.');
  auto name = path.substr(0, dot);
  auto at = std::find_if(into.members.begin(), into.members.end(), [&](auto& m) { return m.first == name; });
  if (at == into.members.end())
    at = into.members.insert(into.members.end(), {std::string{name}, {}});
  if (dot != path.npos)
    return put(at->second, path.substr(dot + 1), text);
  auto parsed = json::parse(text);
  if (parsed) {
    at->second = *std::move(parsed);
  } else {
    at->second.type = json::value::kind::string;
    at->second.text = text;
  }
}

/// Of --config FILE (- is standard input) and --set; a null value when neither is given.
result<json::value> config_of(context& c) {
  json::value config;
  if (auto file = c.given().get("config"); !file.empty()) {
    WEIR_TRY(auto raw, read_user_file(file));
    WEIR_TRY(auto text, decode_text(raw));
    WEIR_TRY(auto document, json::parse_document(text, "config"));
    WEIR_TRY(config, json::from_powergate_shape(document)); // before --set, which has Weir's names
  }
  for (const auto& set : c.given().all("set")) {
    auto equals = set.find('=');
    if (equals == set.npos || equals == 0)
      return fail(errc::usage, "--set takes MEMBER=VALUE, as in cold.repFactor=2.", set);
    put(config, std::string_view{set}.substr(0, equals), set.substr(equals + 1));
  }
  return config;
}

/// A push is no promise for ever unless it says so. A token that may only store need not know.
void say_when_it_ends(context& c, const std::string& path) {
  auto entry = c.node().get(path);
  if (!entry)
    return;
  const auto& wanted = (*entry)["config"];
  const auto& cold = wanted["cold"];
  bool ends = cold["enabled"].boolean() && !cold["renew"].boolean() && !cold["sharePiece"].boolean();
  auto epochs = cold["dealStartOffset"].i64().value_or(0) + cold["dealMinDuration"].i64().value_or(0);
  if (ends && !wanted["repairable"].boolean())
    c.note("Its deals end in about " + std::to_string(epochs / epochs_per_day)
           + " days and are not renewed; with --set repairable=true they are.");
}

int push(context& c) {
  return push_config(c, c.argument(0));
}

/// With --node that of new instances, which is the operator's.
int config(context& c) {
  auto path = c.given().has("node") ? "/ffs/config" : instance_path(c) + "/config";
  auto wish = config_of(c);
  if (!wish)
    return c.fail(wish.error());
  if (wish->is_null())
    return show_item(c, path);
  auto changed = c.node().send("PUT", path, wish->dump());
  if (!changed)
    return c.fail(changed.error());
  c.json() ? c.object(*changed) : show_members(c, *changed);
  return 0;
}

} // namespace

std::vector<option> config_options() {
  return {{"config", "FILE", "CidConfig as JSON; - is standard input"},
          {"set", "MEMBER=VALUE", "one member of it, as cold.repFactor=2; may be repeated", true}};
}

int push_config(context& c, const std::string& cid) {
  auto config = config_of(c);
  if (!config)
    return c.fail(config.error());
  json::writer w;
  w.begin_object();
  if (!config->is_null())
    w.key("config").raw(config->dump());
  w.member("override", c.given().has("override")).member("noExec", c.given().has("no-exec"));
  if (auto deals = c.given().all("import-deal"); !deals.empty()) {
    w.key("importDeals").begin_array();
    for (const auto& id : deals)
      w.value(id);
    w.end_array();
  }
  w.end_object();
  auto path = instance_path(c) + "/cids/" + coded(cid);
  auto pushed = c.node().send("PUT", path, w.take());
  if (pushed)
    say_when_it_ends(c, path);
  return show_job(c, pushed);
}

std::vector<command> ffs_config_commands() {
  const auto file = config_options()[0], set = config_options()[1];
  const option overrides{"override", "", "the CID has another config already"};
  const option no_exec{"no-exec", "", "store the config without a job"};
  const option import{"import-deal", "NUMBER", "adopt an active deal of the chain that holds it; may be repeated",
                      true};
  return {
      {"ffs push",
       "CID",
       "Push a CidConfig; answers with the job.",
       "weir ffs push CID --set cold.repFactor=2 --watch",
       {instance_option, file, set, overrides, no_exec, follow_option, import},
       1,
       1,
       push},
      {"ffs config",
       "",
       "Show or change the default CidConfig.",
       "weir ffs config --set cold.repFactor=3",
       {instance_option, {"node", "", "the one that new instances begin with (operator)"}, file, set},
       0,
       0,
       config},
  };
}

} // namespace weir::cli
