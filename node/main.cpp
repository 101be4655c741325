#include "node/cli/program/run.hpp"

#include <iostream>

// jemalloc reads this. What no thread's cache holds it zeroes by giving the pages back to the system, and Cap'n Proto
// asks for zeroed memory for each message: the caches must reach up to a chunk of a download
// (node/api/rpc/sink_writer.cpp). Four of each size are 4 MiB a thread at most.
// Each arena keeps its own freed pages, and actors move between threads. The default is four arenas for each core.
// Freed neighbours that reach the oversize threshold go back to the system at once. At the default of 8 MiB, each range
// of a download would get new pages.
const char* malloc_conf = "narenas:2,tcache_max:163840,tcache_nslots_large:4,oversize_threshold:67108864";

int main(int count, char** words) {
  return weir::cli::run({words + 1, words + count}, std::cout, std::cerr);
}
