// ffs stage, stage-cid, cids, cid, get, log, replace, remove: what an instance has.
#include "node/cli/ffs/ffs_shared.hpp"
#include "node/cli/store/add_tree.hpp"
#include "node/cli/store/downloads/output.hpp"
#include "node/cli/support/copy_texts.hpp"

#include <algorithm>
#include <ostream>
#include <set>

namespace weir::cli {

namespace {

/// For `ffs remove` and `ffs replace`.
result<int> remove_cid(context& c, const api_request& request) {
  const bool dry_run = c.given().has("dry-run"), replaces = request.verb == "POST";
  const auto entry = c.node().get(cid_path(c)); // a token may store without reading
  if (!entry && dry_run)
    return entry.error();
  const auto left = copies_left(entry.value_or({})["proposals"].items);
  if (dry_run && !replaces && !fill("{config.hot.enabled:yes}{config.cold.enabled:yes}", *entry).empty())
    return fail(
        errc::precondition,
        "The CID is still stored. First push it with --override --set hot.enabled=false --set cold.enabled=false.",
        c.argument(0));
  WEIR_TRY(const auto answer, dry_run ? json::value{} : request.send(c));
  if (dry_run || !replaces)
    return report_removal(
        c, c.argument(0),
        replaces ? "the CID, and store " + c.argument(1) + " instead" : "the CID and its storage config", left);
  c.note("The job replaces " + c.argument(0) + " with " + c.argument(1) + "."
         + (left.empty() ? "" : " Left: " + left[0] + "."));
  return show_job(c, answer);
}

void print_cid_summary(context& c, const json::value& e) {
  if (c.given().has("verbose"))
    return show_members(c, e, chain_began(c));
  const auto &wanted = e["config"], &cold = wanted["cold"];
  auto desired = [&](const char* part) { return wanted[part]["enabled"].boolean() ? "" : " (disabled in the config)"; };
  c.line(e["cid"].text);
  c.line("  verdict  " + verdict_text(e));
  c.line("  hot      " + fill(e["hot"]["enabled"].boolean() ? "{size:size} in layer {layer}" : "not stored", e["hot"])
         + desired("hot"));
  const auto active =
      std::ranges::count(e["proposals"].items, "active", [](const json::value& d) { return d["state"].text; });
  c.line("  cold     " + counted(active, "active deal")
         + (cold["enabled"].boolean() ? fill(", {repFactor} wanted", cold) : desired("cold")));
  c.line(e["storage"].text == "warm" ? "  storage  warm, which is rented and needs no renewal"
                                     : fill("  renew    {cold.renew:yesno}", wanted));
  c.line(fill("  repair   {repairable:yesno}", wanted));
  for (const auto& id : std::set{e["running"].text, e["queued"].text, e["latest"].text})
    if (const auto job = id.empty() ? fail(errc::not_found) : c.node().get(instance_path(c) + "/jobs/" + coded(id)))
      c.line(fill((*job)["err"]["message"].text.empty() ? "  job      {id}  {state}"
                                                        : "  job      {id}  {state}: {err.message}",
                  *job));
  std::vector<column> columns{{"PROVIDER", "{provider}"}, {"DEAL", "{id}"}, {"STATE", "{state}"}};
  columns.append_range(term_columns(chain_began(c)));
  print_table(c, columns, e["proposals"].items, "  ");
}

result<int> get_hot(context& c) {
  auto [id, path] = take_apart(c.argument(0));
  if (c.given().has("path"))
    path = c.given().get("path");
  auto last = path.substr(path.rfind('/') + 1); // all of it where there is no slash
  auto out = c.given().arguments.size() > 1 ? c.argument(1) : last.empty() ? id : last;
  WEIR_TRY(auto file, whole_output::open(out, c.given().has("force")));
  WEIR_CHECK(c.node().download(instance_path(c) + "/cids/" + coded(id) + "/data/" + coded(path, true),
                               [&](bytes_view part) { return file->write(part); }));
  return c.done(file->finish());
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
  return fail(errc::precondition, "Staging needs an instance. Pass --instance, or use the instance's token.");
}

result<int> stage(context& c) {
  const auto& g = c.given();
  if (!g.has("push") && (g.has("config") || g.has("set") || g.has("watch")))
    return fail(errc::usage, "--config, --set and --watch need --push.");
  if (!g.has("push") && (g.has("encrypt") || g.has("no-encrypt")))
    return fail(errc::usage, "--encrypt and --no-encrypt need --push.");
  WEIR_CHECK(check_instance(c));
  progress bar{c.err(), error_is_terminal() && !c.json()};
  WEIR_TRY(const auto made, add_tree(c, bar, c.argument(0)));
  c.print(made, made["cid"].text);
  c.out() << std::flush; // it is safe here, whatever the push brings
  return g.has("push") ? push_config(c, made["cid"].text) : 0;
}

int log(context& c) {
  auto q = query_text({{"job", c.given().get("job")}});
  bool any = false;
  auto show = [&](const json::value& line) {
    any = true;
    c.print(line, fill("{time:time}  {message}", line));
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
  const auto config = config_options();
  auto open_job = [](const json::value& e) { return e["running"].text.empty() ? e["queued"].text : e["running"].text; };
  return {
      {"ffs stage PATH",
       "Upload a file or folder to an instance. A storage config, pushed now or later, decides how it is stored.",
       "photos --push --set cold.repFactor=2 --watch",
       stage,
       {instance_option,
        {"push", "", "also push a storage config", false, {}, not_sent},
        config[0],
        config[1],
        {"encrypt", "", "with --push: encrypt its pieces", false, {}, not_sent},
        {"no-encrypt", "", "with --push: do not encrypt its pieces", false, {}, not_sent},
        follow_option,
        exclude_option,
        ignore_file_option}},
      api_command("ffs stage-cid CID", "ffs.cids.stage", "CID --timeout 60", as_line("{cid}")),
      api_command("ffs cids", "ffs.cids.list prefix=q", "",
                  as_table({{"CID", "{cid}"},
                            {"HOT", "{hot.enabled:yesno}"},
                            {"COLD", "{cold.enabled:yesno}"},
                            {"VERDICT", "{verdict}"},
                            {"JOB", open_job}})),
      api_command("ffs cid CID", "ffs.cids.get", "photos", with_printer(print_cid_summary),
                  {{"verbose", "", "show every field of the record", false, {}, not_sent}}),
      {"ffs get CID[/PATH] [FILE]",
       "Download a file from hot storage. FILE defaults to its name; - is standard output.",
       "CID/photos/1.jpg",
       get_hot,
       {instance_option, {"path", "PATH", "path inside the folder, instead of CID/PATH"}, force_option}},
      {"ffs log CID",
       "Show the log of a CID.",
       "CID --follow",
       log,
       {instance_option, {"job", "JOB", "filter by job"}, {"follow", "", "keep printing new lines"}}},
      api_command("ffs replace CID NEW_CID", "ffs.cids.replace by", "OLD NEW", remove_cid,
                  {follow_option, dry_run_option}),
      api_command("ffs remove CID", "ffs.cids.remove", "CID", remove_cid, {dry_run_option}),
  };
}

} // namespace weir::cli
