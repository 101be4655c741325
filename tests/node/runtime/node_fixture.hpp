#pragma once
// A whole node in a temporary folder, on free ports, spoken to over sockets.
#include "adapters/http/blocking_client.hpp"
#include "adapters/json/value.hpp"
#include "node/runtime/runtime.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir::test {

struct answer {
  int status = 0;
  http::headers fields;
  std::string body;
  json::value json;
};

class running_node {
public:
  explicit running_node(const std::filesystem::path& data, bool devnet = false, std::string reference_root = {});
  running_node(const std::filesystem::path& data, const std::function<void(node_options&)>& configure);

  std::string url(const std::string& listener) const { return node->addresses().at(listener); }

  answer call(const std::string& verb, const std::string& path, const std::string& body = {}, http::headers fields = {},
              const std::string& listener = "api");
  answer get(const std::string& path) { return call("GET", "/api/v1" + path); }
  answer post(const std::string& path, const std::string& body = "{}") { return call("POST", "/api/v1" + path, body); }

  /// One content of some files; its record.
  json::value add(const std::string& name, const std::vector<std::pair<std::string, std::string>>& files,
                  const std::string& more = {});

  node_options options;
  std::unique_ptr<runtime> node;
  http::blocking_client http;
};

} // namespace weir::test
