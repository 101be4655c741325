#pragma once
// The reads and transactions of the bucket processor.
#include "actors/support/domain.hpp"
#include "messages/actors/pieces.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <map>
#include <set>

namespace weir {

/// Visits the sets that wait in the bucket to be packed.
status each_waiting_in(const records::reader& state, const bucket_id& id,
                       const std::function<status(const records::content_set&)>& visit);
/// The members of those sets.
result<std::vector<content>> contents_of_bucket(const records::reader& state, const bucket_id& id);

/// Sets `encryption` on those of `contents` that wait in the bucket and have to be encrypted.
result<transaction_builder> mark_for_encryption(const records::reader& state, const archive_context* archive,
                                                const bucket_id& id, std::span<const content_id> contents);

/// The order in which contents are placed. It keeps batches together, so that a step reads neighbouring rows and
/// changes few groups, and it keeps equal contents together, so that the new groups are full. Any order is correct.
class completion_order {
public:
  void add(const content& sample, std::span<const content_id> members);
  void sort(std::span<placement> placements) &&;

private:
  struct rank {
    std::size_t id_hash = 0;
    std::uint32_t kind = 0, position = 0;
  };
  std::vector<rank> ranks_;
  std::map<std::tuple<owner_id, std::string, std::uint32_t>, std::uint32_t>
      kinds_; ///< by owner, bucket name and copies
};

/// Records the pieces of a bucket and moves its contents into their groups, in transactions of a bounded size. The last
/// one completes the bucket. Contents that have left the bucket meanwhile are not placed.
class completion_steps {
public:
  completion_steps(bucket_id id, built_pieces built, completion_order order);

  /// Builds the next transaction. It may be called again until that is committed.
  result<transaction_builder> build(const records::reader& state, epoch now, unix_ms time);
  /// Call it after each commit. Returns false once the bucket is complete.
  bool advance();

private:
  using placed_content = std::pair<const placement*, stored<content>>;

  result<std::vector<placed_content>> choose(const records::reader& state);
  result<std::set<cid>> record_pieces(const records::reader& state, std::span<const placed_content> chosen,
                                      bucket& changed, transaction_builder& t) const;
  bool is_last() const { return end_ == built_.placements.size(); }

  bucket_id id_;
  built_pieces built_;
  std::size_t begin_ = 0, end_ = 0; ///< the placements of the current step
  std::set<cid> sources_;           ///< pieces of the contents that were packed but do not wait in the bucket
  std::vector<std::pair<cid, bool>> relinked_; ///< the entries of `packed_before` that the current step deals with
};

/// The content leaves the bucket with its problem and becomes unassigned.
result<transaction_builder> requeue(const records::reader& state, const content_id& id, const error& why, epoch now,
                                    unix_ms time);

/// Shows the problem on a bucket that is not complete.
result<transaction_builder> set_bucket_problem(const records::reader& state, const bucket_id& id, error why);

} // namespace weir
