// The operations on the preparation of data sets.
#include "node/operations/datasets/preparations.hpp"

#include "actors/datasets/piece_list_requests.hpp"
#include "actors/datasets/replication/dataset_publisher.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/warm/dataset_storage.hpp"
#include "messages/actors/dataset_backends.hpp"
#include "messages/types/text.hpp"
#include "messages/types/units.hpp"
#include "node/config/singularity.hpp"
#include "node/operations/core/evidence.hpp"
#include "node/operations/datasets/dataset_details.hpp"

namespace weir::schema {

void describe(builder& f, skipped_path& s) {
  f("path", s.path);
  f("reason", s.reason);
}

void describe(builder& f, listed_file& file) {
  f("path", file.path);
  f("size", file.size, "Of the whole file.");
  f("start", file.start);
  f("end", file.end, "The byte after the last one in this CAR.");
  f("cid", file.node, "Of this part; empty until the CAR is generated.");
}

} // namespace weir::schema

namespace weir::api::dataset_ops {

result<page<assessed_dataset>> read_datasets(const context& c, const page_request& q) {
  page<assessed_dataset> found;
  const auto take = [&](const dataset& set) -> status {
    if (c.who.sees(set.owner) && set.state != dataset_state::removed) {
      WEIR_TRY(found.items.emplace_back(), assessed_dataset::of(*c.newest(), set.id, evidence_for(c)));
    }
    return status{};
  };
  WEIR_CHECK(scan_page<dataset>(*c.newest(), range_after(q.after), q.limit, found, take,
                                [](const dataset& set) { return set.id; }));
  return found;
}

task<page<assessed_dataset>> list(const context& c, const list_datasets_request& q) {
  return c.run_blocking(pool_lane::read, [c, q] { return read_datasets(c, q.page); });
}

/// The cursor of these lists is the number of the last row.
result<records::scan_range> range_in(const dataset& set, const page_request& page) {
  records::scan_range range{records::encode_prefix(set.id), {}};
  if (page.after.empty())
    return range;
  const auto last = parse_number(page.after);
  if (!last || *last > UINT32_MAX)
    return invalid_cursor(page.after);
  range.after = records::encode_key(records::dataset_row_key{set.id, static_cast<std::uint32_t>(*last)});
  return range;
}

/// `worker` is set to the one that has the generation.
std::string generation_state(const dataset& set, const generation& g, const worker_list& running, std::string& worker) {
  worker = g.worker;
  if (g.done())
    return "completed";
  for (const auto& w : running.workers)
    if (w.step == preparation_step::generating && w.dataset == g.dataset && w.generation == g.index) {
      worker = w.id;
      return "generating";
    }
  if (set.state == dataset_state::failed && g.problem.any())
    return "failed";
  return set.state == dataset_state::active ? "waiting" : "paused";
}

task<page<generation_view>> generations(const context& c, const generations_request& q) {
  return c.ask(datasets::list_workers_request{})
      .map([&c, &q](const worker_list& running) -> result<page<generation_view>> {
        const auto state = c.newest();
        WEIR_TRY(const auto set, visible_dataset(c.who, *state, q.id));
        WEIR_TRY(const auto range, range_in(set, q.page));
        page<generation_view> found;
        WEIR_TRY(const auto options, datasets::options_of(*state, set.id));
        const auto take = [&](const generation& g) -> status {
          auto& view = found.items.emplace_back(generation_view{g, {}});
          view.state = generation_state(set, g, running, view.worker);
          if (g.done() && options.is_encrypted()) { // shows the CAR that providers and exports get
            WEIR_TRY(const auto p, state->get<piece>(g.piece));
            view.root = p.value.root;
            view.car_size = p.value.payload_size;
          }
          return status{};
        };
        WEIR_CHECK(scan_page<generation>(*state, range, q.page.limit, found, take,
                                         [](const generation& g) { return std::to_string(g.index); }));
        return found;
      });
}

task<page<listed_file>> files(const context& c, const generation_files_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto set, visible_dataset(c.who, *state, q.id));
  WEIR_TRY(const auto g, state->find<generation>({set.id, q.index}));
  if (!g)
    return no_such("generation", std::to_string(q.index));
  const auto skip = parse_number(q.page.after.empty() ? "0" : q.page.after);
  if (!skip)
    return invalid_cursor(q.page.after);
  const auto convert = [skip = *skip, at = state->at()](const generation_files& listed) {
    return page<listed_file>{listed.files, listed.more ? std::to_string(skip + listed.files.size()) : "", at};
  };
  return c
      .ask(ask_time, c.node->actors.dataset_reader,
           list_generation{set.id, g->value.done() ? g->value.manifest : g->value.plan, *skip, q.page.limit})
      .map(convert);
}

result<page<skipped_path>> skipped(const context& c, const dataset_rows_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto set, visible_dataset(c.who, *state, q.id));
  WEIR_TRY(const auto range, range_in(set, q.page));
  page<skipped_path> found;
  const auto take = [&found](const skipped_path& s) {
    found.items.push_back(s);
    return status{};
  };
  WEIR_CHECK(scan_page<skipped_path>(*state, range, q.page.limit, found, take,
                                     [](const skipped_path& s) { return std::to_string(s.number); }));
  return found;
}

task<datasets::served_piece_list> serve_piece_list(const context& c, const datasets::serve_piece_list_request& q) {
  WEIR_CHECK(require_enabled(is_service_enabled(c.node->options, "http_hosting_service"), "http_hosting_service"));
  return c.ask(q).map([&c](datasets::served_piece_list list) {
    list.url = c.node->dataset_sources->pieces_url + list.path;
    return list;
  });
}

struct defaults_request {
  dataset wanted;
  std::uint64_t piece_size = 0;
  storage_choice storage = storage_choice::inherit;

  void describe(schema::builder& f) {
    f("owner", wanted.owner, "Who would own the data set.");
    f("storage", storage, "As for starting the preparation.");
    f("dealSize", wanted.deal_size, "As for starting the preparation.").in(schema::unit::bytes);
    f("minSize", wanted.min_size, "As for starting the preparation.").in(schema::unit::bytes);
    f("maxSize", wanted.max_size, "As for starting the preparation.").in(schema::unit::bytes);
    f("pieceSize", piece_size, "As for starting the preparation.").in(schema::unit::bytes);
  }
};

struct defaults_view {
  storage_choice storage = storage_choice::market;
  std::uint64_t deal_size = 0;
  std::string warning{};

  void describe(schema::builder& f) {
    f.named("DatasetDefaults");
    f("storage", storage, "The kind of copies that the data set would get.");
    f("dealSize", deal_size);
    f("warning", warning, "Why some of its CARs could get no copy.").omit_empty();
  }
};

result<defaults_view> defaults(const context& c, const defaults_request& q) {
  const auto state = c.newest();
  auto wanted = q.wanted;
  wanted.name = "new";
  WEIR_TRY(const auto storage,
           datasets::resolve_storage(*state, c.node->actors.archive.get(),
                                     wanted.owner.value.empty() ? c.who.owner : wanted.owner, q.storage));
  WEIR_TRY(const auto sizes, datasets::deal_sizes_for(*state, storage));
  wanted.deal_size = datasets::choose_deal_size(sizes, wanted, q.piece_size);
  WEIR_CHECK(datasets::complete_request(wanted));
  return defaults_view{storage, wanted.deal_size, datasets::deal_size_warning(sizes, wanted)};
}

operations table() {
  return {
      define<datasets::new_dataset_request>("datasets.create", "POST /datasets", allow::admin,
                                            "Prepare a folder of the node's machine as CARs with an index.",
                                            {.status = 201}),
      define<list>("datasets.list", "GET /datasets", allow::reader, "List your data sets. The operator sees all."),
      define<get_dataset>("datasets.get", "GET /datasets/{id}", allow::reader, "Show a data set and its progress."),
      define<datasets::change_dataset_request>("datasets.change", "PATCH /datasets/{id}", allow::writer,
                                               "Pause or resume a preparation."),
      define<datasets::remove_dataset_request>(
          "datasets.remove", "DELETE /datasets/{id}", allow::writer, "Remove a data set with its CARs and its index.",
          {.description = "The source is not touched. Deals run until they end and are not renewed."}),
      define<datasets::rescan_dataset_request>("datasets.rescan", "POST /datasets/{id}/rescan", allow::admin,
                                               "Add the files that are new or have changed."),
      define<datasets::move_dataset_request>("datasets.move", "POST /datasets/{id}/move", allow::admin,
                                             "Read the source of a data set from another place.",
                                             {.description = "It moves no file. The next rescan reads the files once, "
                                                             "and stores only those that have changed."}),
      define<datasets::prune_dataset_request>(
          "datasets.prune", "POST /datasets/{id}/prune", allow::admin, "Give up the CARs that no kept path needs.",
          {.description = "The dropped paths and the old versions in them are lost. The CARs are renewed until the "
                          "earlier indexes are retired."}),
      define<defaults>("datasets.defaults.get", "GET /dataset-defaults", allow::admin,
                       "Show the kind of storage and the deal size that a new data set would get."),
      define<datasets::flush_dataset_request>(
          "datasets.flush", "POST /datasets/{id}/flush", allow::writer,
          "Send the small changes that a rescan job has collected to providers now."),
      define<generations>("datasets.generations", "GET /datasets/{id}/generations", allow::reader,
                          "List the CARs of a data set."),
      define<files>("datasets.generations.files", "GET /datasets/{id}/generations/{index}/files", allow::reader,
                    "List the files and parts of files in one CAR.")
          .owned_by(service_ids::dataset_publisher),
      define<skipped>("datasets.skipped", "GET /datasets/{id}/skipped", allow::reader,
                      "List the first 10,000 paths that the current scan left out."),
      define<serve_piece_list>(
          "datasets.pieceList.serve", "POST /datasets/{id}/piece-list", allow::admin,
          "Let anyone download the current piece list of a data set, and its pieces.",
          {.description = "For Filecoin's Cold Storage. After a rescan, the list keeps its pieces and its URL."}),
      define<datasets::withdraw_piece_lists_request>("datasets.pieceList.withdraw", "DELETE /datasets/{id}/piece-list",
                                                     allow::admin, "Stop serving all piece lists of a data set."),
      define<datasets::list_workers_request>("datasets.workers", "GET /preparation-workers", allow::admin,
                                             "Show what each preparation worker is doing."),
  };
}

} // namespace weir::api::dataset_ops
