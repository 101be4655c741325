// ffs stage, stage-cid, cids, cid, get, log, replace, remove: what an instance has.
#include "adapters/json/writer.hpp"
#include "node/cli/commands/add_tree.hpp"
#include "node/cli/commands/ffs_shared.hpp"
#include "node/cli/times.hpp"
#include "node/cli/tools/output.hpp"
#include "node/cli/units.hpp"

#include <ostream>

namespace weir::cli {

namespace {

int replace(context& c) {
  json::writer w;
  w.begin_object().member("by", c.argument(1)).end_object();
  return show_job(c, c.node().send("POST", cid_path(c) + "/replace", w.take()));
}

int remove(context& c) {
  return c.done(c.node().send("DELETE", cid_path(c)));
}

int cids(context& c) {
  return list_items(c, instance_path(c) + "/cids", {}, {"CID", "HOT", "COLD", "JOB"}, [](const json::value& e) {
    auto job = e["running"].text.empty() ? e["queued"].text : e["running"].text;
    auto on = [](const json::value& v) { return std::string{v["enabled"].boolean() ? "yes" : "no"}; };
    return std::vector<std::string>{e["cid"].text, on(e["hot"]), on(e["cold"]), job};
  });
}

int show_cid(context& c) {
  return show_item(c, cid_path(c));
}

int get_hot(context& c) {
  auto [id, path] = take_apart(c.argument(0));
  if (c.given().has("path"))
    path = c.given().get("path");
  auto last = path.substr(path.rfind('/') + 1); // all of it where there is no slash
  auto out = c.given().arguments.size() > 1 ? c.argument(1) : last.empty() ? id : last;
  auto file = whole_output::open(out, c.given().has("force"));
  if (!file)
    return c.fail(file.error());
  auto got = c.node().download(instance_path(c) + "/cids/" + coded(id) + "/data/" + coded(path, true),
                               [&](bytes_view part) { return (*file)->write(part); });
  return c.done(got ? (*file)->finish() : got);
}

/// What the operator uploads for none would be a content of his own, with deals.
status check_instance(context& c) {
  if (c.given().has("instance"))
    return {};
  auto of = c.node().get("/ffs/instances/me");
  if (of || of.error().code == errc::forbidden) // a token that may store need not read
    return {};
  if (of.error().code != errc::not_found)
    return of.error();
  return fail(errc::precondition, "What is staged is an instance's: name it with --instance, or use a token of it.");
}

int stage(context& c) {
  const auto& g = c.given();
  if (!g.has("push") && (g.has("config") || g.has("set") || g.has("watch")))
    return c.fail(
        fail(errc::usage, "--config, --set and --watch are of the config that --push pushes: say --push, too."));
  if (auto whose = check_instance(c); !whose)
    return c.fail(whose.error());
  progress bar{c.err(), error_is_terminal() && !c.json()};
  auto made = add_tree(c, bar, c.argument(0));
  int told = show_answer(c, made, "cid");
  c.out() << std::flush; // it is safe here, whatever the push brings
  return told == 0 && g.has("push") ? push_config(c, (*made)["cid"].text) : told;
}

int stage_cid(context& c) {
  json::writer w;
  w.begin_object().member("cid", c.argument(0));
  if (auto text = c.given().get("timeout"); !text.empty()) {
    auto seconds = parse_number(text);
    if (!seconds)
      return c.fail(seconds.error());
    w.member("timeout", *seconds);
  }
  w.end_object();
  return show_answer(c, c.node().send("POST", instance_path(c) + "/stage", w.take()), "cid");
}

int log(context& c) {
  auto q = query_text({{"job", c.given().get("job")}});
  bool any = false;
  auto show = [&](const json::value& line) {
    any = true;
    if (c.json())
      c.object(line);
    else
      c.line(time_text(line["time"].i64().value_or(0) / 1000) + "  " + line["message"].text);
    c.out() << std::flush;
  };
  if (!c.given().has("follow")) {
    auto told = c.node().each(cid_path(c) + "/log", {{"job", c.given().get("job")}}, [&](const json::value& line) {
      show(line);
      return true;
    });
    if (told && !any) // there may be no such CID
      return c.done(c.node().get(cid_path(c)));
    return c.done(told);
  }
  return c.done(c.node().watch(cid_path(c) + "/log/watch" + q, [&](const std::string& event, const std::string& data) {
    if (auto line = json::parse(data); line && event == "log")
      show(*line);
    return true;
  }));
}

} // namespace

std::vector<command> ffs_cid_commands() {
  const option of_job{"job", "JOB", "only of this job"};
  auto staging = config_options();
  staging.insert(staging.begin(), {"push", "", "push a config for it at once"});
  staging.insert(staging.begin(), instance_option);
  staging.push_back(follow_option);
  return {
      {"ffs stage", "PATH", "Hand a file or folder over; a config says what becomes of it, now or later.",
       "weir ffs stage photos --push --set cold.repFactor=2 --watch", staging, 1, 1, stage},
      {"ffs stage-cid",
       "CID",
       "Stage a CID that the instance's hot layer finds elsewhere.",
       "weir ffs stage-cid CID --timeout 60",
       {instance_option, {"timeout", "SECONDS", "until the first bytes"}},
       1,
       1,
       stage_cid},
      {"ffs cids", "", "List what is wanted and what is.", "weir ffs cids", {instance_option}, 0, 0, cids},
      {"ffs cid",
       "CID",
       "Show config, hot, cold and jobs of a CID.",
       "weir ffs cid CID",
       {instance_option},
       1,
       1,
       show_cid},
      {"ffs get",
       "CID[/PATH] [FILE]",
       "Read a file from hot storage.",
       "weir ffs get CID/photos/1.jpg",
       {instance_option,
        {"path", "PATH", "inside a folder; the same as behind the CID"},
        {"force", "", "over a file that is there"}},
       1,
       2,
       get_hot},
      {"ffs log",
       "CID",
       "Show the log of a CID.",
       "weir ffs log CID --follow",
       {instance_option, of_job, {"follow", "", "go on with what comes"}},
       1,
       1,
       log},
      {"ffs replace",
       "CID BY",
       "Let another CID take the place of one.",
       "weir ffs replace OLD NEW",
       {instance_option, follow_option},
       2,
       2,
       replace},
      {"ffs remove",
       "CID",
       "Let go of a CID for which hot and cold are disabled.",
       "weir ffs remove CID",
       {instance_option},
       1,
       1,
       remove},
  };
}

} // namespace weir::cli
