// The input as the ordinal file of the Cap'n Proto schema. What is accepted must read back after a member is appended.
#include "node/api/rpc/ordinal_file.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  auto file = rpc::ordinal_file::parse(std::string{data, data + size});
  if (!file)
    return 0;
  const auto before = file->text();
  file->declare("Added");
  if (!file->add("Added", "field", "Text"))
    return 0;
  const auto again = rpc::ordinal_file::parse(file->text());
  fuzz::require(again && again->text().starts_with(before) && again->find("Added", "field") != nullptr);
  return 0;
}
