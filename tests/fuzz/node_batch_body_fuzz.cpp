#include "node/api/streams/batch_body.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto body = fuzz::text_of(data, size);
  const auto request = api::parse_batch_body(body);
  if (!request)
    return 0;
  fuzz::require(request->files.size() <= put_many_limits::max_files);
  const auto parts = request->split();
  if (!parts)
    return 0;
  std::string joined;
  for (std::size_t i = 0; i < request->files.size(); ++i) {
    const auto& file = request->files[i];
    fuzz::require(parts->at(i).size() == file.size);
    (void)file.headers(file.path);
    joined += as_text(parts->at(i));
  }
  fuzz::require(joined == body.substr(body.find('\n') + 1));
  return 0;
}
