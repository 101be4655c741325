// Creating, following and changing the preparation of data sets.
#include "node/operations/datasets/preparations.hpp"

#include "actors/datasets/dataset_contents.hpp"
#include "actors/datasets/dataset_records.hpp"
#include "actors/replication/replications.hpp"
#include "messages/types/text.hpp"
#include "messages/types/units.hpp"
#include "node/config/singularity.hpp"
#include "node/operations/core/pages.hpp"
#include "node/operations/datasets/dataset_details.hpp"
#include "node/operations/datasets/sources.hpp"
#include "node/operations/summary/assessed_datasets.hpp"
#include "storage/pieces/piece_tree.hpp"

#include <algorithm>

namespace weir::schema {

WEIR_DEFINE_SCHEMA_TYPE(dataset_state, enumeration("active paused failed completed removed"))
WEIR_DEFINE_SCHEMA_TYPE(preparation_step, enumeration("idle scanning generating indexing removing"))

void describe(builder& f, dataset& d) {
  f.named("Dataset");
  f("id", d.id);
  f("name", d.name);
  f("owner", d.owner);
  f("path", d.path);
  f("dealSize", d.deal_size);
  f("minSize", d.min_size);
  f("maxSize", d.max_size);
  f("skipUnreadable", d.skip_unreadable);
  f("public", d.is_public);
  f("created", d.created);
  f("state", d.state);
  f("problem", d.problem);
  f("scan", d.scan, "1, and one more for each rescan.");
  f("scanned", d.scanned, "Whether the scan is complete, so that the totals are final.");
  f("generations", d.generations, "CARs planned.");
  f("generated", d.generated, "CARs written.");
  f("files", d.files);
  f("bytes", d.bytes);
  f("bytesGenerated", d.bytes_generated);
  f("skipped", d.skipped, "Paths that the current scan left out.");
  f("index", d.index, "The root of the index; empty until the first preparation completes.");
}

void describe(builder& f, worker_status& w) {
  f.named("PreparationWorker");
  f("id", w.id);
  f("step", w.step);
  f("dataset", w.dataset);
  f("generation", w.generation);
  f("bytes", w.bytes, "Read so far for that generation.");
  f("updatedAt", w.updated, "When a busy worker last reported progress.");
}

void describe(builder& f, worker_list& list) {
  f("items", list.workers);
}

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

namespace weir::api {

namespace dataset_ops {

struct list_request : page_request {
  void describe(schema::builder& f) { page_request::describe(f, false); }
};

result<page<assessed_dataset>> list(const context& c, const list_request& q) {
  page<assessed_dataset> found;
  const auto take = [&](const dataset& set) -> status {
    if (c.who.sees(set.owner) && set.state != dataset_state::removed) {
      WEIR_TRY(found.items.emplace_back(), assessed_dataset::of(*c.newest(), set.id));
    }
    return status{};
  };
  WEIR_CHECK(scan_page<dataset>(*c.newest(), range_after(q.after), q.limit, found, take,
                                [](const dataset& set) { return set.id; }));
  return found;
}

struct change_request : dataset_request {
  std::string state;
  bool skip_unreadable = false;
  void describe(schema::builder& f) {
    dataset_request::describe(f);
    f("state", state, "Pause, or resume after a pause or a failure.").one_of("active paused").required();
    f("skipUnreadable", skip_unreadable, "From now on, leave out paths that cannot be read.");
  }
};

status change(const context& c, const change_request& q, const reply<dataset>& done) {
  return change_dataset(c, q.id, q.state, q.skip_unreadable, done);
}

status remove(const context& c, const dataset_request& q, const reply<nothing>& done) {
  return change_dataset(c, q.id, "removed", false, done.with<dataset>({}));
}

struct rescan_request : dataset_request {
  bool forget_lost = false;
  void describe(schema::builder& f) {
    dataset_request::describe(f);
    f("forgetLost", forget_lost,
      "Give up the CARs that are neither intact on the node nor with a provider. Their files leave the index unless "
      "the source still has them.");
  }
};

status rescan(const context& c, const rescan_request& q, const reply<dataset>& done) {
  WEIR_TRY(const auto set, visible_dataset(c.who, *c.newest(), q.id));
  WEIR_CHECK(require_service(c.node->options, "deal_preparation_service"));
  WEIR_CHECK(allowed_dataset_source(c.node->options, set.path));
  const datasets::rescan_request request{set.id, set.scan + 1, q.forget_lost,
                                         std::filesystem::path{c.node->options.data} / "pieces"};
  return c.commit(
      done, [request, now = c.current_epoch(), time = c.node->clock()](const records::reader& newest, dataset& after) {
        return datasets::begin_rescan(newest, request, now, time, after);
      });
}

struct rows_request : dataset_request {
  page_request page;
  void describe(schema::builder& f) {
    dataset_request::describe(f);
    page.describe(f, false);
  }

  /// The cursor of these lists is the number of the last row.
  result<records::scan_range> range_in(const dataset& set) const {
    records::scan_range range{records::encode_prefix(set.id), {}};
    if (page.after.empty())
      return range;
    const auto last = cli::parse_number(page.after);
    if (!last || *last > UINT32_MAX)
      return invalid_cursor(page.after);
    range.after = records::encode_key(records::dataset_row_key{set.id, static_cast<std::uint32_t>(*last)});
    return range;
  }
};

struct generation_view : generation {
  std::string state;
  void describe(schema::builder& f) {
    f.named("Generation");
    f("index", index);
    f("state", state).one_of("waiting generating paused failed completed");
    f("worker", worker);
    f("scan", scan);
    f("files", files, "Files that end in this CAR.");
    f("bytes", bytes);
    f("dataCid", root);
    f("pieceCid", piece);
    f("pieceSize", piece_size);
    f("carSize", car_size);
    f("content", content);
    f("problem", problem);
  }
};

status generations(const context& c, const rows_request& q, const reply<page<generation_view>>& done) {
  return ask_workers(c, done.from<worker_list>([c, q](const worker_list& running) -> result<page<generation_view>> {
    const auto state = c.newest();
    WEIR_TRY(const auto set, visible_dataset(c.who, *state, q.id));
    WEIR_TRY(const auto range, q.range_in(set));
    page<generation_view> found;
    const auto take = [&](const generation& g) {
      auto& view = found.items.emplace_back(generation_view{g, {}});
      view.state = generation_state(set, g, running, view.worker);
      return status{};
    };
    WEIR_CHECK(scan_page<generation>(*state, range, q.page.limit, found, take,
                                     [](const generation& g) { return std::to_string(g.index); }));
    return found;
  }));
}

struct generation_files_request : rows_request {
  std::uint32_t index = 0;
  void describe(schema::builder& f) {
    rows_request::describe(f);
    f("index", index, "The number of the CAR.");
  }
};

status files(const context& c, const generation_files_request& q, const reply<page<listed_file>>& done) {
  const auto state = c.newest();
  WEIR_TRY(const auto set, visible_dataset(c.who, *state, q.id));
  WEIR_TRY(const auto g, state->find<generation>({set.id, q.index}));
  if (!g)
    return no_such("generation", std::to_string(q.index));
  const auto skip = cli::parse_number(q.page.after.empty() ? "0" : q.page.after);
  if (!skip)
    return invalid_cursor(q.page.after);
  const auto convert = [skip = *skip, at = state->at()](const generation_files& listed) {
    return page<listed_file>{listed.files, listed.more ? std::to_string(skip + listed.files.size()) : "", at};
  };
  return c.ask(done.from<generation_files>(convert), ask_time, c.node->actors.dataset_reader,
               list_generation{set.id, g->value.done() ? g->value.manifest : g->value.plan, *skip, q.page.limit});
}

result<page<skipped_path>> skipped(const context& c, const rows_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto set, visible_dataset(c.who, *state, q.id));
  WEIR_TRY(const auto range, q.range_in(set));
  page<skipped_path> found;
  const auto take = [&found](const skipped_path& s) {
    found.items.push_back(s);
    return status{};
  };
  WEIR_CHECK(scan_page<skipped_path>(*state, range, q.page.limit, found, take,
                                     [](const skipped_path& s) { return std::to_string(s.number); }));
  return found;
}

status workers(const context& c, const no_request&, const reply<worker_list>& done) {
  return ask_workers(c, done);
}

operations table() {
  return {
      define<create_dataset>("datasets.create", "POST /datasets", allow::admin,
                             "Prepare a folder of the node's machine as CARs with an index.", {.status = 201}),
      define<list>("datasets.list", "GET /datasets", allow::reader, "List your data sets. The operator sees all."),
      define<get_dataset>("datasets.get", "GET /datasets/{id}", allow::reader, "Show a data set and its progress."),
      define<change>("datasets.change", "PATCH /datasets/{id}", allow::writer, "Pause or resume a preparation."),
      define<remove>("datasets.remove", "DELETE /datasets/{id}", allow::writer,
                     "Remove a data set with its CARs and its index.",
                     {.description = "The source is not touched. Deals run until they end and are not renewed."}),
      define<rescan>("datasets.rescan", "POST /datasets/{id}/rescan", allow::admin,
                     "Add the files that are new or have changed."),
      define<generations>("datasets.generations", "GET /datasets/{id}/generations", allow::reader,
                          "List the CARs of a data set."),
      define<files>("datasets.generations.files", "GET /datasets/{id}/generations/{index}/files", allow::reader,
                    "List the files and parts of files in one CAR.")
          .owned_by(placement_of::dataset_publisher),
      define<skipped>("datasets.skipped", "GET /datasets/{id}/skipped", allow::reader,
                      "List the first 10,000 paths that the current scan left out."),
      define<workers>("datasets.workers", "GET /preparation-workers", allow::admin,
                      "Show what each preparation worker is doing."),
  };
}

} // namespace dataset_ops

result<dataset> visible_dataset(const caller& who, const records::reader& state, const std::string& id) {
  auto found = datasets::find_dataset(state, id);
  if (const auto index = cid::parse(id); !found && index) {
    WEIR_TRY(const auto cars, datasets::cars_named(state, *index));
    std::optional<dataset> earlier;
    for (const auto& car : cars) {
      auto set = datasets::find_dataset(state, car.dataset);
      WEIR_TRY(const auto mark, datasets::managed_content(state, car.place.content));
      if (!set || !who.sees(set->value.owner) || !mark || !mark->is_index || car.place.root != *index
          || car.place.part + 1 != car.place.parts)
        continue;
      if (set->value.index == *index)
        return std::move(set->value);
      earlier = std::move(set->value);
      earlier->index = *index;
      earlier->index_content = car.place.content;
    }
    if (earlier)
      return *std::move(earlier);
  }
  if (!found)
    return found.error();
  if (!who.sees(found->value.owner))
    return no_such("data set", id);
  return std::move(found->value);
}

status ask_workers(const context& c, const reply<worker_list>& done) {
  if (c.node->actors.preparation)
    return c.ask(done, ask_time, c.node->actors.preparation, list_workers{});
  done(worker_list{});
  return {};
}

void new_dataset_request::describe(schema::builder& f) {
  f("name", wanted.name, "A unique name.").required();
  f("path", wanted.path, "A folder under a --reference-root of the node, or s3://BUCKET/PREFIX.").required();
  f("dealSize", wanted.deal_size, "The largest piece, a power of two. The default is `pieceSize`, or 32GiB.")
      .in(schema::unit::bytes);
  f("minSize", wanted.min_size, "A CAR is closed at this size. The default is 60 % of the deal size.")
      .in(schema::unit::bytes);
  f("maxSize", wanted.max_size, "No CAR is larger. The default is 90 % of the deal size.").in(schema::unit::bytes);
  f("skipUnreadable", wanted.skip_unreadable, "Leave out paths that cannot be read, instead of stopping.");
  f("public", wanted.is_public, "Announce the data set, and let anyone download its files and their names.");
  f("noStore", no_store, "Keep no CARs. Generate each again from the source when it is needed.");
  f("preserveMode", options.preserve_mode, "Keep the permissions of files and folders in the index.");
  f("preserveMtime", options.preserve_mtime, "Keep their modification times in the index.");
  f("pieceSize", options.piece_size, "Pad smaller pieces to this size, a power of two up to the deal size.")
      .in(schema::unit::bytes);
  f("owner", wanted.owner, "The user who gets the data set. The default is the caller.");
}

status create_dataset(const context& c, const new_dataset_request& q, const reply<dataset>& done) {
  WEIR_CHECK(require_service(c.node->options, "deal_preparation_service"));
  auto wanted = q.wanted;
  wanted.id = c.node->world.uuid();
  wanted.created = c.node->clock();
  if (wanted.owner.value.empty())
    wanted.owner = c.who.owner;
  auto options = q.options;
  options.dataset = wanted.id;
  if (wanted.deal_size == 0)
    wanted.deal_size = valid_piece_size(options.piece_size) ? options.piece_size : piece_options{}.max_piece;
  WEIR_CHECK(datasets::complete_request(wanted));
  WEIR_CHECK(datasets::check_options(wanted, options));
  WEIR_TRY(wanted.path, allowed_dataset_source(c.node->options, wanted.path));
  return c.commit(done, [wanted, options, no_store = q.no_store](const records::reader& newest, dataset& made) {
    made = wanted;
    auto t = datasets::create_dataset(newest, wanted);
    if (t && !t->empty() && no_store)
      t->put(dataset_publication{wanted.id, true, {}, {}, {}, {}});
    if (t && !t->empty() && !options.is_default())
      t->put(options);
    return t;
  });
}

status change_dataset(const context& c, const std::string& id, std::string_view state, bool skip_unreadable,
                      const reply<dataset>& done) {
  WEIR_TRY(const auto set, visible_dataset(c.who, *c.newest(), id));
  const auto to = state == "active"   ? dataset_state::active
                  : state == "paused" ? dataset_state::paused
                                      : dataset_state::removed;
  return c.commit(done, [id = set.id, to, skip_unreadable](const records::reader& newest, dataset& after) {
    return datasets::change_state(newest, id, to, skip_unreadable, after);
  });
}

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

} // namespace weir::api
