// name publish, resolve, ls, get, put, rm, key; routing status, findprovs, findpeer, provide.
#include "node/cli/ipfs/routing.hpp"

#include "node/cli/support/api_command.hpp"
#include "storage/support/file.hpp"
#include "storage/support/text_file.hpp"

#include <fcntl.h>

namespace weir::cli {

namespace {

void print_published_name(context& c, const json::value& record) {
  c.line(fill("/ipns/{name} -> {value}", record));
  if (record["peers"].u64() == 0U)
    c.note("No peer or router has accepted the record yet. It resolves on this node, which keeps sending it.");
}

result<int> put_name_record(context& c, const api_request& request) {
  constexpr std::size_t max_record_file = 10 << 10;
  WEIR_TRY(const auto record, read_user_file(c.argument(1), max_record_file));
  auto with_record = request;
  member_at(with_record.body, "record") = json_string(to_hex(as_bytes(record)));
  return with_printer(print_published_name)(c, with_record);
}

result<int> import_name_key(context& c, const api_request& request) {
  constexpr std::size_t max_key_file = 16 << 10;
  WEIR_TRY(const auto key, read_user_file(c.argument(1), max_key_file));
  auto with_key = request;
  member_at(with_key.body, "label") = json_string(c.argument(0));
  member_at(with_key.body, "secret") = json_string(to_hex(as_bytes(key)));
  return as_line("{name}")(c, with_key);
}

/// The key goes only to a new file, and never to the output.
result<int> export_name_key(context& c, const api_request& request) {
  WEIR_TRY(const auto exported, request.send(c));
  const auto key = from_hex(exported["secret"].text);
  if (!key)
    return fail(errc::protocol, "The node did not answer with a key.");
  const std::filesystem::path path = c.argument(1);
  WEIR_TRY(const auto file, open_descriptor(path, O_WRONLY | O_CREAT | O_EXCL, 0600));
  WEIR_CHECK(write_all(file.get(), *key, path));
  WEIR_CHECK(sync_file(file.get(), path));
  c.note("Wrote the key of " + exported["name"].text + " to " + path.string()
         + ". Anyone who has it can publish the name.");
  return 0;
}

std::string addresses_of_route(const json::value& route) {
  std::string out;
  for (const auto& address : route["addresses"].items)
    out += (out.empty() ? "" : " ") + address.text;
  return out;
}

void print_peer_route(context& c, const json::value& route) {
  for (const auto& address : route["addresses"].items)
    c.line(address.text + "/p2p/" + route["id"].text);
}

} // namespace

std::vector<command> routing_commands() {
  return {
      api_command("name publish PATH", "names.publish", "bafy… --key blog", with_printer(print_published_name),
                  {{"lifetime", "DURATION", "how long each record is valid (default: 48h)"},
                   {"ttl", "DURATION", "how long resolvers may cache it (default: 5m)"}}),
      api_command("name resolve NAME", "names.resolve path", "docs.ipfs.tech", as_line("{path}")),
      api_command(
          "name ls", "names.list", "",
          as_table(
              {{"NAME", "{name}"}, {"VALUE", "{value}"}, {"SEQUENCE", "{sequence}"}, {"RENEWED", "{renewed:yes}"}})),
      api_command("name get NAME", "names.get", "k51…"),
      api_command("name put NAME FILE", "names.put record -", "k51… site.ipns-record", put_name_record),
      api_command("name rm NAME", "names.remove", "k51…", as_removal("record", "name"), {dry_run_option}),
      api_command("name key new LABEL", "names.keys.create", "blog", as_line("{name}")),
      api_command("name key import LABEL FILE", "names.keys.import label secret -", "blog blog.key", import_name_key),
      api_command("name key export LABEL FILE", "names.keys.export -", "blog blog.key", export_name_key),
      api_command("name key ls", "names.keys.list", "", as_table({{"LABEL", "{label}"}, {"NAME", "{name}"}})),
      api_command("name key rm LABEL", "names.keys.remove", "blog", as_removal("key", "label"), {dry_run_option}),
      api_command("routing status", "routing.status", ""),
      api_command("routing findprovs CID", "routing.providers", "bafy…",
                  as_table({{"PEER", "{id}"}, {"SOURCE", "{source}"}, {"ADDRESSES", addresses_of_route}})),
      api_command("routing findpeer PEER", "routing.peer", "12D3Koo…", with_printer(print_peer_route)),
      api_command("routing provide CID", "routing.provide", "bafy…", as_line("announced to {peers} peers")),
  };
}

} // namespace weir::cli
