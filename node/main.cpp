#include "node/cli/program/run.hpp"

#include <iostream>

// jemalloc reads this. What no thread's cache holds it zeroes by giving the pages back to the system, and Cap'n Proto
// asks for zeroed memory for each message: the caches must reach up to a chunk of a download
// (node/api/rpc/sink_writer.cpp). Four of each size are 4 MiB a thread at most.
// Each arena keeps its own freed pages, and actors move between threads. The default is four arenas for each core.
const char* malloc_conf = "narenas:2,tcache_max:163840,tcache_nslots_large:4";

int main(int count, char** words) {
  return weir::cli::run({words + 1, words + count}, std::cout, std::cerr);
}
