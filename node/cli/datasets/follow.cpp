#include "node/cli/datasets/commands.hpp"
#include "node/cli/patience.hpp"

namespace weir::cli {

result<json::value> follow_resource(context& c, const std::string& path, const query& kinds,
                                    const std::function<bool(const json::value&)>& seen) {
  patience retries{[&c](const std::string& text) { c.note(text); }};
  client stream{c.node()};
  result<json::value> last = json::value{};
  bool finished = false;
  const auto refresh = [&] {
    last = c.node().get(path);
    finished = last && seen(*last);
    return last && !finished;
  };
  const auto follow = [&]() -> status {
    WEIR_TRY(const auto node, c.node().get("/node"));
    retries.reached();
    auto from = kinds;
    from.emplace_back("from", node["revision"].string());
    if (refresh())
      WEIR_CHECK(stream.watch("/watch" + query_text(from), [&refresh](const std::string& event, const std::string&) {
        return event != "transaction" || refresh();
      }));
    return last ? fail(errc::shutting_down) : last.error(); // only a node that stops ends a stream in order
  };
  for (;;)
    if (const auto ended = follow(); finished)
      return last;
    else if (!retries.try_again(ended.error()))
      return ended.error();
}

} // namespace weir::cli
