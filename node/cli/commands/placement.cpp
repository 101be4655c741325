#include "node/cli/commands/placement.hpp"

#include "node/cli/commands/shared.hpp"
#include "node/cli/tree_walk.hpp"
#include "node/cli/units.hpp"
#include "storage/filecoin/provider_filter.hpp"

#include <filesystem>

namespace weir::cli {

namespace {

/// A path that exists takes precedence over a CID of the same name.
result<query> estimate_subject(context& c) {
  const auto& g = c.given();
  if (g.arguments.size() + (g.has("size") ? 1 : 0) + (g.has("bucket") ? 1 : 0) != 1)
    return fail(errc::usage, "Give exactly one of a path, a CID, --size and --bucket.");
  if (g.has("size")) {
    WEIR_TRY(auto size, parse_size(g.get("size")));
    return query{{"size", std::to_string(size)}};
  }
  if (g.has("bucket")) {
    WEIR_TRY(auto id, find_open_bucket(c, g.get("bucket")));
    return query{{"bucket", id}};
  }
  std::error_code unreadable;
  if (!std::filesystem::exists(c.argument(0), unreadable) && cid::parse(c.argument(0)))
    return query{{"cid", c.argument(0)}};
  std::uint64_t size = 0, files = 0;
  WEIR_CHECK(walk_tree(c.argument(0), [&](const found_file& f) {
    size += f.size;
    ++files;
    return status{};
  }));
  return query{{"size", std::to_string(size)}, {"files", std::to_string(std::max<std::uint64_t>(files, 1))}};
}

void print_estimate(context& c, const json::value& e) {
  auto size = [&](std::string_view name) { return size_text(e[name].u64().value_or(0)); };
  c.line("data      " + size("size"));
  c.line("pieces    " + e["pieces"].string() + ", " + size("paddedSize") + " in all");
  c.line("padding   " + size("padding") + " (" + e["paddingPercent"].string() + " %)");
  c.line("copies    " + e["copies"].string());
  c.line("upload    " + size("uploadBytes"));
  c.line("cost      " + fil_of(e["cost"]) + " for " + epochs_text(e["duration"].i64().value_or(0)) + ", without gas");
  for (const auto& p : e["providers"].items)
    c.line("  " + p["id"].text + "  " + fil_of(p["cost"]));
  if (e.has("budget"))
    c.line("budget    " + fil_of(e["budget"]["remaining"]) + " of " + fil_of(e["budget"]["limit"]) + " left");
  if (e["needsApproval"].boolean())
    c.line("A piece would be over 90 % padding and wait for `weir piece approve`. Add more data, or --allow-padding.");
  if (e.has("problem"))
    c.line(e["problem"]["message"].text);
}

int run_estimate(context& c) {
  auto q = estimate_subject(c);
  if (!q)
    return c.fail(q.error());
  const auto& g = c.given();
  q->insert(q->end(), {{"copies", g.get("copies")},
                       {"providers", g.get("providers")},
                       {"excludeProviders", g.get("exclude-providers")}});
  auto answer = c.node().get("/estimate" + query_text(*q));
  if (!answer)
    return c.fail(answer.error());
  c.json() ? c.object(*answer) : print_estimate(c, *answer);
  return 0;
}

} // namespace

void write_placement(json::writer& w, const parsed& given) {
  for (auto [flag, member] : {std::pair{"providers", "providers"}, {"exclude-providers", "excludeProviders"}}) {
    if (!given.has(flag))
      continue;
    auto ids = split_provider_list(given.get(flag));
    if (ids.empty()) // an unset shell variable must be refused, not read as "any provider"
      ids.emplace_back();
    w.key(member).begin_array();
    for (const auto& id : ids)
      w.value(id);
    w.end_array();
  }
  if (given.has("allow-padding"))
    w.member("allowPadding", true);
}

command estimate_command() {
  return {"estimate",
          "[PATH|CID]",
          "Show the cost, padding and bytes to upload at today's asks. Stores nothing.",
          "weir estimate photos --copies 3",
          {{"size", "BYTES", "estimate this many bytes"},
           {"bucket", "NAME", "estimate what closing this bucket would cost ('global' is the global one)"},
           {"copies", "N", "how many copies; 6 by default"},
           providers_option,
           exclude_providers_option},
          0,
          1,
          run_estimate};
}

} // namespace weir::cli
