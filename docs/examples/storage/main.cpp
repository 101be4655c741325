// storage_example STORE FILE: imports FILE into the block store in the folder STORE, then reads it back.
// Prints the CID and the number of verified bytes.
#include "storage/blocks/block_store.hpp"
#include "storage/import/tree_import.hpp"
#include "storage/unixfs/file_reader.hpp"

#include <iostream>

namespace {

weir::status import_and_read(const char* store_folder, const char* file) {
  WEIR_TRY(auto store, weir::block_store::open(store_folder));
  auto writer = store->writer();
  WEIR_TRY(auto root, weir::import_tree(file, *writer));
  WEIR_CHECK(writer->commit()); // the blocks are durable from here on

  std::uint64_t size = 0;
  WEIR_CHECK(weir::unixfs::read_file(*store, root.id, 0, root.size, [&size](weir::bytes_view data) {
    size += data.size();
    return weir::status{};
  }));
  std::cout << root.id.text() << ' ' << size << '\n';
  return {};
}

} // namespace

int main(int argc, char** argv) { // NOLINT(bugprone-exception-escape): an exception may end this example
  if (argc != 3) {
    std::cerr << "usage: storage_example STORE FILE\n";
    return 2;
  }
  auto done = import_and_read(argv[1], argv[2]);
  if (!done)
    std::cerr << to_string(done.error()) << '\n';
  return done ? 0 : 1;
}
