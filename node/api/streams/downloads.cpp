// Downloads: the bytes of files, folders as archives, and DAGs as CARs.
#include "node/api/streams/downloads.hpp"

#include "adapters/http/ranges.hpp"
#include "node/api/core/routes.hpp"
#include "node/api/streams/bytes.hpp"
#include "node/api/streams/file_read.hpp"
#include "node/operations/core/hot_reads.hpp"
#include "storage/export/car_selector.hpp"

namespace weir::api {

namespace download_ops {

/// The handler of a download. `Send` begins the response, and its error becomes the response.
template <class Request, task<nothing> (*Send)(const http_call&, const Request&)>
status download(const http_call& c, const Request& q) {
  const auto kept = std::make_shared<const std::pair<http_call, Request>>(c, q);
  Send(kept->first, kept->second).then([kept](const result<nothing>& begun) {
    if (!begun)
      kept->first.fail(begun.error());
  });
  return {};
}

struct data_request : file_request {
  std::string folder;
  void describe(schema::builder& f) {
    file_request::describe(f);
    f("folder", folder, "Set to `tar` to get a folder as an archive.");
  }
};

task<nothing> data(const http_call& c, const data_request& q) {
  auto trimmed = q;
  trimmed.path.erase(trimmed.path.find_last_not_of('/') + 1);
  WEIR_AWAIT(const auto dag, find_dag(c, trimmed));
  const auto& path = dag.read.path;
  const auto name = path.empty() ? dag.name : path.substr(path.rfind('/') + 1);
  if (q.folder == "tar") {
    WEIR_AWAIT_CHECK(send_file_or_tar(c, dag.read, name));
    co_return nothing{};
  }
  WEIR_AWAIT(const auto file, open_download(c, dag.read));
  if (file.entry.type == directory_entry::kind::directory)
    co_return fail(errc::invalid_path, "The path is a folder. Name a file inside it, or add folder=tar.", path);
  send_bytes(c, file, name);
  co_return nothing{};
}

class car_reader : public std::enable_shared_from_this<car_reader> {
public:
  car_reader(std::shared_ptr<step_reader> blocks, const cid& root, dag_scope scope)
      : blocks_{std::move(blocks)}, car_{*blocks_,
                                         path_resolver{root, {}},
                                         {.scope = scope, .range = {}, .identity_blocks = true}} {}

  bool at_end() const { return car_.done(); }

  task<http::owned_bytes> next() {
    return blocks_
        ->run([self = shared_from_this()](block_source&) { return self->car_.append(self->part_, max_chunk); })
        .map([this](nothing) { return http::owned_bytes{std::exchange(part_, {})}; });
  }

private:
  std::shared_ptr<step_reader> blocks_;
  car_selector car_;
  bytes part_;
};

struct car_request : file_request {
  std::string scope;
  void describe(schema::builder& f) {
    file_request::describe(f);
    f("scope", scope, "The whole DAG (the default) or only its root block.").one_of("all block");
  }
};

task<nothing> car(const http_call& c, const car_request& q) {
  WEIR_AWAIT(const auto dag, find_dag(c, q));
  WEIR_AWAIT(const auto at, open_download(c, dag.read));
  const bool only_root = q.scope == "block";
  const auto file = at.entry.cid.text() + ".car";
  http::head head{.fields = {{"X-Content-Type-Options", "nosniff"},
                             {"Content-Disposition", "attachment; filename=\"" + file + "\""},
                             {"Content-Type", "application/vnd.ipld.car; version=1; order=dfs; dups=n"},
                             {"ETag", http::entity_tag((only_root ? "block." : "all.") + file)}}};
  auto reader = std::make_shared<car_reader>(at.blocks, at.entry.cid, only_root ? dag_scope::block : dag_scope::all);
  http::send_download(c.x, {std::move(head), 0, 0, {}},
                      {.read = parts_from(std::move(reader)), .on_error = errors_to(c)});
  co_return nothing{};
}

struct ffs_data_request : cid_request {
  std::string path;
  void describe(schema::builder& f) {
    cid_request::describe(f);
    f("path", path, "The path of a file inside the CID. Empty if the CID is a file.");
  }
};

task<nothing> send_ffs_file(const http_call& c, const ffs_data_request& q, open_read read) {
  read.path = q.path;
  WEIR_AWAIT(const auto file, open_download(c, read));
  if (file.entry.type == directory_entry::kind::directory) {
    co_return fail(errc::invalid_path, "The path is a folder. Name a file inside it, or use `weir get CID -o FOLDER`.",
                   read.path);
  }
  send_bytes(c, file, file.entry.name.empty() ? q.cid.text() : file.entry.name);
  co_return nothing{};
}

task<nothing> hot(const http_call& c, const ffs_data_request& q) {
  WEIR_AWAIT(const auto read, prepare_hot_read(c, c.instance, q.cid));
  WEIR_AWAIT_CHECK(send_ffs_file(c, q, read));
  co_return nothing{};
}

task<nothing> cold(const http_call& c, const ffs_data_request& q) {
  WEIR_TRY(const auto entry, find_cid(*c.newest(), c.instance, q.cid));
  if (entry.cold.content.value.empty())
    return fail(errc::not_found, "The CID is not in cold storage.", q.cid.text());
  if (!entry.config.hot.allow_unfreeze)
    return fail(errc::precondition, "hot.allowUnfreeze is off. Push a config that allows retrieval.", q.cid.text());
  return send_ffs_file(c, q, {ffs::owner_of(c.instance), entry.cold.content, {}, read_from::provider, {}});
}

} // namespace download_ops

operations download_operations() {
  using namespace download_ops;
  constexpr std::string_view ranges = "Supports Range and ETag. The response is always an attachment.";
  return {
      define<download<data_request, data>>("files.download", "GET /contents/{id}/data/{path*}", allow::reader,
                                           "Download a file or a folder.", {.description = ranges, .produces = "*/*"}),
      define<download<car_request, car>>("files.export", "GET /contents/{id}/car", allow::reader,
                                         "Export a DAG as a CAR.", {.produces = "application/vnd.ipld.car"}),
      define<download<ffs_data_request, hot>>(
          "ffs.cids.download", "GET /ffs/instances/{instance}/cids/{cid}/data/{path*}", allow::tenant_reader,
          "Download a file from hot storage.", {.description = ranges, .produces = "*/*"}),
      define<download<ffs_data_request, cold>>(
          "ffs.cids.retrieve", "GET /ffs/instances/{instance}/cids/{cid}/cold/{path*}", allow::tenant_reader,
          "Download a file from a provider without storing it.",
          {.description = "Only the requested range is retrieved. The config must have hot.allowUnfreeze.",
           .produces = "*/*"}),
  };
}

} // namespace weir::api
