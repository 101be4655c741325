#pragma once
// A replica batch is one replicated object for the blocks of several small contents of one owner. It is independent of
// the contents' groups. No content ever joins an existing batch, so a copy of a batch has every content that is in it.
#include "actors/model/replicas/replicas.hpp"

#include <set>
#include <span>

namespace weir::cluster {

/// The limits of a batch, which let its blocks fit into one reply of a member.
inline constexpr std::size_t max_batch_contents = 1024;
inline constexpr std::uint64_t max_batch_bytes = 6 << 20, max_batched_size = 1 << 20;

/// The contents that a batch began with. It is written once, and deleted with the batch's object.
struct replica_batch {
  static constexpr std::uint32_t version = 1;
  object_id object;
  std::vector<content_id> contents;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("object", s.object);
    v("contents", s.contents);
  }
};

/// Exists while the content is in the batch. Whatever deletes it also writes the batch's object.
struct batched_content {
  static constexpr std::uint32_t version = 1;
  content_id content;
  object_id object;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("content", s.content);
    v("object", s.object);
  }
};

bool is_batch(const object_id& id);
/// The number of contents in a batch; 1 for any other object.
std::uint64_t count_of(const replicated_object& object);
/// The object that a content of the batch would have alone.
replicated_object as_own_object(replicated_object batch, const content& c);

/// The contents that are in a batch now, in the order of their ids, or the one content of a plain object.
result<std::vector<content_id>> contents_of(const records::reader& state, const object_id& id);

/// Partitions contents by owner and by the limits of a batch. A large content is alone.
std::vector<std::vector<const content*>> plan_batches(std::span<const content* const> contents);

/// Starts to replicate contents of one owner that this member has and that no object replicates. `name` must be unique.
status create_batch(const cluster_context& cluster, const records::reader& state, const std::string& name,
                    std::span<const content* const> contents, transaction_builder& t);

/// Stops replicating these contents of the batch, and the batch itself if none is left. The event lists them, so that
/// the members release their blocks.
status remove_from_batch(const records::reader& state, const object_id& id, const std::set<content_id>& leaving,
                         const std::string& reason, transaction_builder& t);
/// The contents that have left a batch with this event.
std::vector<content_id> contents_that_left(const event& e);

/// Gives each of the contents its own object, with the batch's allocations and copies, so that a damaged content does
/// not stop the others from counting or from being copied. An error in `own_copy` records this member's copies as lost.
status detach_from_batch(const cluster_context& cluster, const records::reader& state, const object_id& id,
                         std::span<const content_id> contents, const status& own_copy, transaction_builder& t);

} // namespace weir::cluster

namespace weir::records {

template <>
struct table_of<cluster::replica_batch> {
  static constexpr table_id id = table_id::replica_batches;
  using key_type = cluster::object_id;
  static key_type key(const cluster::replica_batch& r) { return r.object; }
  static std::string encoded_key(const cluster::replica_batch& r) { return r.object.value; }
};

template <>
struct table_of<cluster::batched_content> {
  static constexpr table_id id = table_id::batched_contents;
  using key_type = content_id;
  static key_type key(const cluster::batched_content& r) { return r.content; }
  static std::string encoded_key(const cluster::batched_content& r) { return r.content.value; }
};

} // namespace weir::records
