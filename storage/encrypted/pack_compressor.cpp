#include "storage/encrypted/pack_compressor.hpp"

#include "storage/frames/seek_table.hpp"

#include <algorithm>
#include <deque>
#include <future>
#include <memory>
#include <span>
#include <utility>

#include <zstd.h>

namespace weir::encrypted {

namespace {

/// Level 9 saves under a tenth more, in four to seven times the time.
constexpr int pack_compression_level = 3;

static_assert(max_frame_size >= ZSTD_COMPRESSBOUND(max_frame_output));

/// A thread compresses this much at a time, and this many batches are under way.
constexpr std::size_t frame_batch_size = 1 << 20, max_frame_batches = 4;

/// Consecutive frames.
struct frame_batch {
  struct frame {
    std::size_t plain_size = 0, size = 0;
    int level = 0;
  };
  std::vector<frame> frames;
  bytes data; ///< of all frames: first plain, then compressed
};

result<frame_batch> compress_frames(frame_batch batch) {
  const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context{ZSTD_createCCtx(), ZSTD_freeCCtx};
  bytes compressed, buffer(max_frame_size);
  bytes_view rest{batch.data};
  for (auto& frame : batch.frames) {
    if (!context || ZSTD_isError(ZSTD_CCtx_setParameter(context.get(), ZSTD_c_compressionLevel, frame.level)) != 0
        || ZSTD_isError(ZSTD_CCtx_setParameter(context.get(), ZSTD_c_checksumFlag, 1)) != 0)
      return fail(errc::internal, "The compressor could not be set up.");
    frame.size = ZSTD_compress2(context.get(), buffer.data(), buffer.size(), rest.data(), frame.plain_size);
    if (ZSTD_isError(frame.size) != 0)
      return fail(errc::internal, "The piece could not be compressed.", ZSTD_getErrorName(frame.size));
    compressed.insert(compressed.end(), buffer.data(), buffer.data() + frame.size);
    rest = rest.subspan(frame.plain_size);
  }
  batch.data = std::move(compressed);
  return batch;
}

class frame_writer {
public:
  frame_writer(std::uint64_t plain_size, const frame_layout& layout, const byte_sink& out)
      : plain_size_{plain_size}, cuts_{layout.cuts}, stored_from_{layout.stored_from}, out_{out} {}

  /// errc::cancelled once `has_given_up`.
  status add(bytes_view data) {
    if (data.size() > plain_size_ - taken_)
      return fail(errc::changed, "A content produced more bytes than its declared size.");
    while (!data.empty()) {
      if (taken_ == frame_end_)
        begin_frame();
      const auto part = data.first(std::min<std::uint64_t>(data.size(), frame_end_ - taken_));
      data = data.subspan(part.size());
      open_.data.insert(open_.data.end(), part.begin(), part.end());
      taken_ += part.size();
      const bool is_last = taken_ == plain_size_;
      if (taken_ == frame_end_ && (is_last || open_.data.size() >= frame_batch_size))
        batches_.push_back(std::async(is_last ? std::launch::deferred : std::launch::async, compress_frames,
                                      std::exchange(open_, {})));
      while (batches_.size() > (is_last ? 0 : max_frame_batches))
        WEIR_CHECK(write_oldest_batch());
    }
    return {};
  }

  result<std::uint64_t> finish() {
    if (table_.plain_size() != plain_size_)
      return fail(errc::changed, "A content produced fewer bytes than its declared size.");
    WEIR_CHECK(out_(table_.encode_trailer()));
    return pack_size();
  }

  bool has_given_up() const { return has_given_up_; }

private:
  std::uint64_t pack_size() const { return table_.frames_size() + seek_table::trailer_size(table_.frames()); }

  void begin_frame() {
    while (!cuts_.empty() && cuts_.front() <= taken_)
      cuts_ = cuts_.subspan(1);
    frame_end_ = std::min({taken_ + max_frame_output, plain_size_, cuts_.empty() ? plain_size_ : cuts_.front(),
                           stored_from_ > taken_ ? stored_from_ : plain_size_});
    open_.data.reserve(std::min(plain_size_, frame_batch_size + max_frame_output));
    // At its lowest level zstd looks for no matches and does not code the literals.
    open_.frames.push_back(
        {frame_end_ - taken_, 0, taken_ >= stored_from_ ? ZSTD_minCLevel() : pack_compression_level});
  }

  status write_oldest_batch() {
    auto oldest = std::move(batches_.front());
    batches_.pop_front();
    WEIR_TRY(const auto batch, oldest.get());
    for (const auto& frame : batch.frames)
      has_given_up_ = has_given_up_ || !table_.add(frame.size, frame.plain_size);
    has_given_up_ = has_given_up_ || !is_worth_compressing(pack_size(), plain_size_);
    return has_given_up_ ? status{fail(errc::cancelled)} : out_(batch.data);
  }

  std::uint64_t plain_size_, taken_ = 0, frame_end_ = 0;
  std::span<const std::uint64_t> cuts_;
  std::uint64_t stored_from_;
  const byte_sink& out_;
  seek_table table_;
  frame_batch open_;
  std::deque<std::future<result<frame_batch>>> batches_;
  bool has_given_up_ = false;
};

} // namespace

result<std::optional<std::uint64_t>> compress_pack(const segment_source& plain, const frame_layout& layout,
                                                   const byte_sink& out) {
  frame_writer writer{plain.size, layout, out};
  const auto produced = plain.produce([&writer](bytes_view data) { return writer.add(data); });
  if (writer.has_given_up() || (produced && plain.size == 0))
    return std::optional<std::uint64_t>{};
  if (!produced)
    return produced.error();
  WEIR_TRY(const auto size, writer.finish());
  return std::optional{size};
}

std::uint64_t compressed_size_of(bytes_view sample) {
  bytes frame(ZSTD_compressBound(sample.size()));
  // zstd's errors are huge numbers.
  return std::min(sample.size(),
                  ZSTD_compress(frame.data(), frame.size(), sample.data(), sample.size(), pack_compression_level));
}

} // namespace weir::encrypted
