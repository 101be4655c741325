// GetObject and HeadObject.
#include "adapters/http/ranges.hpp"
#include "messages/actors/block_reads.hpp"
#include "node/api/s3/object_reader.hpp"
#include "node/api/streams/bytes.hpp"
#include "storage/blocks/block_io.hpp"

#include <numeric>

namespace weir::api::s3 {

namespace {

struct range_read {
  range_consumer consumer;
  std::uint64_t at = 0, end = 0;
  std::shared_ptr<file_read> file{};
};

void read_next_piece(const std::shared_ptr<range_read>& read) {
  auto take = [read](const chunk& data) {
    if (!data || data->empty())
      return read->consumer.fail(fail(errc::corrupt, "The object has fewer bytes than its recorded size."));
    read->at += data->size();
    read->consumer.take(
        {data, *data}, read->at >= read->end ? std::function<void()>{} : [read] { read_next_piece(read); });
  };
  read->file->read(read->at, static_cast<std::uint32_t>(std::min<std::uint64_t>(max_chunk, read->end - read->at)), take,
                   read->consumer.fail);
}

/// An object of one block takes one message, and leaves nothing to close.
status read_single_block(const s3_call& c, const cid& id, const std::shared_ptr<range_read>& read) {
  auto block = std::make_shared<bytes>();
  const reply<nothing> done{[read, block](const error* failure, const void*) {
    if (failure != nullptr || block->size() < read->end)
      return read->consumer.fail(failure != nullptr ? *failure : fail(errc::corrupt));
    read->consumer.take({block, bytes_view{*block}.subspan(read->at, read->end - read->at)}, {});
  }};
  return c.ask(done, slow_ask_time, caf::actor_cast<block_reader_actor>(c.node->actors.retriever),
               run_read_step{[id, block](block_source& source) { return source.get(id, *block); },
                             read_from::local_or_provider, std::make_shared<read_session>()});
}

status read_file_blocks(const s3_call& c, const collection_entry& entry, const std::shared_ptr<range_read>& read) {
  const auto root = entry.content.value.empty() ? entry.cid : cid{};
  const open_read wanted{c.who.owner, entry.content, {}, read_from::local_or_provider, root};
  const reply<read_ticket> opened{[c, wanted, read](const error* failure, const void* value) {
    if (failure != nullptr)
      return read->consumer.fail(*failure);
    const auto& ticket = *static_cast<const read_ticket*>(value);
    read->file = file_read::begin(http_call{c, c.x}, wanted, ticket);
    if (ticket.entry.type == directory_entry::kind::directory)
      return read->consumer.fail(s3_error("InvalidObjectState", "The content is a folder. Read it with `weir get`."));
    read_next_piece(read);
  }};
  return c.ask(opened, slow_ask_time, c.node->actors.retriever, wanted);
}

/// The range that the Range header or the parameter partNumber selects.
result<http::range_answer> selected_range(const s3_call& c, const collection_entry& entry) {
  const auto& r = c.request();
  auto range = http::answer_range(r.header("range"), r.header("if-range"), http::entity_tag(entry.etag), entry.size);
  if (const auto text = r.params.get("partNumber")) {
    const auto number = parse_unsigned(*text).value_or(0);
    const auto& sizes = entry.part_sizes;
    if (number == 0 || number > std::max<std::size_t>(sizes.size(), 1) || r.fields.has("range"))
      return s3_error("InvalidPart", "partNumber must name a part of the object, and cannot be combined with Range.");
    if (sizes.empty() || entry.size == 0)
      return range;
    const auto end =
        std::accumulate(sizes.begin(), sizes.begin() + static_cast<std::ptrdiff_t>(number), std::uint64_t{0});
    range = http::answer_range("bytes=" + std::to_string(end - sizes[number - 1]) + "-" + std::to_string(end - 1),
                               entry.size);
  }
  if (range.what == http::range_answer::kind::unsatisfiable)
    return s3_error("InvalidRange", "The requested range is outside the object.");
  return range;
}

http::headers object_headers(const s3_call& c, const collection_entry& entry, bool whole) {
  // An uploaded page must not run scripts on the node's host name, whose cookies it would share.
  http::headers fields{{"ETag", http::entity_tag(entry.etag)},
                       {"Last-Modified", format_time(entry.modified.value / 1000, "%a, %d %b %Y %H:%M:%S GMT")},
                       {"Accept-Ranges", "bytes"},
                       {"X-Content-Type-Options", "nosniff"},
                       {"Content-Security-Policy", "sandbox"},
                       {"Weir-Cid", entry.cid.text()}};
  const bool with_checksum = whole && c.request().header("x-amz-checksum-mode") == "ENABLED";
  for (const auto& header : entry.headers)
    if (with_checksum || !header.name.starts_with("x-amz-checksum-"))
      fields.add(header.name, header.value);
  if (!fields.has("x-amz-meta-cid"))
    fields.add("x-amz-meta-cid", entry.cid.text());
  for (const auto& [name, value] : c.request().params)
    if (name.starts_with("response-")
        && http::has_token("cache-control,content-disposition,content-encoding,content-language,content-type,expires",
                           name.substr(9)))
      fields.set(name.substr(9), value);
  if (!fields.has("content-type"))
    fields.add("Content-Type", "binary/octet-stream");
  if (c.request().params.has("partNumber") && !entry.part_sizes.empty())
    fields.add("x-amz-mp-parts-count", std::to_string(entry.part_sizes.size()));
  return fields;
}

/// The head goes out with the first bytes, so that an error before them has its own status.
range_consumer response_consumer(const s3_call& c, const collection_entry& entry, http::head head) {
  auto take = [x = c.x, head = std::move(head)](const http::owned_bytes& piece, const std::function<void()>& more) {
    if (!x->begun() && !more)
      return x->respond({head.status, head.fields, piece});
    if (!x->begun())
      x->begin(head);
    const bool has_room = x->write(piece);
    if (!more)
      x->end();
    else if (x->open())
      has_room ? more() : x->on_drain(more);
  };
  auto fail = [c, id = entry.collection, read = entry.content](const error& e) {
    // The object may have been replaced or deleted since it was looked up.
    const auto now = collections::get_entry(*c.newest(), id, c.key);
    const auto again = !c.x->begun() && (!now || now->value.content != read) ? get_object(c) : status{e};
    if (!again) // a client must not take a missing block for a missing key
      c.refuse(now && again.error().code == errc::not_found ? s3_error("InternalError", e.message) : again.error());
  };
  return {std::move(take), std::move(fail)};
}

} // namespace

void read_object_range(const s3_call& c, const collection_entry& entry, std::uint64_t offset, std::uint64_t length,
                       range_consumer consumer) {
  const auto read = std::make_shared<range_read>(range_read{std::move(consumer), offset, offset + length});
  const auto started =
      entry.cid.codec() == codec::raw ? read_single_block(c, entry.cid, read) : read_file_blocks(c, entry, read);
  if (!started)
    read->consumer.fail(started.error());
}

status get_object(const s3_call& c) {
  for (const auto& [name, value] : c.request().params)
    if (name.starts_with("response-") && !http::is_valid_field(name, value))
      return s3_error("InvalidArgument", "A response- parameter must not contain control characters.");
  const auto r = c.newest();
  WEIR_TRY(const auto parent, c.find_bucket(*r, c.bucket));
  WEIR_TRY(const auto found, collections::get_entry(*r, parent.id, c.key));
  const auto& entry = found.value;
  const auto condition = evaluate_conditions(c.request(), {}, entry);
  if (condition == read_condition::failed)
    return s3_error("PreconditionFailed", "If-Match or If-Unmodified-Since does not hold.");
  if (condition == read_condition::not_modified) {
    c.respond(304, object_headers(c, entry, false));
    return {};
  }
  WEIR_TRY(const auto range, selected_range(c, entry));
  const bool whole = range.what == http::range_answer::kind::whole;
  http::head head{whole ? 200 : 206, object_headers(c, entry, whole), range.length};
  if (!whole)
    head.fields.add("Content-Range", range.field);
  if (range.length == 0 || c.request().verb == http::method::head) {
    c.x->begin(std::move(head));
    c.x->end();
  } else {
    read_object_range(c, entry, range.offset, range.length, response_consumer(c, entry, std::move(head)));
  }
  return {};
}

} // namespace weir::api::s3
