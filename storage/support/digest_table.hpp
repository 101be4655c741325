#pragma once
// A number for each of any amount of digests, in memory that does not grow: a
// hash table that moves into a file without a name once it is large. Nothing of
// it outlives the process. For one thread. Errors: errc::disk_full, errc::io;
// after one the table is of no further use.
//
// Memory: `most_in_memory`, and half as much again while it grows. The file
// takes 46 to 91 bytes for each digest.
#include "storage/support/file.hpp"

#include <array>
#include <optional>
#include <vector>

namespace weir {

class digest_table {
public:
  /// 192 bits of a cryptographic digest: nobody can find two that are equal in them, or one that is all zeros.
  using key = std::array<std::uint64_t, 3>;
  /// `digest` has at least 24 bytes.
  static key key_of(bytes_view digest);

  /// `file` is made when it is needed, and loses its name at once. `most_in_memory` in bytes: 367,000 digests.
  explicit digest_table(std::filesystem::path file, std::size_t most_in_memory = 16 << 20);

  /// Whether it was new; if not, its number stays.
  result<bool> insert(const key& k, std::uint64_t number = 0);
  result<std::optional<std::uint64_t>> find(const key& k);
  bool empty() const { return count_ == 0; }

private:
  struct slot {
    key k{}; ///< zeros: free
    std::uint64_t number = 0;
  };
  /// 2^bits of them, of which a window is in memory: all, or one page of the file.
  struct slots {
    unsigned bits = 0;
    std::vector<slot> window;
    std::uint64_t first = 0; ///< of the window
    bool dirty = false;
    file_descriptor file;

    std::uint64_t size() const { return std::uint64_t{1} << bits; }
  };

  result<slot*> at(slots& table, std::uint64_t index) const;
  status move_window(slots& table, std::uint64_t first) const;
  /// The slot that has the key, or the free one where it belongs.
  result<slot*> probe(slots& table, const key& k) const;
  result<slots> make(unsigned bits) const;
  status grow();

  std::filesystem::path path_;
  std::size_t most_in_memory_;
  std::uint64_t factor_; ///< random: who makes the blocks cannot make them crowd in one place
  std::uint64_t count_ = 0;
  slots slots_;
};

} // namespace weir
