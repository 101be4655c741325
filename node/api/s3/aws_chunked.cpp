#include "node/api/s3/aws_chunked.hpp"

#include "messages/types/text.hpp"

namespace weir::api::s3 {

namespace {

constexpr std::size_t max_chunked_line = 1024;
constexpr std::size_t max_trailer_lines = 16;
constexpr std::string_view trailer_signature = "x-amz-trailer-signature";

error malformed_chunk() {
  return fail(errc::malformed, "The body is not valid aws-chunked data, or it ends too early.");
}

} // namespace

aws_chunked_decoder::aws_chunked_decoder(std::optional<signature_chain> chain)
    : chain_{std::move(chain)}, hash_{*hash_stream::create(hash_code::sha2_256)} {}

status aws_chunked_decoder::feed(bytes_view data, const body_sink& sink) {
  while (!data.empty()) {
    if (stage_ == stage::chunk_data) {
      const auto piece = data.first(std::min<std::uint64_t>(left_, data.size()));
      data = data.subspan(piece.size());
      if (chain_)
        hash_.update(piece);
      sink(piece);
      left_ -= piece.size();
      if (left_ == 0)
        stage_ = stage::chunk_end;
      continue;
    }
    const auto end = as_text(data).find('\n');
    const auto piece = as_text(data).substr(0, end);
    if (line_.size() + piece.size() > max_chunked_line)
      return malformed_chunk();
    line_ += piece;
    if (end == std::string_view::npos)
      break;
    data = data.subspan(end + 1);
    if (line_.ends_with('\r'))
      line_.pop_back();
    WEIR_CHECK(take_line(line_));
    line_.clear();
  }
  return {};
}

status aws_chunked_decoder::take_line(std::string_view line) {
  if (stage_ == stage::chunk_end) {
    stage_ = stage::chunk_header;
    return line.empty() ? verify_chunk() : malformed_chunk();
  }
  if (stage_ == stage::chunk_header) {
    constexpr std::string_view extension = ";chunk-signature=";
    const auto end = std::min(line.find(extension), line.size());
    const auto size = parse_unsigned(line.substr(0, end), 16);
    if (!size)
      return malformed_chunk();
    signature_ = line.substr(std::min(end + extension.size(), line.size()));
    left_ = *size;
    stage_ = left_ == 0 ? stage::trailers : stage::chunk_data;
    return left_ == 0 ? verify_chunk() : status{};
  }
  // Clients differ in the empty lines that they put between and after trailers.
  const auto colon = line.find(':');
  if (++trailer_lines_ > max_trailer_lines || (!line.empty() && colon == std::string_view::npos))
    return malformed_chunk();
  if (!line.empty())
    trailers_.add(ascii_lower(line.substr(0, colon)), std::string{http::trimmed(line.substr(colon + 1))});
  return {};
}

status aws_chunked_decoder::verify_chunk() {
  if (chain_
      && !chain_->verify_next("PAYLOAD", std::string{empty_sha256} + "\n" + to_hex(hash_.finish().view()), signature_))
    return fail(errc::signature, "The signature of a chunk does not match its bytes.");
  return {};
}

result<http::headers> aws_chunked_decoder::finish() {
  if (stage_ != stage::trailers || !line_.empty())
    return malformed_chunk();
  const auto signature = trailers_.joined(trailer_signature);
  trailers_.remove(trailer_signature);
  std::string canonical;
  for (const auto& trailer : trailers_)
    canonical.append(trailer.name).append(":").append(trailer.value).append("\n");
  if (chain_ && !trailers_.empty() && !chain_->verify_next("TRAILER", to_hex(sha2_256(as_bytes(canonical))), signature))
    return fail(errc::signature, "The signature of the trailers does not match them.");
  return trailers_;
}

} // namespace weir::api::s3
