#include "node/api/streams/s3_sources.hpp"

#include "actors/datasets/car_files.hpp"
#include "actors/datasets/sources.hpp"
#include "adapters/http/ranges.hpp"
#include "adapters/json/writer.hpp"
#include "node/api/core/http_call.hpp"
#include "node/api/core/routes.hpp"
#include "node/api/streams/generated_download.hpp"
#include "storage/datasets/remote_source.hpp"

#include <algorithm>

namespace weir::api {

namespace s3_source_ops {

constexpr std::size_t max_listing_size = 512 << 20;
/// Each request to S3 costs a round trip, so it is for more than one part of the response.
constexpr std::uint64_t read_ahead = 8 << 20;

struct source_request {
  std::string source, path;
  void describe(schema::builder& f) {
    f("source", source, "s3://BUCKET or s3://BUCKET/PREFIX.").required();
    f("path", path, "Below the source, escaped as in a data set.");
  }
};

struct object_request : source_request {
  std::uint64_t size = 0;
  std::int64_t version = 0;
  void describe(schema::builder& f) {
    source_request::describe(f);
    f("size", size, "From the listing.").required();
    f("version", version, "From the listing. The download fails if the object has changed since.");
  }
};

/// Blocks. The path must name no object outside of the source.
result<std::shared_ptr<datasets::remote_source>> open(const services& node, const source_request& q) {
  if (!datasets::is_remote_source(q.source))
    return fail(errc::invalid_argument, "`source` must be s3://BUCKET or s3://BUCKET/PREFIX.", q.source);
  if (const auto path = "/" + q.path + "/"; path.find("/../") != path.npos || path.find("/./") != path.npos)
    return fail(errc::invalid_path, "`path` must not have `.` or `..` as a segment.", q.path);
  WEIR_TRY(const auto location, datasets::allowed_dataset_source(*node.dataset_sources, q.source));
  WEIR_TRY(auto remote, datasets::open_remote_source(node.dataset_sources.get(), location));
  remote->check_cancelled = [stopping = node.actors.stopping] {
    return *stopping ? status{fail(errc::shutting_down, "The node is stopping.")} : status{};
  };
  return remote;
}

result<std::string> read_listing(const services& node, const source_request& q) {
  WEIR_TRY(const auto remote, open(node, q));
  std::string lines;
  WEIR_CHECK(remote->list(q.path, [&](const datasets::remote_item& item) -> status {
    json::writer w;
    w.begin_object().member("name", item.name).member("folder", item.is_folder).member("size", item.size);
    lines += w.member("version", std::to_string(item.version)).end_object().take() + "\n";
    if (lines.size() > max_listing_size)
      return fail(errc::too_large, "The listing of this S3 folder exceeds 512 MiB.", q.path);
    return remote->check_cancelled();
  }));
  return lines;
}

status list(const http_call& c, const source_request& q) {
  c.run_blocking(pool_lane::transfer, [node = c.node, q] {
     return read_listing(*node, q);
   }).then([c](const result<std::string>& lines) {
    if (!lines)
      return c.fail(lines.error());
    c.respond({200, http::headers{{"Content-Type", "application/x-ndjson"}}, to_bytes(as_bytes(*lines))});
  });
  return {};
}

/// The parts of one response are read one after the other.
class object_reader {
public:
  object_reader(std::shared_ptr<datasets::remote_source> remote, const object_request& q)
      : remote_{std::move(remote)}, part_{.path = q.path, .size = q.size, .ctime = q.version} {}

  result<bytes> read(std::uint64_t offset, std::size_t length) {
    if (offset < part_.offset || offset + length > part_.offset + buffer_.size()) {
      buffer_.clear();
      part_.offset = offset;
      part_.length = std::min(std::max<std::uint64_t>(read_ahead, length), part_.size - offset);
      WEIR_CHECK(remote_->read(part_, [this](bytes_view data) {
        buffer_.insert(buffer_.end(), data.begin(), data.end());
        return status{};
      }));
    }
    return to_bytes(bytes_view{buffer_}.subspan(offset - part_.offset, length));
  }

private:
  std::shared_ptr<datasets::remote_source> remote_;
  datasets::list_entry part_;
  bytes buffer_;
};

status download(const http_call& c, const object_request& q) {
  c.run_blocking(pool_lane::file, [node = c.node, q] {
     return open(*node, q);
   }).then([c, q](const result<std::shared_ptr<datasets::remote_source>>& remote) {
    if (!remote)
      return c.fail(remote.error());
    const auto read = [reader = std::make_shared<object_reader>(*remote, q)](std::uint64_t offset, std::size_t length) {
      return reader->read(offset, length);
    };
    send_generated(*c.node, c.x,
                   {std::string{octet_stream}, http::entity_tag(std::to_string(q.version)), q.size, read, {}});
  });
  return {};
}

} // namespace s3_source_ops

operations s3_source_operations() {
  return {
      define<s3_source_ops::list>(
          "datasets.s3Source.list", "GET /s3-source/entries", allow::admin,
          "List one folder of an S3 source, with the credentials in [dataset_s3].",
          {.description = "Each line is a JSON object with `name`, `folder`, `size` and `version`.",
           .produces = "application/x-ndjson"}),
      define<s3_source_ops::download>("datasets.s3Source.download", "GET /s3-source/data", allow::admin,
                                      "Download an object of an S3 source.",
                                      {.description = "Supports Range.", .produces = octet_stream}),
  };
}

} // namespace weir::api
