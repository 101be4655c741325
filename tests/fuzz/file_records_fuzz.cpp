#include "node/support/file_records.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  bytes_view in{data, size};
  bytes written;
  while (const auto record = file_records::take(in))
    file_records::append(written, record->number, record->data);
  written.insert(written.end(), in.begin(), in.end());
  fuzz::require(written == to_bytes({data, size}));
  return 0;
}
