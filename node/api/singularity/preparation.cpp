// The routes of Singularity's deal preparation service, with its JSON.
#include "actors/datasets/dataset_records.hpp"
#include "messages/types/units.hpp"
#include "node/api/core/routes.hpp"
#include "node/operations/datasets/preparations.hpp"
#include "storage/datasets/file_list.hpp"

#include <algorithm>

namespace weir::api {

namespace singularity_preparation {

constexpr std::uint64_t max_listed_files = 100'000;

/// "32 GiB", not "32.0 GiB".
std::string short_size(std::uint64_t bytes) {
  auto text = cli::size_text(bytes);
  if (const auto zero = text.find(".0 "); zero != std::string::npos)
    text.erase(zero, 2);
  return text;
}

struct created {
  std::string id;
  void describe(schema::builder& f) { f("id", id); }
};

status create(const context& c, const new_dataset_request& q, const reply<created>& done) {
  return create_dataset(c, q, done.from<dataset>([](const dataset& made) { return created{made.id}; }));
}

struct change_request : dataset_request {
  std::string state;
  void describe(schema::builder& f) {
    dataset_request::describe(f);
    f("state", state, "The new state.").one_of("paused active removed").required();
  }
};

status change(const context& c, const change_request& q, const reply<empty_object>& done) {
  return change_dataset(c, q.id, q.state, false, done.with<dataset>({}));
}

struct summary {
  dataset set;
  std::string deal_size, min_size, max_size, status, scanning_status;
  std::uint32_t in_progress = 0;

  static summary of(const dataset& set, const worker_list& running) {
    const std::string state = set.state == dataset_state::failed ? "error" : to_string(set.state);
    const auto busy = std::ranges::count_if(running.workers, [&set](const worker_status& w) {
      return w.step == preparation_step::generating && w.dataset == set.id;
    });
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

status list(const context& c, const no_request&, const reply<std::vector<summary>>& done) {
  return ask_workers(c, done.from<worker_list>([c](const worker_list& running) -> result<std::vector<summary>> {
    std::vector<summary> all;
    WEIR_CHECK(c.newest()->each<dataset>([&](const stored<dataset>& set) {
      if (c.who.sees(set.value.owner) && set.value.state != dataset_state::removed)
        all.push_back(summary::of(set.value, running));
    }));
    return all;
  }));
}

struct generation_summary {
  generation g;
  std::string id, worker, status;

  static generation_summary of(const dataset& set, const generation& g, const worker_list& running) {
    generation_summary made{g, set.id + "." + std::to_string(g.index), {}, {}};
    const auto state = generation_state(set, g, running, made.worker);
    made.status = state == "failed" ? "error" : state == "waiting" || state == "generating" ? "active" : state;
    return made;
  }
  void describe(schema::builder& f, std::string_view status_name = "status") {
    f("id", id);
    f("index", g.index);
    f("workerId", worker);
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

status get(const context& c, const dataset_request& q, const reply<details>& done) {
  return ask_workers(c, done.after<worker_list>([c, q, done](const worker_list& running) {
    return c.in_background(done, false, [who = c.who, state = c.newest(), q, running]() -> result<details> {
      WEIR_TRY(const auto set, visible_dataset(who, *state, q.id));
      WEIR_TRY(const auto generations, datasets::generations_of(*state, set.id));
      details found{summary::of(set, running), {}};
      for (const auto& g : generations)
        found.generations.push_back(generation_summary::of(set, g.value, running));
      return found;
    });
  }));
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

status list_files(const context& c, const dataset& set, const generation_summary& head,
                  const reply<generation_details>& done) {
  const auto convert = [set, head](const generation_files& listed) {
    generation_details found{head, set.name, set.path, {}, listed.more};
    for (const auto& file : listed.files)
      found.files.push_back({set.path + "/" + file.path, std::string{datasets::name_of(file.path)}, file.size,
                             file.start, file.end - file.start == file.size ? 0 : file.end});
    return found;
  };
  return c.ask(done.from<generation_files>(convert), ask_time, c.node->actors.dataset_reader,
               list_generation{set.id, head.g.done() ? head.g.manifest : head.g.plan, 0, max_listed_files});
}

status get_generation(const context& c, const generation_request& q, const reply<generation_details>& done) {
  const auto state = c.newest();
  const auto dot = q.id.rfind('.');
  const auto index = cli::parse_number(q.id.substr(dot + 1)).value_or(UINT64_MAX);
  const auto set = visible_dataset(c.who, *state, q.id.substr(0, dot));
  if (!set || index > UINT32_MAX)
    return no_such("generation", q.id);
  WEIR_TRY(const auto g, state->find<generation>({set->id, static_cast<std::uint32_t>(index)}));
  if (!g)
    return no_such("generation", q.id);
  return ask_workers(c, done.after<worker_list>([c, set = *set, g = g->value, done](const worker_list& running) {
    return list_files(c, set, generation_summary::of(set, g, running), done);
  }));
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
