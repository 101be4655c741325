// The commands on IPNS keys: key gen, ls, rm, import and export.
#include "adapters/routing/private_key_pem.hpp"
#include "node/api/kubo/command.hpp"
#include "node/operations/core/call.hpp"
#include "node/operations/routing/names.hpp"

namespace weir::api::kubo {

namespace key_rpc {

/// Kubo calls a key's label its name.
result<json::value> key_object(const command& c, const routing::key_view& key) {
  WEIR_TRY(const auto id, c.encode_key(key.name));
  return json::object({{"Name", key.label}, {"Id", id}});
}

result<json::value> keys_object(const command& c, const std::vector<routing::key_view>& keys) {
  auto list = json::array();
  for (const auto& key : keys) {
    WEIR_TRY(list.items.emplace_back(), key_object(c, key));
  }
  return json::object({{"Keys", list}});
}

result<bool> wants_pem(const command& c) {
  const auto format = c.option("format", "f").value_or("libp2p-protobuf-cleartext");
  if (format != "libp2p-protobuf-cleartext" && format != "pem-pkcs8-cleartext")
    return fail(errc::invalid_argument, "The option `format` must be libp2p-protobuf-cleartext or pem-pkcs8-cleartext.",
                format);
  return format == "pem-pkcs8-cleartext";
}

task<json::value> generate(const command& c) {
  const routing::create_name_key_request request{{c.arguments[0]}};
  WEIR_AWAIT(const auto key, call(c.http, request));
  co_return key_object(c, key);
}

task<json::value> list(const command& c) {
  WEIR_AWAIT(const auto keys, call(c.http, name_ops::list_keys_request{}));
  co_return keys_object(c, keys.items);
}

/// Removes no key if one of them is unknown.
task<json::value> remove(const command& c) {
  WEIR_AWAIT(const auto keys, call(c.http, name_ops::list_keys_request{}));
  std::vector<routing::key_view> chosen;
  for (const auto& label : c.arguments) {
    const auto found = std::ranges::find(keys.items, label, &routing::key_view::label);
    if (found == keys.items.end())
      co_return no_such("IPNS key", label);
    chosen.push_back(*found);
  }
  for (const auto& key : chosen) {
    const routing::remove_name_key_request request{{key.label}};
    WEIR_AWAIT_CHECK(call(c.http, request));
  }
  co_return keys_object(c, chosen);
}

task<json::value> import_key(const command& c) {
  WEIR_CO_TRY(const bool is_pem, wants_pem(c));
  routing::import_name_key_request request{{c.arguments[0]}, {to_bytes(as_bytes(c.file))}};
  if (is_pem) {
    WEIR_CO_TRY(request.secret.data, routing::private_key_from_pem(c.file));
  }
  WEIR_AWAIT(const auto key, call(c.http, request));
  co_return key_object(c, key);
}

task<std::string> export_key(const command& c) {
  if (c.http.x->request().fields.has("Origin"))
    co_return fail(errc::forbidden, "A web page cannot export a private key.");
  WEIR_CO_TRY(const bool is_pem, wants_pem(c));
  const routing::export_name_key_request request{{c.arguments[0]}};
  WEIR_AWAIT(const auto key, call(c.http, request));
  if (is_pem)
    co_return routing::private_key_to_pem(key.secret.data);
  co_return std::string{as_text(key.secret.data)};
}

} // namespace key_rpc

command_table key_commands() {
  return {
      {"key/gen", run_task<key_rpc::generate>, allow::admin, 1, 1},
      {"key/list", run_task<key_rpc::list>, allow::admin},
      {"key/ls", run_task<key_rpc::list>, allow::admin},
      {"key/rm", run_task<key_rpc::remove>, allow::admin, 1, many_arguments},
      {"key/import", run_task<key_rpc::import_key>, allow::admin, 1, 1, body_use::small_file},
      {"key/export", run_task<key_rpc::export_key>, allow::admin, 1, 1, body_use::arguments, true},
  };
}

} // namespace weir::api::kubo
