#pragma once
// The responses of the pin commands, for the node's own pins and for the cluster's. Clients recognise the errors by
// Kubo's exact words.
#include "adapters/json/writer.hpp"
#include "node/api/kubo/command.hpp"

namespace weir::api::kubo {

inline nothing respond_with_pins(const command& c, const std::vector<cid>& roots) {
  std::vector<std::string> texts;
  std::ranges::transform(roots, std::back_inserter(texts), c.encode);
  c.finish(json::object({{"Pins", json::array_of(texts)}}));
  return {};
}

/// `pin add` and `pin rm`: changes one root after another, until an error or until the client leaves.
inline task<nothing> change_pins(const command& c, task<std::vector<cid>> resolved,
                                 std::function<task<nothing>(const cid&)> change) {
  WEIR_AWAIT(const auto roots, std::move(resolved));
  for (const auto& root : roots) {
    WEIR_CO_CHECK(c.check_open());
    WEIR_AWAIT_CHECK(change(root));
  }
  co_return respond_with_pins(c, roots);
}

inline error not_pinned() {
  return fail(errc::not_found, "not pinned or pinned indirectly");
}

inline error path_not_pinned(const std::string& path) {
  return fail(errc::not_found, "path '" + path + "' is not pinned");
}

inline std::string pin_type(bool recursive) {
  return recursive ? "recursive" : "direct";
}

/// Writes the entries of `pin ls` as lines, or as the members of one object.
struct pin_list_writer {
  cid_encoder encode;
  std::string type;
  bool stream = false, names = true, started = false;

  static result<pin_list_writer> of(const command& c) {
    WEIR_TRY(const bool as_lines, c.flag("stream", false, "s"));
    return pin_list_writer{c.encode, c.option("type", "t").value_or("all"), as_lines};
  }

  bool wants(std::string_view kind) const { return type == "all" || type == kind; }

  std::string entry(const cid& id, const std::string& kind, const std::string& name = {}) {
    const auto shown = names ? name : "";
    if (stream)
      return json_line(json::object({{"Cid", encode(id)}, {"Type", kind}, {"Name", shown}}));
    return (std::exchange(started, true) ? "," : R"({"Keys":{)") + json::quoted(encode(id)) + ":"
           + json::object({{"Type", kind}, {"Name", shown}}).dump();
  }
  std::string end() const { return stream ? "" : started ? "}}\n" : "{\"Keys\":{}}\n"; }
};

} // namespace weir::api::kubo
