#include "node/api/s3/aws_chunked.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace {

/// The decoded bytes and the trailers; nothing after an error.
std::optional<std::string> decode(weir::bytes_view input, std::size_t step, bool with_signatures) {
  using namespace weir::api::s3;
  aws_chunked_decoder decoder{with_signatures ? std::optional{signature_chain{}} : std::nullopt};
  std::string out;
  for (std::size_t at = 0; at < input.size(); at += step)
    if (!decoder.feed(input.subspan(at, std::min(step, input.size() - at)),
                      [&](weir::bytes_view piece) { out += weir::as_text(piece); }))
      return std::nullopt;
  const auto trailers = decoder.finish();
  if (!trailers)
    return std::nullopt;
  for (const auto& trailer : *trailers)
    out.append(trailer.name).append(trailer.value);
  return out;
}

} // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const weir::bytes_view input{data, size};
  const auto whole = decode(input, size + 1, false);
  weir::fuzz::require(whole == decode(input, 1, false) && whole == decode(input, 7, false));
  weir::fuzz::require(!whole || whole->size() <= size);
  weir::fuzz::require(!decode(input, 5, true)); // no input has the signatures of this key
  return 0;
}
