// car verify: is every block of a CAR what its CID says, is its DAG complete,
// and is its index one of this CAR.
#include "adapters/json/writer.hpp"
#include "node/cli/store/offline/car_facts.hpp"
#include "node/cli/store/offline/car_input.hpp"
#include "node/cli/store/offline/tools.hpp"
#include "storage/car/car_salvage.hpp"
#include "storage/car/car_v2.hpp"

#include <algorithm>
#include <set>

namespace weir::cli {

namespace {

std::uint64_t short_hash(bytes_view digest) {
  return std::hash<std::string_view>{}(as_text(digest));
}

/// Where the blocks of a CAR are, against what its index says. Memory: about 80 bytes a block.
class indexed_places {
public:
  void add(const cid& id, const car_position& where) {
    if (id.hash_code() != hash_code::identity)
      by_frame_.emplace(where.frame, short_hash(id.digest()));
  }

  /// errc::malformed when the index is damaged, or of another CAR. `start`: of the CAR version 1 in the file.
  status check(const decoded_car_index& index, std::uint64_t start) const {
    std::unordered_set<std::uint64_t> named;
    for (const auto& e : index.entries) {
      auto found = by_frame_.find(start + e.offset);
      const bool identity = e.hash == static_cast<std::uint64_t>(hash_code::identity);
      if (!identity && (found == by_frame_.end() || found->second != short_hash(e.digest)))
        return fail(errc::malformed,
                    "The CAR's index has a wrong offset for a block. Rebuild it with `weir car index`.",
                    "at byte " + std::to_string(e.offset));
      named.insert(short_hash(e.digest));
    }
    for (const auto& [frame, digest] : by_frame_)
      if (named.count(digest) == 0)
        return fail(errc::malformed, "A block is missing from the CAR's index. Rebuild it with `weir car index`.",
                    "at byte " + std::to_string(frame - start));
    return {};
  }

private:
  std::unordered_map<std::uint64_t, std::uint64_t> by_frame_;
};

/// A pipe cannot be read a second time.
bool can_reread(const std::string& path) {
  std::error_code unknown;
  return path != "-" && std::filesystem::is_regular_file(path, unknown);
}

status check_index(const std::string& path, const indexed_places& places) {
  if (!can_reread(path))
    return {};
  WEIR_TRY(auto where, locate_car_payload(path));
  WEIR_TRY(auto index, read_car_v2_index(path, UINT64_MAX));
  return index ? places.check(*index, where.offset) : status{};
}

struct verified_car {
  car_summary summary;
  car_graph graph;
  status damage, index;

  /// Blocks that a link or the header names and that are not in the CAR.
  std::uint64_t missing() const {
    const auto absent = [this](const cid& root) { return !graph.has(root); };
    return graph.missing() + static_cast<std::uint64_t>(std::ranges::count_if(graph.header_roots(), absent));
  }
};

/// After the first error, searches the whole file for the blocks that are still intact.
result<verified_car> verify_blocks_of(const std::string& path) {
  verified_car car;
  indexed_places places;
  auto summary = read_cars(path, [&](const cid& id, bytes_view block, const car_position& where) {
    car.graph.add_block(id, block);
    places.add(id, where);
    return status{};
  });
  if (summary) {
    car.summary = *std::move(summary);
    car.graph.end_car(car.summary.roots);
    car.index = check_index(path, places);
    return car;
  }
  const auto intact = can_reread(path) ? search_car(path).value_or({}) : car_index{};
  if (intact.entries.empty())
    return summary.error();
  car = {{intact.roots, intact.entries.size(), 0}, {}, summary.error(), {}};
  WEIR_TRY(auto file, car_file::open_indexed(path, intact));
  WEIR_CHECK(add_to_graph(intact, *file, car.graph));
  return car;
}

/// The roots that are reported, and the top blocks that none of them reaches.
struct verified_roots {
  std::vector<cid> roots, unreachable;
};

verified_roots roots_of(const car_graph& graph, const result<root_choice>& choice) {
  const bool overruled = choice && !choice->warnings.empty();
  verified_roots found{overruled ? std::vector{choice->root} : graph.header_roots(), graph.top_blocks()};
  const std::set<cid> reported{found.roots.begin(), found.roots.end()};
  std::erase_if(found.unreachable, [&](const cid& top) { return reported.contains(top); });
  return found;
}

void say_text(context& c, const verified_car& car, const verified_roots& found) {
  const auto count = std::to_string(car.summary.blocks);
  c.line(car.damage
             ? "All " + count + " blocks match their CIDs."
             : "The CAR is damaged. " + count + " blocks are intact; `weir car extract` recovers the complete files.");
  for (const auto& root : found.roots)
    c.line("root " + root.text());
  if (!found.unreachable.empty())
    c.line("Some blocks are not reachable from a root in the header. Their roots: " + list_cids(found.unreachable)
           + ".");
  for (const auto& root : car.graph.header_roots())
    if (!car.graph.has(root))
      c.line("The DAG is incomplete: the header names the root " + root.text() + ", which is missing.");
  if (const auto missing = car.graph.any_missing())
    c.line("The DAG is incomplete: " + std::to_string(car.graph.missing()) + " linked blocks are missing, such as "
           + missing->id.text() + ".");
  if (const auto unread = car.graph.undecodable(); unread > 0)
    c.line("The links of " + std::to_string(unread) + (unread == 1 ? " block" : " blocks")
           + " cannot be read: " + to_string(car.graph.first_decode_error().error()));
}

void say_json(context& c, const verified_car& car, const verified_roots& found) {
  json::writer w;
  const auto write_cids = [&w](std::string_view name, const std::vector<cid>& ids) {
    w.key(name).begin_array();
    for (const auto& id : ids)
      w.value(id.text());
    w.end_array();
  };
  w.begin_object();
  write_cids("roots", found.roots);
  write_cids("headerRoots", car.summary.roots);
  write_cids("unreachableRoots", found.unreachable);
  w.member("blocks", car.summary.blocks).member("payloadSize", car.summary.payload_size);
  w.member("missing", car.missing()).member("unread", car.graph.undecodable());
  c.object(w.member("damaged", !car.damage).end_object().take());
}

int verify_car(context& c) {
  const auto car = verify_blocks_of(c.argument(0));
  if (!car)
    return c.fail(car.error());
  const auto choice = car->graph.choose_root();
  if (!choice && choice.error().code == errc::not_found)
    return c.fail(choice.error());
  const auto found = roots_of(car->graph, choice);
  c.json() ? say_json(c, *car, found) : say_text(c, *car, found);
  for (const auto& warning : choice.value_or({}).warnings)
    c.note(warning);
  if (!car->damage)
    return c.fail(car->damage.error());
  if (!car->index && car->index.error().code != errc::unsupported)
    return c.fail(car->index.error());
  if (!car->index)
    c.note("The index has an unknown format and was not checked: " + to_string(car->index.error()));
  const bool complete = car->missing() == 0 && car->graph.undecodable() == 0 && (choice || found.unreachable.empty());
  return complete || c.given().has("partial") ? 0 : 1;
}

} // namespace

std::vector<command> car_verify_commands() {
  return {{"car verify FILE|-",
           "Verify the blocks, the completeness and the index of a CAR or piece.",
           "data.car",
           verify_car,
           {{"partial", "", "allow links to blocks that are not in this CAR"}}}};
}

} // namespace weir::cli
