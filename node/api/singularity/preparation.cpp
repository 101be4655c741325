// The routes of Singularity's deal preparation service, with its JSON.
#include "messages/types/units.hpp"
#include "node/api/core/routes.hpp"
#include "node/api/singularity/calls.hpp"
#include "node/operations/datasets/dataset_details.hpp"
#include "storage/datasets/file_list.hpp"

#include <algorithm>

namespace weir::api {

namespace singularity_preparation {

using namespace singularity;

constexpr std::uint64_t max_listed_files = 100'000;

/// "32 GiB", not "32.0 GiB".
std::string short_size(std::uint64_t bytes) {
  auto text = size_text(bytes);
  if (const auto zero = text.find(".0 "); zero != std::string::npos)
    text.erase(zero, 2);
  return text;
}

struct create_request : datasets::new_dataset_request {
  using response = created;
};

task<created> create(const context& c, const create_request& q) {
  return call_api<datasets::new_dataset_request>(c, q).map([](const dataset& made) { return created{made.id}; });
}

struct change_request : dataset_request {
  std::string state;
  void describe(schema::builder& f) {
    dataset_request::describe(f);
    f("state", state, "The new state.").one_of("paused active removed").required();
  }
};

task<empty_object> change(const context& c, const change_request& q) {
  if (q.state == "removed")
    return call_api(c, datasets::remove_dataset_request{q}).map(no_content);
  return call_api(c, datasets::change_dataset_request{q, q.state}).map(no_content);
}

struct summary {
  dataset set;
  std::string deal_size, min_size, max_size, status, scanning_status;
  std::uint32_t in_progress = 0;

  static summary of(const dataset& set, const std::vector<generation_view>& generations) {
    const std::string state = set.state == dataset_state::failed ? "error" : to_string(set.state);
    const auto busy = std::ranges::count(generations, "generating", &generation_view::state);
    return {set,   short_size(set.deal_size),         short_size(set.min_size),        short_size(set.max_size),
            state, set.scanned ? "completed" : state, static_cast<std::uint32_t>(busy)};
  }
  void describe(schema::builder& f) {
    f("id", set.id);
    f("name", set.name);
    f("path", set.path);
    f("dealSize", deal_size);
    f("minSize", min_size);
    f("maxSize", max_size);
    f("scanningStatus", scanning_status).one_of("active paused completed error");
    f("generationCompleted", set.generated);
    f("generationInprogress", in_progress);
    f("generationTotal", set.generations);
    f("status", status, "Of the whole preparation.").one_of("active paused completed error");
    f("errorMessage", set.problem.message).omit_empty();
    f("indexCid", set.index).omit_empty();
    f("skipped", set.skipped, "Paths that the current scan left out.");
  }
};

task<std::vector<summary>> list(const context& c, const no_request& /* q */) {
  WEIR_AWAIT(const auto sets, all_pages(c, list_datasets_request{}));
  std::vector<summary> all;
  for (const auto& set : sets.items) {
    result<page<generation_view>> generations = page<generation_view>{};
    if (set.generated < set.generations) {
      WEIR_AWAIT_RESULT(generations, all_pages(c, generations_request{{{set.id}, {}}}));
    }
    if (generations)
      all.push_back(summary::of(set, generations->items));
    else if (generations.error().code != errc::not_found) // it may have been removed meanwhile
      co_return generations.error();
  }
  co_return all;
}

struct generation_summary {
  generation g;
  std::string id, status;

  static generation_summary of(const dataset& set, const generation_view& g) {
    return {g, set.id + "." + std::to_string(g.index),
            g.state == "failed"                               ? "error"
            : g.state == "waiting" || g.state == "generating" ? "active"
                                                              : g.state};
  }
  void describe(schema::builder& f, std::string_view status_name = "status") {
    f("id", id);
    f("index", g.index);
    f("workerId", g.worker);
    f(status_name, status).one_of("active paused completed error");
    f("dataCid", g.root);
    f("pieceCid", g.piece);
    f("pieceSize", g.piece_size);
  }
};

struct details : summary {
  std::vector<generation_summary> generations;
  void describe(schema::builder& f) {
    summary::describe(f);
    f("generationRequests", generations);
  }
};

task<details> get(const context& c, const dataset_request& q) {
  WEIR_AWAIT(const auto set, call_api(c, get_dataset_request{q}));
  WEIR_AWAIT(const auto generations, all_pages(c, generations_request{{{set.id}, {}}}));
  details found{summary::of(set, generations.items), {}};
  for (const auto& g : generations.items)
    found.generations.push_back(generation_summary::of(set, g));
  co_return found;
}

struct file_item {
  std::string path, name;
  std::uint64_t size = 0, start = 0, end = 0;
  void describe(schema::builder& f) {
    f("path", path);
    f("name", name);
    f("size", size);
    f("start", start);
    f("end", end, "0 if the CAR holds the whole file.");
  }
};

struct generation_details : generation_summary {
  std::string name, path;
  std::vector<file_item> files;
  bool truncated = false;
  void describe(schema::builder& f) {
    generation_summary::describe(f, "state");
    f("name", name);
    f("path", path);
    f("fileList", files);
    f("fileListTruncated", truncated, "The list ends at 100,000 files. `datasets.generations.files` has all.");
  }
};

struct generation_request {
  std::string id;
  void describe(schema::builder& f) { f("id", id, "The data set's id, a dot and the generation's index."); }
};

task<generation_details> get_generation(const context& c, const generation_request& q) {
  const auto dot = q.id.rfind('.');
  const auto index = parse_number(q.id.substr(dot + 1)).value_or(UINT64_MAX);
  WEIR_AWAIT_RESULT(const auto set, call_api(c, get_dataset_request{{q.id.substr(0, dot)}}));
  if (!set && set.error().code != errc::not_found)
    co_return set.error();
  if (!set || index > UINT32_MAX)
    co_return no_such("generation", q.id);
  const page_request only_it{.limit = 1, .after = index == 0 ? "" : std::to_string(index - 1)};
  WEIR_AWAIT(const auto one, call_api(c, generations_request{{{set->id}, only_it}}));
  if (one.items.empty() || one.items[0].index != index)
    co_return no_such("generation", q.id);
  WEIR_AWAIT(const auto files,
             all_pages(c, generation_files_request{{{set->id}, {}}, one.items[0].index}, max_listed_files));
  generation_details found{generation_summary::of(*set, one.items[0]), set->name, set->path, {}, !files.next.empty()};
  for (const auto& file : files.items)
    found.files.push_back({set->path + "/" + file.path, std::string{datasets::name_of(file.path)}, file.size,
                           file.start, file.end - file.start == file.size ? 0 : file.end});
  co_return found;
}

} // namespace singularity_preparation

operations singularity_preparation_operations() {
  namespace ops = singularity_preparation;
  constexpr operation_details own_path{.prefix = ""};
  return {
      define<ops::create>("singularity.preparation.create", "POST /preparation", allow::admin,
                          "Start a preparation, as in Singularity.", own_path),
      define<ops::change>("singularity.preparation.change", "POST /preparation/{id}", allow::writer,
                          "Pause, resume or remove a preparation, as in Singularity.", own_path),
      define<ops::list>("singularity.preparation.list", "GET /preparations", allow::reader,
                        "List preparations, as in Singularity.", own_path),
      define<ops::get>("singularity.preparation.get", "GET /preparation/{id}", allow::reader,
                       "Show a preparation with its generations, as in Singularity.", own_path),
      define<ops::get_generation>("singularity.generation.get", "GET /generation/{id}", allow::reader,
                                  "Show a generation with its files, as in Singularity.", own_path),
  };
}

} // namespace weir::api
