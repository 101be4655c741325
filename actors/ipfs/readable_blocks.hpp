#pragma once
// The local blocks that one user may read: those of the user's own contents and pins, and public ones. Any other block
// looks missing, so knowing a CID is not enough to pin it. For one thread at a time.
#include "actors/ipfs/public_blocks.hpp"
#include "storage/ipld/block_io.hpp"

#include <unordered_set>

namespace weir {

class block_store;

class readable_blocks : public block_source {
public:
  /// The operator may read every block.
  readable_blocks(std::shared_ptr<records::record_store> records, block_store& blocks, owner_id user, bool is_operator)
      : records_{records}, published_{std::move(records)}, blocks_{blocks}, user_{std::move(user)}, is_operator_{
                                                                                                        is_operator} {}

  /// Checks that the user may read a whole DAG. errc::not_found names a block. An error of `go_on` ends the check.
  status check_dag(const cid& root, const std::function<status()>& go_on);

private:
  enum class right : std::uint8_t { none, block, dag };
  right right_to(const cid& id);
  status read(const cid& id, bytes& out) override;
  result<std::uint64_t> measure(const cid& id) override;

  std::shared_ptr<records::record_store> records_;
  public_blocks published_;
  block_store& blocks_;
  owner_id user_;
  bool is_operator_;
  std::unordered_set<cid> below_own_; ///< unread links of the user's packed contents, which have no ledger rows
  std::size_t failed_searches_ = 0;
};

/// Whether a root is that of a private content of the user, or lies in a piece with an offloaded one. The network must
/// not be asked for it. For the operator, the contents of every owner count.
result<bool> is_private_content(const std::shared_ptr<records::record_store>& records, const owner_id& user,
                                bool is_operator, const cid& root);

} // namespace weir
