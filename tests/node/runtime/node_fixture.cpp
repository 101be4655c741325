#include "tests/node/runtime/node_fixture.hpp"

namespace weir::test {

running_node::running_node(const std::filesystem::path& data, bool devnet, std::string reference_root)
    : running_node{data, std::function<void(node_options&)>{[&](node_options& o) {
                     o.devnet = devnet;
                     o.reference_root = std::move(reference_root);
                   }}} {}

running_node::running_node(const std::filesystem::path& data, const std::function<void(node_options&)>& configure) {
  options.data = data;
  options.api = options.gateway = options.pieces = "127.0.0.1:0";
  options.log_level = "off";
  configure(options);
  if (!options.require_token && !options.devnet) // the tests of access ask for one
    options.require_token = false;
  auto started = runtime::start(options);
  EXPECT_TRUE(started) << to_string(started.error());
  if (started)
    node = std::move(*started);
}

answer running_node::call(const std::string& verb, const std::string& path, const std::string& body,
                          http::headers fields, const std::string& listener) {
  http::client_request r;
  r.verb = verb;
  r.url = url(listener) + path;
  r.fields = std::move(fields);
  r.body = http::owned_bytes{body};
  auto got = http.fetch(std::move(r));
  EXPECT_TRUE(got) << verb << " " << path;
  if (!got)
    return {};
  answer out{got->status, got->fields, got->body, {}};
  if (auto parsed = json::parse(out.body))
    out.json = *parsed;
  return out;
}

json::value running_node::add(const std::string& name, const std::vector<std::pair<std::string, std::string>>& files,
                              const std::string& more) {
  auto id = post("/uploads", "{\"name\":\"" + name + "\"" + more + "}").json["id"].text;
  for (const auto& [path, data] : files)
    EXPECT_EQ(call("PUT", "/api/v1/uploads/" + id + "/files/" + path, data).status, 201);
  auto made = post("/uploads/" + id + "/commit");
  EXPECT_EQ(made.status, 201) << made.body;
  return made.json;
}

} // namespace weir::test
