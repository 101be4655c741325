// weir prep and weir search.
#include "adapters/json/build.hpp"
#include "messages/types/cid.hpp"
#include "messages/types/units.hpp"
#include "node/cli/confirmation.hpp"
#include "node/cli/datasets/commands.hpp"
#include "node/cli/filecoin/encryption.hpp"
#include "node/cli/progress.hpp"
#include "node/cli/store/add_tree.hpp"
#include "node/cli/store/downloads/output.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/path_filter.hpp"
#include "storage/datasets/car_layout.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/pieces/piece_file.hpp"

#include <filesystem>

namespace weir::cli {

namespace prep_commands {

std::string step_of(const json::value& set) {
  if (set["state"].text != "active")
    return set["state"].text;
  if (set["problem"]["code"].text != "none")
    return "stalled";
  return !set["scanned"].boolean()                          ? "scanning"
         : set["generated"].text == set["generations"].text ? "indexing"
                                                            : "generating";
}

std::string state_of(const json::value& set) {
  return step_of(set) + (set["skipped"].text == "0" ? "" : fill(", {skipped} skipped", set));
}

std::string cars_of(const json::value& set) {
  return fill("{generated} of {generations}", set) + (set["scanned"].boolean() ? "" : "+");
}

void print_status(context& c, const json::value& set) {
  if (c.json())
    return c.object(set);
  c.line(fill("{name}  {id}", set));
  c.line(fill("source   {path}", set) + (set["sourceMissing"].boolean() ? " (gone or empty)" : ""));
  c.line("state    " + state_of(set));
  if (set.has("verdict"))
    c.line("verdict  " + verdict_text(set));
  if (set.has("safeScan"))
    c.line("safe     " + safe_scan_text(set));
  if (!set["risk"]["message"].text.empty())
    c.line(fill("cause    {risk.message}", set));
  if (set["problem"]["code"].text != "none")
    c.line(fill("problem  {problem.message}", set));
  c.line(fill("files    {files}, {bytes:size}", set));
  c.line("CARs     " + cars_of(set) + fill(", for deals of {dealSize:size}", set));
  if (set.has("storage"))
    c.line(fill("storage  {storage}", set));
  if (!set["exclude"].items.empty())
    c.line(fill("exclude  {exclude:list}", set));
  if (set["prunedCars"].u64().value_or(0) > 0)
    c.line(fill("pruned   {prunedCars} CARs are still kept; `weir store held` says why", set));
  if (set.has("waiting"))
    c.line(std::string{"waiting  "}
           + (set["waiting"]["files"].text == "0"
                  ? ""
                  : fill("{waiting.bytes:size} in {waiting.files} of the files, and ", set))
           + fill("the index, until {waiting.until:time}; `weir prep flush {name}` buys them now", set));
  if (set["encryption"].text == "on")
    c.line("pieces   encrypted");
  if (set["skipped"].text != "0")
    c.line(fill("skipped  {skipped}; `weir prep skipped {name}` lists them", set));
  if (!set["index"].text.empty())
    c.line(fill("index    /ipfs/{index}", set));
  for (const auto& index : set["earlierIndexes"].items)
    c.line("earlier  /ipfs/" + index.text);
  if (set.has("ipns"))
    c.line(fill("name     /ipns/{ipns}", set));
  for (const auto& path : set["pieceLists"].items)
    c.line("serves   " + path.text + " and its pieces, to anyone");
  if (set.has("publicationProblem"))
    c.line(fill("problem  {publicationProblem}", set));
}

/// The total grows during the scan, so the bar with the time left begins after it.
result<int> watch(context& c, const std::string& id) {
  auto bar = std::make_unique<progress>(c.err(), error_is_terminal() && !c.json());
  std::string step;
  std::uint64_t done_before = 0;
  const auto show = [&](const json::value& set) {
    if (set["state"].text != "active")
      return true;
    const auto done = set["bytesGenerated"].u64().value_or(0);
    if (step != step_of(set)) {
      step = step_of(set);
      if (step == "stalled")
        c.note(set["problem"]["message"].text);
      done_before = done;
      bar->start(step, step == "generating" ? set["bytes"].u64().value_or(done) - done : 0);
    }
    bar->update(done - std::min(done, done_before), cars_of(set) + " CARs");
    return false;
  };
  WEIR_TRY(const auto set, follow_resource(c, "/datasets/" + coded(id), {{"kind", "dataset"}}, show));
  bar.reset();
  print_status(c, set);
  if (set["state"].text == "failed")
    return fail(errc_from_name(set["problem"]["code"].text), set["problem"]["message"].text);
  return set["state"].text == "completed" ? 0 : 1;
}

/// A deal costs the same however full its piece is, and most CARs end just above their minimum size.
void note_fuller_cars(context& c, const json::value& set) {
  constexpr std::uint64_t kib = 1024;
  const auto deal_size = set["dealSize"].u64().value_or(0), min_size = set["minSize"].u64().value_or(0);
  const auto fuller = deal_size / 100 * 95;
  if (min_size <= deal_size / 2 || min_size > fuller / 10 * 9)
    return;
  const auto unit = deal_size >= kib * kib * kib ? kib * kib : kib;
  const auto as_option = [unit](std::uint64_t size) {
    return std::to_string(size / unit) + (unit == kib ? "KiB" : "MiB");
  };
  c.note("CARs are closed at " + std::to_string((min_size * 100 + deal_size / 2) / deal_size)
         + " % of the deal size, and the rest is paid for as padding. `--min-size " + as_option(fuller) + " --max-size "
         + as_option(deal_size / 100 * 97) + "` would save up to "
         + std::to_string(((fuller - min_size) * 100 + fuller / 2) / fuller) + " % of the cost, and split more files.");
}

/// Asks what the request would get, and warns before the node reads the source. Returns the kind of storage. The
/// request itself reports an invalid size.
std::string check_deal_size(context& c, const api_request& request) {
  query sizes;
  for (const char* field : {"owner", "storage", "dealSize", "minSize", "maxSize", "pieceSize"})
    sizes.emplace_back(field, request.body[field].text);
  const auto found = c.node().get("/dataset-defaults" + query_text(sizes)).value_or({});
  if (found.has("warning"))
    c.note("warning: " + found["warning"].text);
  return found["storage"].text;
}

/// The node saves the patterns, so the command reads the ignore files and expands the variables.
status list_excludes(context& c, api_request& request) {
  if (!c.given().has("exclude") && !c.given().has("ignore-file"))
    return {};
  auto& list = member_at(request.body, "exclude") = {json::value::kind::array};
  return each_exclude_pattern(c, [&list](std::string_view pattern) {
    if (!pattern.starts_with('#'))
      list.items.push_back(json_string(expand_pattern(pattern)));
    return status{};
  });
}

/// Prints `accepted`, or the status if that is empty. With --watch, follows the preparation instead.
api_output then_watch(std::string accepted, bool is_new = false) {
  return [accepted = std::move(accepted), is_new](context& c, api_request request) -> result<int> {
    const auto path = std::as_const(request.body)["path"].text;
    if (std::error_code code; !path.empty() && !path.starts_with("s3://"))
      member_at(request.body, "path") = json_string(std::filesystem::absolute(path, code).string());
    WEIR_CHECK(list_excludes(c, request));
    const bool pays_padding = is_new && check_deal_size(c, request) != "warm";
    WEIR_TRY(const auto set, request.send(c));
    if (!c.json() && !accepted.empty())
      c.line(fill(accepted, set));
    if (!c.json() && pays_padding)
      note_fuller_cars(c, set);
    if (c.given().has("watch"))
      return watch(c, set["id"].text);
    if (c.json() || accepted.empty())
      print_status(c, set);
    return 0;
  };
}

api_output with_state(std::string state, api_output output) {
  return [state = std::move(state), output = std::move(output)](context& c, api_request request) {
    member_at(request.body, "state") = json_string(state);
    return output(c, request);
  };
}

result<int> remove(context& c) {
  const auto path = "/datasets/" + coded(c.argument(0));
  WEIR_TRY(const auto set, c.node().get(path));
  const bool only_copy = set["sourceMissing"].boolean() && set["generated"].text != "0";
  if (only_copy)
    WEIR_CHECK(confirm(c, "The source is gone or empty, so this may remove the only copy of the data set's files.",
                       set["path"].text));
  if (!c.given().has("dry-run"))
    WEIR_CHECK(c.node().send("DELETE", path));
  std::vector<std::string> left{"any deals, until they end"};
  if (!set["sourceMissing"].boolean())
    left.insert(left.begin(), "the source " + set["path"].text);
  return report_removal(c, set["id"].text, "the data set, its indexes and its local CARs", left);
}

bool is_piece_of(const commitment& commp, const json::value& car) {
  const auto size = car["pieceSize"].u64().value_or(0);
  return valid_piece_size(size) && commp.padded_size <= size
         && piece_cid_v1(extended_to(commp, size).root).text() == car["pieceCid"].text;
}

/// The file gets its name only if it has the CAR's piece CID. A file that is there is verified instead of copied.
status export_car(context& c, const std::string& route, const json::value& car, const std::filesystem::path& file,
                  std::uint64_t size) {
  const bool force = c.given().has("force");
  if (std::error_code code; std::filesystem::file_size(file, code) == size) {
    WEIR_TRY(const auto commp, commp_of_file(file));
    if (is_piece_of(commp, car))
      return {};
    if (!force)
      return fail(errc::corrupt, "The folder has a damaged copy of this CAR. Pass --force to replace it.",
                  file.string());
  }
  WEIR_TRY(const auto out, whole_output::inside(file, force));
  commp_stream commp;
  WEIR_CHECK(c.node().download(route, [&](bytes_view data) {
    commp.update(data);
    return out->write(data);
  }));
  if (!is_piece_of(commp.finish(), car))
    return fail(errc::corrupt, "The node's file of this CAR is damaged. Run `weir store check --repair`.",
                car["pieceCid"].text);
  return out->finish();
}

result<int> export_cars(context& c) {
  const std::filesystem::path folder = c.given().get("output");
  if (folder.empty())
    return fail(errc::usage, "The output folder is required. Pass -o DIR.");
  WEIR_CHECK(make_folder(folder));
  const auto path = "/datasets/" + coded(c.argument(0));
  std::vector<json::value> cars;
  WEIR_CHECK(c.node().each(path + "/generations", {}, [&cars](const json::value& g) {
    if (g["state"].text == "completed")
      cars.push_back(g);
    return true;
  }));
  const bool for_deals = c.given().has("for-deals");
  WEIR_TRY(const auto set, c.node().get(path));
  if (for_deals)
    cars.insert(cars.end(), set["indexCars"].items.begin(), set["indexCars"].items.end());
  for (const auto& g : cars) {
    WEIR_TRY(const auto root, cid::parse(g["dataCid"].text));
    const auto file = folder / (root.text() + ".car");
    auto size = g["carSize"].u64().value_or(0);
    size = for_deals ? datasets::download_size(size, g["pieceSize"].u64().value_or(0)) : size;
    WEIR_CHECK(export_car(c, path + "/cars/" + g["pieceCid"].text + (for_deals ? "?pad=1" : ""), g, file, size));
    c.print(g, file.string() + fill("  {pieceCid}  {pieceSize}", g));
  }
  if (set["skipped"].text != "0")
    c.note(fill("The CARs lack {skipped} skipped paths; `weir prep skipped {name}` lists them.", set));
  return 0;
}

result<int> piece_list(context& c) {
  const auto path = "/datasets/" + coded(c.argument(0)) + "/piece-list";
  if (c.given().has("serve") && c.given().has("withdraw"))
    return fail(errc::usage, "--serve cannot be combined with --withdraw.");
  if (c.given().has("withdraw")) {
    WEIR_CHECK(c.node().send("DELETE", path));
    return c.print(json::object({{"withdrawn", true}}), "The piece lists and their pieces are no longer served.");
  }
  if (!c.given().has("serve")) {
    WEIR_CHECK(c.node().download(path, [&c](bytes_view data) {
      c.out() << as_text(data);
      return status{};
    }));
    return 0;
  }
  WEIR_TRY(const auto list, c.node().send("POST", path));
  c.print(list, list["url"].text);
  c.note(fill("Anyone can now download this list and its {pieces} pieces. A deal pays for {size:size}.", list));
  if (list["url"].text.find(":7777/") == std::string::npos)
    c.note("Providers download from port 7777 of the list's host by default. Forward that port to the pieces listener, "
           "or tell them yours.");
  return 0;
}

} // namespace prep_commands

std::string safe_scan_text(const json::value& set) {
  const auto& scan = set["safeScan"];
  if (!scan.is_object())
    return {};
  return fill(scan["current"].boolean() ? "as of the newest scan, unchanged since {time:minute}"
                                        : "as of the scan of {time:minute}, /ipfs/{index}",
              scan);
}

std::vector<command> preparation_commands() {
  namespace prep = prep_commands;
  const option watch{"watch", "", "show progress until the preparation ends", false, {}, not_sent};
  const option new_excludes{
      "exclude", "PATTERN", "leave out the paths that match, instead of the saved patterns; '' saves none",
      true,      {},        not_sent};
  const option preserve_mode{
      "preserve-mode", "true|false",      "keep the permissions of files and folders in the index (default: true)",
      false,           {"true", "false"}, "preserveMode"};
  const std::vector<column> entry_columns{{"TYPE", "{type}"}, {"SIZE", "{size:size}"}, {"PATH", "{path}"}};
  return with_configuration(
      "deal_preparation_service",
      {
          api_command("prep start", "datasets.create", "--name survey --path /data/survey",
                      prep::then_watch("Accepted. dataset-id: {id}", true),
                      {encrypt_option, no_encrypt_option, storage_option, exclude_option, ignore_file_option,
                       preserve_mode, watch}),
          api_command("prep status DATASET", "datasets.get", "survey --watch", prep::then_watch(""), {watch}),
          api_command("prep list", "datasets.list", "",
                      as_table({{"ID", "{id}"},
                                {"NAME", "{name}"},
                                {"STATE", prep::state_of},
                                {"VERDICT", "{verdict}"},
                                {"CARS", prep::cars_of},
                                {"FILES", "{files}"},
                                {"SIZE", "{bytes:size}"}})),
          api_command("prep pause DATASET", "datasets.change state skipUnreadable", "survey",
                      prep::with_state("paused", as_line("{name}  is paused")))
              .with_summary("Pause a preparation. The CARs that are being written start again when it is resumed."),
          api_command("prep resume DATASET", "datasets.change state", "survey",
                      prep::with_state("active", prep::then_watch("{name}  is resumed")), {watch})
              .with_summary("Resume a preparation after a pause or a failure."),
          api_command("prep rescan DATASET", "datasets.rescan", "survey", prep::then_watch("{name}  is being scanned"),
                      {new_excludes, ignore_file_option, watch}),
          api_command("prep move DATASET PATH", "datasets.move", "survey /archive/survey",
                      prep::then_watch("{name}  has the source {path}")),
          api_command("prep prune DATASET", "datasets.prune", "survey --watch",
                      prep::then_watch("{name}  is being pruned"), {watch}),
          api_command("prep defaults", "datasets.defaults.get", ""),
          api_command("prep flush DATASET", "datasets.flush", "survey",
                      as_line("Any collected changes are being bought.")),
          {"prep remove DATASET",
           "Remove a data set with its index and its local CARs. The source is not touched.",
           "survey",
           prep::remove,
           {yes_option("confirm the removal of a data set whose source is gone"), dry_run_option}},
          api_command("prep cars DATASET", "datasets.generations", "survey",
                      as_table({{"INDEX", "{index}"},
                                {"STATE", "{state}"},
                                {"FILES", "{files}"},
                                {"SIZE", "{bytes:size}"},
                                {"DATA CID", "{dataCid}"},
                                {"PIECE CID", "{pieceCid}"}})),
          api_command("prep files DATASET INDEX", "datasets.generations.files", "survey 0"),
          api_command("prep skipped DATASET", "datasets.skipped", "survey"),
          {"prep export DATASET",
           "Copy the generated CARs to a folder as DATA_CID.car, for offline deals or another web server.",
           "survey -o /mnt/disk",
           prep::export_cars,
           {{"output", "DIR", "the folder; intact CARs that it has already are not copied again; required"},
            {"for-deals", "",
             "also copy the index, and add zeros to a CAR of at most half its piece, as providers require"},
            force_option}},
          {"prep piece-list DATASET",
           "Print the piece list of a data set for Filecoin's Cold Storage, as the PoRep market's client reads it.",
           "survey --serve",
           prep::piece_list,
           {{"serve", "", "let anyone download the list and its pieces from the pieces listener, and print its URL"},
            {"withdraw", "", "stop serving all lists of the data set"}}},
          api_command("prep workers", "datasets.workers", ""),
          api_command("search DATASET [PATTERN]", "datasets.files q recursive", "survey '*.fits'",
                      as_table(entry_columns))
              .with_summary("Search a data set by name or path. Without a pattern, list one of its folders."),
      });
}

} // namespace weir::cli
