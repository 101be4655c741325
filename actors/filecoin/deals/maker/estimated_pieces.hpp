#pragma once
// The pieces that contents would become. It runs the rules of buckets and the planners on sizes instead of blocks.
#include "actors/model/buckets/rules.hpp"
#include "actors/model/pieces/options.hpp"

#include <map>
#include <span>

namespace weir {

/// Sums over the pieces of one padded size.
struct piece_sums {
  std::uint64_t count = 0;
  std::uint64_t payload = 0;
  std::uint64_t transfer = 0; ///< the bytes that one provider receives
  bool has_mostly_padding = false;
};

struct estimated_pieces {
  std::map<std::uint64_t, piece_sums, std::greater<>> by_padded_size;

  void add(std::uint64_t padded_size, std::uint64_t payload, bool is_aggregate, std::uint64_t count = 1);
  void add(const estimated_pieces& more, std::uint64_t times);
};

struct sized_content {
  std::uint64_t dag_size = 0, blocks = 0;
  bool is_duplicate = false; ///< an earlier content has the same root
};

/// Approximates the content of a file.
sized_content sized_file(std::uint64_t size);

/// Files of about the same size.
struct file_class {
  std::uint64_t size = 0, count = 0;
};
inline constexpr std::size_t max_file_classes = 512;

/// The pieces of contents that are packed together.
estimated_pieces pieces_of_contents(std::span<const sized_content> contents, bool encrypted,
                                    const piece_options& options);

/// The pieces of files that are stored in mixed order and without a pause, each as a content of the global bucket. The
/// last bucket is packed as it is. Beyond half a million files, a sample is planned and multiplied.
estimated_pieces pieces_of_files(std::vector<file_class> files, bool encrypted, const piece_options& options,
                                 const bucket_policy& policy);

} // namespace weir
