#include "node/operations/datasets/index_reads.hpp"

#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/verdict/verdict_fields.hpp"
#include "actors/support/search_text.hpp"
#include "messages/actors/block_reads.hpp"
#include "node/operations/datasets/path_safety.hpp"
#include "storage/datasets/part_reader.hpp"

namespace weir::api {

namespace dataset_file_ops {

/// A page ends after this many entries were compared with the pattern, because it delays other reads.
constexpr std::size_t max_searched = 10'000;

/// Runs `read` with the index, its blocks if it takes them, and a T, again after each block that had to be retrieved,
/// and returns the T.
template <class T, class Read>
task<T> read_index(const context& c, const dataset& set, Read read) {
  static datasets::index_cache cache;
  if (set.index.empty())
    return fail(errc::precondition, "The data set has no index until its preparation completes.", set.name);
  if (!c.node->actors.retriever)
    return not_in_this_role<retriever_actor>();
  auto value = std::make_shared<T>();
  const auto step = [root = set.index, value, read](block_source& blocks) -> status {
    datasets::index_reader index{blocks, cache, root};
    if constexpr (std::invocable<const Read&, datasets::index_reader&, T&>)
      return read(index, *value);
    else
      return read(index, blocks, *value);
  };
  return c
      .ask(slow_ask_time, c.node->actors.retriever,
           run_read_step{step, read_from::local_or_provider, std::make_shared<read_session>()})
      .map([value](nothing) { return std::move(*value); });
}

struct entry_view {
  std::string path, type;
  std::uint64_t size = 0;
  std::string target;
  std::optional<std::uint32_t> mode{};
  std::optional<std::int64_t> mtime{};
  std::optional<std::uint32_t> mtime_nanos{};
  std::optional<data_verdict> verdict{};
  std::optional<std::vector<content_id>> contents{};

  static entry_view of(const datasets::index_entry& e) {
    constexpr const char* types[] = {"file", "dir", "symlink"};
    entry_view view{e.path, types[static_cast<std::size_t>(e.kind)], e.size, e.target, e.attributes.mode};
    if (const auto& time = e.attributes.mtime) {
      view.mtime = time->seconds;
      view.mtime_nanos = time->nanoseconds;
    }
    return view;
  }
  void describe(schema::builder& f) {
    f.named("DatasetEntry");
    f("path", path);
    f("type", type).one_of("file dir symlink");
    f("size", size, "Of a folder: all files below it.");
    f("target", target, "Of a symbolic link.").omit_empty();
    f("mode", mode, "The permission bits, if the data set preserves them.").omit_empty();
    f("mtime", mtime, "The modification time in Unix seconds, if the data set preserves it.").omit_empty();
    f("mtimeNanos", mtime_nanos).omit_empty();
    f("verdict", verdict, "With `verdicts`: that of its CARs, and of an index that has it.").omit_empty();
    f("contents", contents, "With `verdicts`: those CARs and that index.").omit_empty();
  }
};

struct list_request : dataset_path_request {
  std::string pattern;
  bool recursive = false, with_verdicts = false;
  page_request page;
  void describe(schema::builder& f) {
    dataset_path_request::describe(f);
    f("q", pattern, "Search below the path: a pattern such as *.fits or 2024/*, or a text that the path contains.");
    f("recursive", recursive, "Include the entries of all folders below. A search always does.");
    page.describe(f, false);
    f("verdicts", with_verdicts, "Judge whether each file and link is safe.");
  }
};

status add_verdict(path_judge& judge, datasets::index_reader& index, block_source& blocks,
                   const datasets::index_entry& entry, entry_view& view) {
  if (entry.kind == datasets::entry_kind::folder)
    return {};
  WEIR_TRY(auto safety, judge(index, blocks, entry));
  view.verdict = safety.verdict;
  view.contents = std::move(safety.contents);
  return {};
}

struct search_progress {
  page<entry_view> found;
  std::size_t searched = 0;
};

/// `judge` is null without verdicts.
status search_index(datasets::index_reader& index, block_source& blocks, const list_request& q, path_judge* judge,
                    search_progress& progress) {
  auto& found = progress.found;
  WEIR_TRY(const auto folder, index.find(q.path));
  if (folder.kind != datasets::entry_kind::folder)
    return fail(errc::invalid_path, "The path is not a folder.", q.path);
  const search_pattern pattern{q.pattern};
  status added;
  const auto take = [&](const datasets::index_entry& entry) {
    if (q.pattern.empty() || pattern.matches(entry.path)) {
      auto view = entry_view::of(entry);
      added = judge != nullptr ? add_verdict(*judge, index, blocks, entry, view) : status{};
      if (!added)
        return false;
      found.items.push_back(std::move(view));
    }
    found.next = entry.path;
    return found.items.size() < q.page.limit && ++progress.searched < max_searched;
  };
  const auto after = found.next.empty() ? q.page.after : found.next;
  WEIR_TRY(const bool at_end, index.list(folder, after, q.recursive || !q.pattern.empty(), take));
  if (!added)
    return added;
  if (at_end)
    found.next.clear();
  return {};
}

task<page<entry_view>> list(const context& c, const list_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto set, visible_dataset(c.who, *state, q.id));
  const auto convert = [at = state->at()](const search_progress& progress) {
    auto found = progress.found;
    found.at = at;
    return found;
  };
  const auto judge = q.with_verdicts ? std::make_shared<path_judge>(state, set, evidence_for(c)) : nullptr;
  const auto search = [q, judge](datasets::index_reader& index, block_source& blocks, search_progress& p) {
    return search_index(index, blocks, q, judge.get(), p);
  };
  return read_index<search_progress>(c, set, search).map(convert);
}

struct source_view : datasets::index_source {
  void describe(schema::builder& f) {
    f("cid", car, "The root of a CAR.");
    f("selector", selector, "The UnixFS path below that root.");
    f("offset", offset);
    f("length", length);
    f("node", node, "The CID of this part of a file.");
  }
};

struct entry_details : entry_view {
  std::string dataset;
  std::vector<source_view> sources;
  void describe(schema::builder& f) {
    entry_view::describe(f);
    f.named("DatasetEntryDetails");
    f("dataset", dataset, "The data set's name.");
    f("sources", sources);
  }
};

struct entry_request : dataset_path_request {
  bool with_verdicts = false;

  void describe(schema::builder& f) {
    dataset_path_request::describe(f);
    f("verdicts", with_verdicts, "Judge whether the file or link is safe.");
  }
};

task<entry_details> entry(const context& c, const entry_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto set, visible_dataset(c.who, *state, q.id));
  const auto judge = q.with_verdicts ? std::make_shared<path_judge>(state, set, evidence_for(c)) : nullptr;
  const auto read = [judge, path = q.path, name = set.name](datasets::index_reader& index, block_source& blocks,
                                                            entry_details& details) -> status {
    WEIR_TRY(const auto found, index.find(path));
    WEIR_TRY(const auto sources, index.sources(found));
    details = {entry_view::of(found), name, {}};
    for (const auto& source : sources)
      details.sources.push_back({source});
    return judge ? add_verdict(*judge, index, blocks, found, details) : status{};
  };
  return read_index<entry_details>(c, set, read);
}

operations table() {
  return {
      define<list>("datasets.files", "GET /datasets/{id}/files", allow::reader,
                   "List or search the files of a data set.",
                   {.description = "A page of a search can be short or empty and still have a next one."}),
      define<entry>("datasets.entry", "GET /datasets/{id}/entry", allow::reader,
                    "Show a file or folder of a data set, and the CARs that hold it."),
  };
}

} // namespace dataset_file_ops

task<resolved_path> resolve_dataset_path(const context& c, const dataset_path_request& q) {
  WEIR_TRY(const auto set, visible_dataset(c.who, *c.newest(), q.id));
  return dataset_file_ops::read_index<resolved_path>(
      c, set, [set, path = q.path](datasets::index_reader& index, resolved_path& at) -> status {
        at.set = set;
        WEIR_TRY(at.entry, index.find(path));
        WEIR_TRY(at.sources, index.sources(at.entry));
        return {};
      });
}

task<std::vector<resolved_path>> list_dataset_tree(const context& c, const resolved_path& folder,
                                                   const std::string& after, std::size_t limit) {
  const auto read = [folder, after, limit](datasets::index_reader& index, std::vector<resolved_path>& found) -> status {
    found.clear();
    const auto take = [&](const datasets::index_entry& entry) {
      found.push_back({folder.set, entry, {}});
      return found.size() < limit;
    };
    WEIR_CHECK(index.list(folder.entry, after, true, take));
    for (auto& each : found) {
      if (each.entry.kind != datasets::entry_kind::file)
        continue;
      WEIR_TRY(each.sources, index.sources(each.entry));
    }
    return {};
  };
  return dataset_file_ops::read_index<std::vector<resolved_path>>(c, folder.set, read);
}

task<std::vector<file_sources>> find_dataset_sources(const context& c, const dataset& set,
                                                     const std::vector<std::string>& paths) {
  const auto read = [paths](datasets::index_reader& index, std::vector<file_sources>& found) -> status {
    while (found.size() < paths.size()) {
      const auto entry = index.find(paths[found.size()]);
      if (!entry && cid::parse(entry.error().value)) // a block of the index is missing, and not the path
        return entry.error();
      WEIR_TRY(auto sources,
               entry && entry->kind == datasets::entry_kind::file ? index.sources(*entry) : file_sources{});
      found.push_back(std::move(sources));
    }
    return {};
  };
  return dataset_file_ops::read_index<std::vector<file_sources>>(c, set, read);
}

result<file_parts> part_sequence::open(const records::reader& state, const file_sources& sources) {
  file_parts parts;
  for (const auto& source : sources) {
    if (source.length == 0)
      continue;
    if (source.car != car_) {
      WEIR_TRY(const auto place, datasets::find_car(state, set_, source.car));
      car_ = source.car;
      piece_ = place.piece;
    }
    WEIR_TRY(auto reader, datasets::part_reader::open(source));
    reader.select(0, UINT64_MAX);
    parts.push_back(
        std::make_shared<part_read>(part_read{std::make_shared<datasets::part_reader>(std::move(reader)), piece_}));
    if (const auto previous = std::exchange(last_, parts.back()).lock())
      previous->next = last_;
  }
  return parts;
}

} // namespace weir::api
