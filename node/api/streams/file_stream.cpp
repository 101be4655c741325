#include "node/api/streams/file_stream.hpp"

#include "actors/store/retrieval/wanted_block.hpp"
#include "adapters/http/stream_framing.hpp"
#include "node/api/streams/file_read.hpp"
#include "node/api/streams/upload_pump.hpp"
#include "node/operations/contents/files.hpp"
#include "node/operations/datasets/index_reads.hpp"
#include "node/support/file_records.hpp"
#include "storage/datasets/part_reader.hpp"
#include "storage/ipld/path.hpp"
#include "storage/unixfs/any_node.hpp"
#include "storage/unixfs/file_reader.hpp"
#include "storage/unixfs/folder_cache.hpp"

#include <algorithm>

namespace weir::api {

namespace file_stream_ops {

constexpr std::size_t part_size = 512 << 10, files_per_step = 512, lookup_jobs = 2;
constexpr std::size_t max_failures = 8, max_streams = 32, max_streams_per_owner = 8;

struct stream_request {
  std::string dataset;
  void describe(schema::builder& f) { f("dataset", dataset, "The names are paths in this data set."); }
};

struct requested_file {
  std::size_t index = 0; ///< in the request
  std::uint64_t size = 0;
  std::string name;
  cid root{};            ///< of its content; empty if the caller may not read it
  wanted_block wanted{}; ///< has no id until the path is resolved
  bool is_local = false;

  std::string id() const { return name.substr(0, name.find('/')); }
  std::string_view path() const { return std::string_view{name}.substr(std::min(name.find('/'), name.size())); }
};
using file_list = std::vector<requested_file>;

result<file_list> parse_files(bytes_view body) {
  file_list files;
  for (std::size_t index = 0; !body.empty(); ++index) {
    const auto record = file_records::take(body);
    if (!record)
      return fail(errc::malformed, "A record of the request is incomplete.", std::to_string(index));
    if (index == file_records::max_files)
      return fail(errc::too_large, "The request names too many files.", {}, std::to_string(file_records::max_files));
    if (record->number <= file_records::max_file_size)
      files.push_back({index, record->number, std::string{as_text(record->data)}});
  }
  return files;
}

/// Counts a stream for as long as the result lives, because each holds its list of files.
result<std::shared_ptr<owner_id>> admit_stream(const owner_id& owner) {
  thread_local std::vector<std::weak_ptr<owner_id>> open;
  std::erase_if(open, [](const auto& stream) { return stream.expired(); });
  const auto own = std::ranges::count_if(open, [&](const auto& stream) { return *stream.lock() == owner; });
  if (open.size() >= max_streams || static_cast<std::size_t>(own) >= max_streams_per_owner)
    return fail(errc::overloaded, "Too many file streams are open. Retry later.");
  auto place = std::make_shared<owner_id>(owner);
  open.push_back(place);
  return place;
}

/// After these a step may still be running, or no other can run.
bool ends_stream(const error& e) {
  return e.code == errc::timeout || e.code == errc::cancelled || e.code == errc::shutting_down;
}

/// Reads files of contents. It is the source of its own steps, which gives their path lookups a folder cache.
class content_files : public unixfs::folder_caching_source, public std::enable_shared_from_this<content_files> {
public:
  content_files(const context& c, file_list files)
      : folder_caching_source{&folders_}, context_{c}, files_{std::move(files)}, index_{c.node->commits.records},
        blocks_{std::make_shared<step_reader>(*c.node, c.node->self, c.who.owner, read_from::local_or_provider)} {}

  task<nothing> open() {
    const auto me = shared_from_this();
    WEIR_AWAIT_CHECK(find_roots());
    while (!at_end()) {
      WEIR_AWAIT_CHECK(run(&content_files::resolve_paths));
    }
    WEIR_AWAIT_CHECK(context_.run_blocking(pool_lane::download, [me] { return me->sort_files(); }));
    next_ = failures_ = 0;
    co_return nothing{};
  }

  bool at_end() const { return next_ >= files_.size() || failures_ >= max_failures; }

  task<http::owned_bytes> next() {
    while (part_.empty() && !at_end()) {
      WEIR_AWAIT_CHECK(run(&content_files::read_files));
    }
    co_return http::owned_bytes{std::exchange(part_, {})};
  }

private:
  status read(const cid& id, bytes& out) override { return blocks_->get(id, out); }

  /// Skips the file at which the step fails. After several failures it skips the file's piece, or else ends.
  task<nothing> run(status (content_files::*step)()) {
    const auto work = [me = shared_from_this(), step](block_source&) { return (*me.*step)(); };
    WEIR_AWAIT_RESULT(auto outcome, blocks_->run(work));
    if (outcome || ends_stream(outcome.error()))
      co_return outcome;
    const auto piece = files_[next_++].wanted.place.piece;
    if (failures_ + 1 < max_failures || piece.empty())
      ++failures_;
    else
      while (!at_end() && files_[next_].wanted.place.piece == piece)
        ++next_;
    opened_.reset();
    co_return nothing{};
  }

  task<nothing> find_roots() {
    std::vector<task<nothing>> jobs;
    const auto share = files_.size() / lookup_jobs + 1;
    for (std::span rest{files_}; !rest.empty(); rest = rest.subspan(std::min(share, rest.size()))) {
      const auto find = [me = shared_from_this(), some = rest.first(std::min(share, rest.size()))] {
        return me->find_contents(some);
      };
      jobs.push_back(context_.run_blocking(pool_lane::read, find));
    }
    for (auto& job : jobs) {
      WEIR_AWAIT_CHECK(std::move(job));
    }
    std::string last_id;
    result<cid> root = cid{};
    for (auto& file : files_) {
      if (!file.root.empty() || !cid::parse(file.id()) || context_.is_cancelled())
        continue;
      if (std::exchange(last_id, file.id()) != file.id()) {
        WEIR_AWAIT_RESULT(root, find_readable_root(context_, last_id));
      }
      file.root = root.value_or({});
    }
    co_return nothing{};
  }

  status find_contents(std::span<requested_file> files) const {
    const auto state = context_.newest();
    result<content> found = content{};
    for (auto& file : files) {
      if (const auto id = file.id(); !found || id != found->id.value)
        found = find_downloadable_content(context_.who, *state, id);
      if (!found) // the stream leaves it out, and a request for the file alone gets the error
        continue;
      file.root = found->cid;
      file.is_local = found->local && !found->cid.empty();
      if (!file.root.empty() && file.path().empty())
        locate(file, file.root);
    }
    return {};
  }

  void locate(requested_file& file, const cid& id) const {
    file.wanted = {id, wanted_block::links::all, file.size};
    if (file.is_local)
      return;
    if (auto places = index_.find(id); places && !places->empty())
      file.wanted.place = std::move(places->front());
  }

  status resolve_paths() {
    for (std::size_t count = 0; count < files_per_step && !at_end(); ++next_) {
      auto& file = files_[next_];
      if (file.root.empty() || !file.wanted.id.empty())
        continue;
      ++count;
      begin_content(blocks_->source(), file.root);
      auto id = file.root;
      auto path = file.path();
      for (auto name = ipld::take_name(path); !name.empty(); name = ipld::take_name(path)) {
        WEIR_CHECK(unixfs::stat_any(*this, id)); // fills the folder cache
        WEIR_TRY(id, unixfs::named_link(*this, id, name));
      }
      locate(file, id);
    }
    return {};
  }

  /// Local files have no place, so they come first.
  status sort_files() {
    std::erase_if(files_, [](const requested_file& file) { return file.wanted.id.empty(); });
    std::ranges::stable_sort(files_, {}, [](const requested_file& file) {
      return std::tie(file.wanted.place.piece, file.wanted.place.offset);
    });
    return {};
  }

  status read_files() {
    auto& source = blocks_->source();
    if (plans_downloads(source) && !std::exchange(is_announced_, true)) {
      std::vector<wanted_block> rest(files_.size() - next_);
      std::ranges::transform(std::span{files_}.subspan(next_), rest.begin(), &requested_file::wanted);
      announce_blocks(source, std::move(rest));
    }
    part_.reserve(part_size + part_size / 8);
    for (std::size_t count = 0; count < files_per_step && part_.size() < part_size && !at_end(); ++count, ++next_) {
      const auto& file = files_[next_];
      begin_content(source, file.root);
      WEIR_CHECK(file.wanted.id.codec() == codec::raw ? get(file.wanted.id, data_) : read_dag(file));
      if (data_.size() != file.size)
        return wrong_size(file);
      file_records::append(part_, file.index, data_);
    }
    return {};
  }

  status read_dag(const requested_file& file) {
    if (!opened_) {
      WEIR_TRY(opened_, unixfs::file_reader::open(*this, file.wanted.id));
      data_.clear();
    }
    if (opened_->size() != file.size)
      return wrong_size(file);
    WEIR_CHECK(opened_->read(data_.size(), file.size - data_.size(), [this](bytes_view part) {
      data_.insert(data_.end(), part.begin(), part.end());
      return status{};
    }));
    opened_.reset();
    return {};
  }

  static error wrong_size(const requested_file& file) {
    return fail(errc::precondition, "The file has another size.", file.name);
  }

  unixfs::folder_cache folders_{4 << 20};
  context context_;
  file_list files_;
  block_index index_;
  std::shared_ptr<step_reader> blocks_;
  std::size_t next_ = 0, failures_ = 0;
  bool is_announced_ = false;
  std::unique_ptr<unixfs::file_reader> opened_; ///< of the next file
  bytes data_, part_;
};

/// Reads files of a data set in the order of the request, which is that of its CARs if the paths are sorted.
class dataset_files {
public:
  dataset_files(context c, file_list files) : context_{std::move(c)}, files_{std::move(files)} {}

  task<nothing> open(std::string id) {
    WEIR_CO_TRY(const auto set, visible_dataset(context_.who, *context_.newest(), id));
    part_sequence sequence{set.id};
    while (parts_.size() < files_.size()) {
      std::vector<std::string> paths;
      for (auto i = parts_.size(); i < files_.size() && paths.size() < files_per_step; ++i)
        paths.push_back(files_[i].name);
      WEIR_AWAIT(const auto found, find_dataset_sources(context_, set, paths));
      for (const auto& sources : found) {
        const bool has_size =
            !sources.empty() && sources.back().offset + sources.back().length == files_[parts_.size()].size;
        parts_.push_back(has_size ? sequence.open(*context_.newest(), sources).value_or({}) : file_parts{});
      }
    }
    co_return nothing{};
  }

  bool at_end() const { return next_ >= files_.size() || failures_ >= max_failures; }

  task<http::owned_bytes> next() {
    bytes part;
    for (; part.size() < part_size && !at_end(); ++next_) {
      if (parts_[next_].empty())
        continue;
      WEIR_AWAIT_RESULT(const auto data, read_file(std::move(parts_[next_])));
      if (!data && ends_stream(data.error()))
        co_return data.error();
      if (data && data->size() == files_[next_].size)
        file_records::append(part, files_[next_].index, *data);
      else
        ++failures_;
    }
    co_return http::owned_bytes{std::move(part)};
  }

private:
  task<bytes> read_file(file_parts parts) const {
    bytes all;
    for (const auto& part : parts)
      for (const read_part request{part}; !part->reader->done();) {
        WEIR_AWAIT(const auto data, context_.ask(slow_ask_time, context_.node->actors.dataset_reader, request));
        all.insert(all.end(), data->begin(), data->end());
      }
    co_return all;
  }

  context context_;
  file_list files_;
  std::vector<file_parts> parts_; ///< of each file
  std::size_t next_ = 0, failures_ = 0;
};

task<nothing> send(http_call c, stream_request q) {
  if (!c.node->actors.retriever)
    co_return not_in_this_role<retriever_actor>();
  WEIR_CO_TRY(const auto place, admit_stream(c.who.owner));
  WEIR_AWAIT(const auto body, collect_body(c, c.x, file_records::max_request_size));
  WEIR_CO_TRY(auto files, parse_files(as_bytes(body)));
  c.x->attach(nullptr); // the download may take hours, and `place` limits its memory
  const context own{c.who, c.node, c.self};
  std::function<void(http::part_callback)> read;
  if (q.dataset.empty()) {
    const auto reader = std::make_shared<content_files>(own, std::move(files));
    WEIR_AWAIT_CHECK(reader->open());
    read = parts_from(reader);
  } else {
    const auto reader = std::make_shared<dataset_files>(own, std::move(files));
    WEIR_AWAIT_CHECK(reader->open(q.dataset));
    read = parts_from(reader);
  }
  http::head head;
  head.fields = {{"Content-Type", std::string{octet_stream}},
                 {http::stream_format_field, "records"},
                 {"Content-Disposition", "attachment"},
                 {"X-Content-Type-Options", "nosniff"},
                 {"Cross-Origin-Resource-Policy", "same-origin"}};
  http::send_download(
      c.x, {std::move(head), 0, 0, {}},
      {.read = [read, place](http::part_callback done) { read(std::move(done)); }, .on_error = errors_to(c)});
  co_return nothing{};
}

/// Not a task, because the response outlasts the handler.
status download(const http_call& c, const stream_request& q) {
  send(c, q).then([c](const result<nothing>& started) {
    if (!started)
      c.fail(started.error());
  });
  return {};
}

} // namespace file_stream_ops

operations file_stream_operations() {
  return {define<file_stream_ops::download>(
              "files.stream", "POST /file-stream", allow::reader, "Download up to 32,768 files in one response.",
              {.description =
                   "Both bodies are records: a number and a length as unsigned LEB128 varints, then that many bytes. "
                   "The request, of at most 4 MiB, has each file's size and its name, which is `ID` or `ID/PATH` as in "
                   "`files.batch`. The response has each file's zero-based position in the request and its bytes, in "
                   "any order. It leaves out what is not a readable file of that size and of at most 4 MiB, and maybe "
                   "other files after eight failed reads. Offloaded neighbours share a request to a provider.",
               .consumes = octet_stream,
               .produces = octet_stream})
              .local()};
}

} // namespace weir::api
