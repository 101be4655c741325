// ffs config, push: what an instance wants of its CIDs.
#include "adapters/json/writer.hpp"
#include "messages/types/text.hpp"
#include "node/cli/ffs/ffs_shared.hpp"
#include "node/cli/filecoin/encryption.hpp"
#include "node/config/document.hpp"
#include "node/operations/ffs/powergate_config.hpp"
#include "storage/support/text_file.hpp"

namespace weir::cli {

namespace {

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
      return fail(errc::usage, "--set takes FIELD=VALUE, as in cold.repFactor=2.", set);
    const auto text = set.substr(equals + 1); // what is not JSON is a string
    member_at(config, set.substr(0, equals)) = json::parse(text).value_or(json_string(text));
  }
  WEIR_TRY(const auto encryption, chosen_encryption(c));
  if (!encryption.empty())
    member_at(config, "cold.encryption") = json_string(encryption);
  if (c.given().has("storage"))
    member_at(config, "cold.storage") = json_string(c.given().get("storage"));
  return config;
}

/// A push is no promise for ever unless it says so. A token that may only store need not know.
void say_when_it_ends(context& c, const std::string& path) {
  auto entry = c.node().get(path);
  if (!entry)
    return;
  const auto& wanted = (*entry)["config"];
  const auto& cold = wanted["cold"];
  if (entry->has("storageNote"))
    return c.note((*entry)["storageNote"].text
                  + (wanted["repairable"].boolean() || cold["sharePiece"].boolean()
                         ? ""
                         : " A copy that is lost is replaced only with --set repairable=true."));
  bool ends = cold["enabled"].boolean() && !cold["renew"].boolean() && !cold["sharePiece"].boolean();
  auto epochs = cold["dealStartOffset"].i64().value_or(0) + cold["dealMinDuration"].i64().value_or(0);
  if (ends && !wanted["repairable"].boolean())
    c.note("The deals end in about " + std::to_string(epochs / epochs_per_day)
           + " days and will not be renewed. To renew them, push with --set repairable=true.");
}

/// With --node that of new instances, which is the operator's.
result<int> config(context& c) {
  WEIR_TRY(auto changes, config_of(c));
  const auto path = c.given().has("node") ? "/ffs/config" : instance_path(c) + "/config";
  return as_fields(c, {changes.is_null() ? "GET" : "PUT", path, {}, changes});
}

} // namespace

std::vector<option> config_options() {
  return {{"config", "FILE", "storage config as JSON; - reads standard input", false, {}, not_sent},
          {"set",
           "FIELD=VALUE",
           "set one field of the storage config. Switches (true or false): hot.enabled, hot.allowUnfreeze, "
           "cold.enabled, cold.renew, cold.fastRetrieval, cold.verifiedDeal, cold.sharePiece, repairable. "
           "Copies: cold.repFactor. Epochs or a duration such as 200d: cold.dealMinDuration, cold.dealStartOffset, "
           "cold.renewThreshold (14d if it is 0 with cold.renew), cold.dealTimeout, cold.acceptTimeout, "
           "cold.publishTimeout, cold.sealTimeout. "
           "Seconds: hot.addTimeout. attoFIL or an amount such as 2nanoFIL: cold.maxPrice (per GiB and epoch), "
           "hot.unfreezeMaxPrice. "
           "JSON lists such as '[\"f01007\"]': cold.trustedMiners, cold.excludedMiners, cold.countryCodes. The paying "
           "address: cold.address. on, off or inherit: cold.encryption. market, warm or inherit: cold.storage",
           true,
           {},
           not_sent}};
}

result<int> push_config(context& c, const std::string& cid) {
  WEIR_TRY(auto config, config_of(c));
  json::writer w;
  w.begin_object();
  if (!config.is_null())
    w.key("config").raw(config.dump());
  w.member("override", c.given().has("override")).member("noExec", c.given().has("no-exec"));
  if (auto deals = c.given().all("import-deal"); !deals.empty()) {
    w.key("importDeals").begin_array();
    for (const auto& id : deals)
      w.value(id);
    w.end_array();
  }
  w.end_object();
  auto path = instance_path(c) + "/cids/" + coded(cid);
  WEIR_TRY(auto pushed, c.node().send("PUT", path, w.take()));
  say_when_it_ends(c, path);
  return show_job(c, pushed);
}

std::vector<command> ffs_config_commands() {
  const auto file = config_options()[0], set = config_options()[1];
  return {
      {"ffs push CID",
       "Apply a storage config to a CID, and print the job's id.",
       "CID --set cold.repFactor=2 --watch",
       [](context& c) { return push_config(c, c.argument(0)); },
       {instance_option,
        file,
        set,
        storage_option,
        encrypt_option,
        no_encrypt_option,
        {"override", "", "replace the CID's existing config"},
        {"no-exec", "", "save the config without starting a job"},
        follow_option,
        {"import-deal", "NUMBER", "adopt the active deal with this id, which must hold the data", true}}},
      {"ffs config",
       "Show or change the default storage config.",
       "--set cold.repFactor=3",
       config,
       {instance_option,
        {"node", "", "use the default for new instances (operator only)"},
        file,
        set,
        storage_option,
        encrypt_option,
        no_encrypt_option}},
  };
}

} // namespace weir::cli
