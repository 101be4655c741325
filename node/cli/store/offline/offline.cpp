// offline manifest, offline verify: data made ready for deals
// without a node, to travel on disks. The first three are `car create`,
// `commp` and `piece aggregate` under the names that people look for here.
#include "adapters/json/writer.hpp"
#include "messages/types/text.hpp"
#include "node/cli/progress.hpp"
#include "node/cli/store/downloads/output.hpp"
#include "node/cli/store/offline/car_facts.hpp"
#include "node/cli/store/offline/car_input.hpp"
#include "node/cli/store/offline/manifest.hpp"
#include "node/cli/store/offline/tools.hpp"
#include "storage/hash/cid_names.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/support/text_file.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <ostream>
#include <set>

namespace weir::cli {

namespace {

namespace fs = std::filesystem;

result<std::vector<found_car>> cars_of(const parsed& given) {
  std::vector<found_car> out;
  std::error_code ignored;
  for (const auto& path : given.arguments) {
    if (path == "-") {
      WEIR_CHECK(each_text_line("-", 4096, [&](std::string_view line, std::size_t) -> status {
        const std::string name{fs::exists(line, ignored) ? line : trim_spaces(line)};
        if (!name.empty())
          out.push_back({name, name});
        return {};
      }));
    } else if (!fs::is_directory(path, ignored)) {
      out.push_back({path, path});
    } else if (given.arguments.size() == 1) {
      WEIR_TRY(out, cars_below(path));
    } else {
      return fail(errc::usage, "Give either one folder or a list of files.", path);
    }
  }
  if (out.empty())
    return fail(errc::not_found, "No .car file was found.", given.arguments[0]);
  return out;
}

error in_file(error e, const std::string& name) {
  e.message = name + ": " + e.message;
  return e;
}

/// The root of a CAR's blocks, or the first block that one piece of a set names in its header.
result<root_choice> payload_root(const car_facts& car) {
  auto choice = car.graph.choose_root();
  if (!choice && car.roots.size() == 1 && car.graph.header_roots() == car.roots && car.graph.has(car.roots[0]))
    return root_choice{car.roots[0], {}};
  if (!choice && choice.error().code == errc::usage)
    return fail(errc::unsupported, "A manifest needs one root for each CAR, and this one has several.",
                choice.error().value);
  return choice;
}

/// What the CARs of a manifest hold together. Pieces of one set link to each other's blocks.
struct manifest_set {
  car_graph graph;
  std::set<cid> roots;    ///< of the entries
  bool has_parts = false; ///< the blocks of some CAR do not determine a root
};

result<manifest_entry> entry_of(context& c, const found_car& found, manifest_set& set, progress& bar) {
  std::error_code ignored;
  if (fs::equivalent(found.path, output_name(c.given()), ignored))
    return fail(errc::usage, "The manifest would replace one of its own CARs. Name another file with -o.", found.path);
  bar.start(found.name, fs::file_size(found.path, ignored));
  const auto show_progress = [&](std::uint64_t done) { bar.update(done); };
  WEIR_TRY(auto car, read_car_facts(found.path, show_progress, c.given().has("partial") ? nullptr : &set.graph));
  bar.finish();
  if (!car.good)
    return in_file(car.good.error(), found.name);
  auto choice = payload_root(car);
  if (!choice)
    return in_file(choice.error(), found.name);
  for (const auto& warning : choice->warnings)
    c.note(found.name + ": " + warning);
  if (car.is_v2)
    c.note(found.name + " is a CAR version 2. Its piece CID is that of the version 1 payload inside it.");
  set.roots.insert(choice->root);
  set.has_parts = set.has_parts || !car.graph.choose_root();
  WEIR_CHECK(fit_piece_size(c.given(), car.commp));
  return manifest_entry{found.name, choice->root, piece_cid_v1(car.commp.root), car.size, car.commp.padded_size};
}

status check_set(context& c, const manifest_set& set, const std::vector<found_car>& cars) {
  if (const auto& decoded = set.graph.first_decode_error(); !decoded)
    return fail(decoded.error().code, decoded.error().message + " Pass --partial to accept it.", decoded.error().value);
  if (const auto missing = set.graph.any_missing()) {
    const auto count = set.graph.missing();
    return fail(errc::corrupt,
                cars[missing->car].path + ": " + std::to_string(count) + (count == 1 ? " block is" : " blocks are")
                    + " linked to but in none of these CARs. Add the missing CARs, or pass --partial.",
                missing->id.text());
  }
  auto unlisted = set.graph.top_blocks();
  std::erase_if(unlisted, [&](const cid& top) { return set.roots.contains(top); });
  if (unlisted.empty())
    return {};
  if (set.has_parts)
    return fail(errc::corrupt,
                "Some blocks are not reachable from any listed root, so the piece with the root is probably missing. "
                "Add it, or pass --partial.",
                list_cids(unlisted));
  c.note("Some blocks are not reachable from any listed root: " + list_cids(unlisted) + ".");
  return {};
}

/// A manifest on its way to where it was asked for.
class manifest_output {
public:
  explicit manifest_output(context& c) : c_{c}, path_{c.given().has("output") ? output_name(c.given()) : "-"} {
    auto format = c.given().get("format");
    lines_ = format.empty() ? ascii_lower(path_).ends_with(".jsonl") || (path_ == "-" && c.json()) : format == "jsonl";
  }
  status open() {
    if (path_ != "-") {
      WEIR_TRY(file_, whole_output::open(path_, c_.given().has("force")));
    }
    return lines_ ? status{} : write(csv_head());
  }
  status add(const manifest_entry& e) {
    ++cars_;
    bytes_ += e.car_size;
    if (lines_)
      return write(json_line(e));
    WEIR_TRY(auto line, csv_line(e));
    return write(line);
  }
  status finish() {
    if (!file_)
      return {};
    WEIR_CHECK(file_->finish());
    if (!c_.json()) {
      c_.line(std::to_string(cars_) + (cars_ == 1 ? " CAR, " : " CARs, ") + std::to_string(bytes_) + " bytes  "
              + path_);
      return {};
    }
    json::writer w;
    w.begin_object().member("file", path_).member("cars", cars_).member("bytes", bytes_).end_object();
    c_.object(w.take());
    return {};
  }

private:
  status write(const std::string& line) {
    if (file_)
      return file_->write(as_bytes(line + '\n'));
    c_.out() << line << '\n' << std::flush;
    return {};
  }

  context& c_;
  std::string path_;
  bool lines_;
  std::unique_ptr<whole_output> file_;
  std::uint64_t cars_ = 0, bytes_ = 0;
};

status write_manifest(context& c) {
  WEIR_TRY(auto cars, cars_of(c.given()));
  manifest_output out{c};
  WEIR_CHECK(out.open());
  progress bar{c.err(), error_is_terminal() && !c.json()};
  manifest_set set;
  for (const auto& car : cars) {
    WEIR_TRY(auto entry, entry_of(c, car, set, bar));
    WEIR_CHECK(out.add(entry));
  }
  WEIR_CHECK(check_set(c, set, cars));
  return out.finish();
}

int manifest(context& c) {
  return c.done(write_manifest(c));
}

// --------------------------------------------------------------------- verify

/// What is another way than the manifest says.
struct mismatch {
  std::string_view what;
  std::string is, wanted;
};

void compare(std::vector<mismatch>& found, std::string_view what, std::string is, std::string wanted) {
  if (is != wanted)
    found.push_back({what, std::move(is), std::move(wanted)});
}

/// A piece may be larger than its data need, never smaller.
commitment as_wanted(const commitment& c, std::uint64_t piece_size) {
  return piece_size > c.padded_size ? extended_to(c, piece_size) : c;
}

std::string roots_text(const std::vector<cid>& roots) {
  std::string out;
  for (const auto& r : roots)
    out += (out.empty() ? "" : " ") + r.text();
  return out.empty() ? "none" : out;
}

std::vector<mismatch> mismatches_of(const manifest_entry& e, const std::string& path, progress& bar) {
  bar.start(e.file, e.car_size);
  auto car = read_car_facts(path, [&](std::uint64_t done) { bar.update(done); });
  if (!car)
    return {{"file", to_string(car.error()), "readable"}};
  std::vector<mismatch> found;
  auto commp = as_wanted(car->commp, e.piece_size);
  compare(found, "size", std::to_string(car->size), std::to_string(e.car_size));
  // The manifests of other tools, and of a damaged CAR, have the root of the header.
  const auto choice = car->good ? payload_root(*car) : car->good.error();
  const bool in_header = car->roots == std::vector{e.payload} && (!choice || !car->graph.header_roots().empty())
                         && (!car->good || car->graph.has(e.payload));
  const bool same_root = choice && std::ranges::count(names_of(e.payload), choice->root) > 0; // in either version
  if (!in_header && !same_root)
    compare(found, "root",
            choice      ? choice->root.text()
            : car->good ? "unclear"
                        : roots_text(car->roots),
            e.payload.text());
  compare(found, "piece CID", piece_cid_v1(commp.root).text(), e.piece.text());
  compare(found, "piece size", std::to_string(commp.padded_size), std::to_string(e.piece_size));
  if (!car->good)
    found.push_back({"blocks", to_string(car->good.error()), "whole"});
  return found;
}

void tell(context& c, const manifest_entry& e, const std::vector<mismatch>& found) {
  if (!c.json()) {
    for (const auto& m : found)
      c.line(e.file + ": " + std::string{m.what} + " is " + m.is + ", wanted " + m.wanted);
    return;
  }
  json::writer w;
  w.begin_object().member("file", e.file).member("good", found.empty()).key("mismatches").begin_array();
  for (const auto& m : found)
    w.begin_object().member("what", m.what).member("is", m.is).member("wanted", m.wanted).end_object();
  w.end_array().end_object();
  c.object(w.take());
}

fs::path folder_of(const parsed& given) {
  if (given.arguments.size() > 1)
    return given.arguments[1];
  return given.arguments[0] == "-" ? fs::path{} : fs::path{given.arguments[0]}.parent_path();
}

result<int> verify_manifest(context& c) {
  std::size_t cars = 0, bad = 0;
  auto folder = folder_of(c.given());
  progress bar{c.err(), error_is_terminal() && !c.json()};
  auto check = [&](const manifest_entry& e) -> status {
    auto found = mismatches_of(e, find_car(folder, e).string(), bar);
    bar.finish();
    tell(c, e, found);
    ++cars;
    bad += found.empty() ? 0 : 1;
    return {};
  };
  WEIR_CHECK(each_entry(c.argument(0), check, [&](const std::string& warning) { c.note(warning); }));
  if (!c.json())
    c.line(std::to_string(cars - bad) + " of " + std::to_string(cars) + " CARs match the manifest.");
  return bad == 0 ? 0 : 1;
}

} // namespace

std::vector<command> offline_commands() {
  return {
      {"offline manifest DIR|CAR…|-",
       "Verify CARs and list their roots, piece CIDs and sizes. - reads file names from standard input.",
       "cars/ -o cars/manifest.csv",
       manifest,
       {{"output", "FILE|-", "file to write (default: standard output)"},
        {"format",
         "NAME",
         "format of the manifest (default: csv, or jsonl with --json or a .jsonl file)",
         false,
         {"csv", "jsonl"}},
        {"piece-size", "SIZE", "pad every piece to this size, a power of two"},
        {"partial", "", "allow links to blocks that are in none of these CARs"},
        force_option}},
      {"offline verify MANIFEST|- [DIR]",
       "Check CARs against a CSV or JSON manifest. Lists every mismatch and exits with 1 if there is one.",
       "cars/manifest.csv", verify_manifest},
  };
}

} // namespace weir::cli
