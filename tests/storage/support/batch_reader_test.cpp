#include "storage/support/batch_reader.hpp"

#include "tests/support/cold_file_system.hpp"
#include "tests/support/noise.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

struct batch_reading : testing::Test {
  void add(std::size_t size) {
    const auto path = folder / std::to_string(contents.size());
    test::put_file(path, contents.emplace_back(test::noise(size, contents.size())));
    requests.push_back({files.emplace_back(*open_descriptor(path, O_RDONLY)).get(), size});
  }
  bool has_data(std::size_t i) const { return requests[i].data && std::ranges::equal(*requests[i].data, contents[i]); }
  bool supports_direct_io() const { return set_direct(open_descriptor(folder / "0", O_RDONLY)->get(), true); }

  test::temp_dir folder;
  std::vector<bytes> contents;
  std::vector<file_descriptor> files;
  std::vector<batch_reader::request> requests;
  test::cold_file_system disk;
  file_system_scope use{disk};
  batch_reader reader;
};

TEST_F(batch_reading, the_files_after_the_first_miss_come_from_the_disk) {
  disk.cached = 100;
  for (const std::size_t size : {0, 100, 101, 0, 1, 4095, 4096, 4097})
    add(size);
  while (requests.size() < batch_reader::max_files)
    add(batch_reader::max_file_size);
  reader.read(requests);
  EXPECT_TRUE(has_data(0) && has_data(1));
  EXPECT_FALSE(requests[2].data);
  if (!supports_direct_io())
    GTEST_SKIP() << "this file system has no direct I/O";
  for (std::size_t i = 3; i < requests.size(); ++i)
    EXPECT_TRUE(has_data(i)) << i;
}

TEST_F(batch_reading, a_file_of_another_size_is_left_to_the_caller) {
  for (int i = 0; i < 3; ++i)
    add(1000);
  requests[1].size = 999;
  requests[2].size = 1001;
  reader.read(requests);
  for (const auto& request : requests) {
    EXPECT_FALSE(request.data);
    EXPECT_FALSE(test::cold_file_system::is_direct(request.fd));
  }
}

} // namespace
} // namespace weir
