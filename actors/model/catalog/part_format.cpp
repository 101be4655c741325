#include "actors/model/catalog/part_format.hpp"

#include "actors/model/catalog/part_items.hpp"
#include "storage/age/stream.hpp"

#include <zlib.h>

namespace weir::recovery {

namespace {

constexpr std::size_t zlib_slice_size = 64 << 10;

void set_zlib_input(z_stream& stream, bytes_view input) {
  stream.next_in = const_cast<Bytef*>(input.data()); // zlib only reads it
  stream.avail_in = static_cast<uInt>(input.size());
}

void set_zlib_output(z_stream& stream, bytes& output) {
  stream.next_out = output.data();
  stream.avail_out = static_cast<uInt>(output.size());
}

/// Decompresses one zlib stream into an `item_decoder`.
class part_inflater {
public:
  explicit part_inflater(const part_visitor& visitor) : items_{visitor}, is_ready_{inflateInit(&stream_) == Z_OK} {}
  part_inflater(const part_inflater&) = delete;
  part_inflater& operator=(const part_inflater&) = delete;
  ~part_inflater() { inflateEnd(&stream_); }

  status write(bytes_view compressed) {
    if (!is_ready_)
      return fail(errc::internal, "The catalog's decompressor cannot be started.");
    set_zlib_input(stream_, compressed);
    while (!has_ended_) {
      set_zlib_output(stream_, slice_);
      const auto code = inflate(&stream_, Z_NO_FLUSH);
      if (code != Z_OK && code != Z_STREAM_END && code != Z_BUF_ERROR)
        return fail(errc::corrupt, "A part of the catalog cannot be decompressed.");
      has_ended_ = code == Z_STREAM_END;
      WEIR_CHECK(items_.write(bytes_view{slice_}.first(slice_.size() - stream_.avail_out)));
      if (stream_.avail_out != 0)
        break;
    }
    if (stream_.avail_in != 0)
      return fail(errc::corrupt, "A part of the catalog has bytes after its end.");
    return {};
  }

  status finish() const {
    if (!has_ended_)
      return fail(errc::corrupt, "A part of the catalog is incomplete.");
    return items_.finish();
  }

private:
  z_stream stream_{};
  item_decoder items_;
  bytes slice_ = bytes(zlib_slice_size);
  bool is_ready_;
  bool has_ended_ = false;
};

} // namespace

struct part_writer::state {
  explicit state(age::encryptor created) : encryptor{std::move(created)} {}
  state(const state&) = delete;
  state& operator=(const state&) = delete;
  ~state() { deflateEnd(&stream); }

  status deflate_all(bytes_view input, int flush) {
    if (input.empty() && flush == Z_NO_FLUSH)
      return {};
    set_zlib_input(stream, input);
    do {
      set_zlib_output(stream, slice);
      if (deflate(&stream, flush) == Z_STREAM_ERROR)
        return fail(errc::internal, "A part of the catalog cannot be compressed.");
      if (const auto size = slice.size() - stream.avail_out; size != 0)
        WEIR_CHECK(encryptor.write(bytes_view{slice}.first(size)));
    } while (stream.avail_out == 0);
    return {};
  }

  /// The first error stays, so a part that lacks an item can never be finished.
  status append(result<std::string> item) {
    if (item && compressor)
      item = compressor->compress(*item, false);
    if (outcome)
      outcome = item ? deflate_all(as_bytes(*item), Z_NO_FLUSH) : status{item.error()};
    return outcome;
  }

  age::encryptor encryptor;
  std::optional<item_compressor> compressor;
  z_stream stream{};
  bytes slice = bytes(zlib_slice_size);
  status outcome;
  std::uint64_t flushed_in = 0, flushed_out = 0; ///< the totals when zlib last held nothing back
};

part_writer::part_writer(std::unique_ptr<state> created) : state_{std::move(created)} {}
part_writer::part_writer(part_writer&&) noexcept = default;
part_writer& part_writer::operator=(part_writer&&) noexcept = default;
part_writer::~part_writer() = default;

result<part_writer> part_writer::create(const part_header& header, const age::identity& catalog, byte_sink out) {
  WEIR_TRY(auto encryptor, age::encryptor::create(catalog, std::move(out)));
  auto created = std::make_unique<state>(std::move(encryptor));
  if (deflateInit(&created->stream, Z_BEST_SPEED) != Z_OK)
    return fail(errc::internal, "The catalog's compressor cannot be started.");
  WEIR_CHECK(created->append(encode_item(header)));
  return part_writer{std::move(created)};
}

status part_writer::omit_indexes() {
  return state_->append(encode_no_indexes_item());
}

status part_writer::compress_harder() {
  WEIR_CHECK(state_->deflate_all({}, Z_BLOCK));
  if (deflateParams(&state_->stream, Z_NO_COMPRESSION, Z_DEFAULT_STRATEGY) != Z_OK)
    return fail(errc::internal, "A part of the catalog cannot be compressed.");
  state_->compressor.emplace();
  return {};
}

status part_writer::add(const mutation& row) {
  return state_->append(encode_item(row));
}

status part_writer::add(extra_kind kind, std::string_view name, bytes_view data) {
  return state_->append(encode_item(kind, name, data));
}

result<bool> part_writer::has_room_for(std::uint64_t size, std::uint64_t room) {
  auto& s = *state_;
  const auto fits = [&] {
    // These cover age's header and tags, the prefixes of the items, and zlib's growth of incompressible data.
    constexpr std::uint64_t fixed_overhead = 1024, bytes_per_overhead_byte = 1024;
    const auto compressed = s.flushed_out + (s.stream.total_in - s.flushed_in) + size;
    return compressed + compressed / bytes_per_overhead_byte + fixed_overhead <= room;
  };
  if (fits())
    return true;
  WEIR_CHECK(s.deflate_all({}, Z_SYNC_FLUSH));
  s.flushed_in = s.stream.total_in;
  s.flushed_out = s.stream.total_out;
  return fits();
}

status part_writer::finish() {
  auto earlier = std::exchange(state_->outcome, fail(errc::precondition, "The part of the catalog is finished."));
  if (!earlier)
    return earlier;
  WEIR_TRY(const auto rest, state_->compressor ? state_->compressor->compress({}, true) : std::string{});
  WEIR_CHECK(state_->deflate_all(as_bytes(rest), Z_FINISH));
  return state_->encryptor.finish();
}

status read_part(const std::function<status(const byte_sink&)>& produce, age::identities keys,
                 const part_visitor& visitor) {
  part_inflater inflater{visitor};
  age::decryptor decryptor{keys, [&](bytes_view compressed) { return inflater.write(compressed); }};
  WEIR_CHECK(produce([&](bytes_view encrypted) { return decryptor.write(encrypted); }));
  WEIR_CHECK(decryptor.finish());
  return inflater.finish();
}

} // namespace weir::recovery
