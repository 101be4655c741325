// multipart/form-data: the parts do not depend on how the bytes were cut, and any data survives as a part.
#include "adapters/http/multipart.hpp"
#include "tests/fuzz/fuzz.hpp"

#include <algorithm>

namespace {

/// The parts as text, followed by the outcome.
std::string transcript(weir::bytes_view body, std::size_t step) {
  std::string out;
  auto append = [&out](std::string_view text) {
    out += text;
    return weir::status{};
  };
  weir::http::multipart_parser parser{
      "B",
      {.begin = [&](const auto& part) { return append("<" + part.name + "|" + part.filename.value_or("-") + ">"); },
       .data = [&](weir::bytes_view data) { return append(weir::as_text(data)); },
       .end = [&] { return append("</>"); }}};
  for (std::size_t at = 0; at < body.size(); at += step)
    (void)parser.feed(body.subspan(at, std::min(step, body.size() - at)));
  const auto finished = parser.finish();
  return out + (finished ? "ok" : finished.error().message);
}

} // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text{weir::as_text(weir::bytes_view{data, size})};
  (void)weir::http::multipart_boundary(text);
  const auto whole = transcript({data, size}, size + 1);
  const auto wrapped = "--B\r\n\r\n" + text + "\r\n--B--";
  for (const std::size_t step : {1U, 3U, 64U}) {
    weir::fuzz::require(transcript({data, size}, step) == whole);
    if (text.find("\r\n--B") == text.npos)
      weir::fuzz::require(transcript(weir::as_bytes(wrapped), step) == "<|->" + text + "</>ok");
  }
  return 0;
}
