#include "storage/records/leveldb/leveldb_format.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace format = records::leveldb_format;
  std::string file{fuzz::text_of(data, size)};
  format::manifest listed;
  listed.apply(file);
  const auto prefix = format::read_log(file, [&listed](std::string_view edit) { listed.apply(edit); });
  fuzz::require(prefix.size <= prefix.stopped_at && prefix.stopped_at <= size);
  fuzz::require(!format::read_log(std::string_view{file}.substr(0, prefix.size)).is_malformed);
  std::ignore = format::has_blank_sector(file, prefix.stopped_at);
  if (const auto fix = format::find_wrong_log_bit(file, prefix.stopped_at))
    fuzz::require(fix->offset >= prefix.stopped_at && fix->offset < size);
  if (const auto fix = format::find_wrong_bit(file, 0))
    fuzz::require(fix->offset < size);
  return 0;
}
