#pragma once
// One transaction of the bucket creator in the making: contents are assigned,
// buckets are made, closed and found ready, all against one state of the
// records. Plain logic: tested without actors.
#include "actors/buckets/open_buckets.hpp"
#include "actors/model/buckets/rules.hpp"
#include "actors/support/committer.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <map>

namespace weir {

struct archive_context;

/// Every open bucket of the state.
result<open_buckets> find_open_buckets(const records::reader& state);
/// Visits the sets that wait for a bucket.
status each_unassigned(const records::reader& state, const records::set_visitor& visit);

class bucket_draft {
public:
  struct setting {
    bucket_policy policy;
    epoch now;
    unix_ms time;
    std::function<std::string()> uuid;
    const archive_context* archive = nullptr;
  };

  /// `state` and `open` outlive it.
  bucket_draft(const records::reader& state, const open_buckets& open, setting s);

  /// Puts the set with this key in its bucket, which is opened if necessary. A batch is split only where it fills the
  /// bucket, or if some of its members are public. Does nothing for a set that is assigned or gone.
  status assign(const std::string& key);
  /// Whether the transaction should take no further set.
  bool is_full() const;
  /// Whether members have left a batch since it was stored. They are loose now, and have no event of their own.
  bool may_have_missed_contents() const { return may_have_missed_; }
  /// errc::already_exists while one of that name is open.
  result<bucket> create(const create_bucket& spec);
  /// errc::not_found when no open bucket is meant.
  result<bucket> close(const close_bucket& which);
  /// Closes a named bucket, even an empty one, and opens no successor. errc::precondition for any other.
  result<bucket> remove(const bucket_id& id);
  /// Moves those of `contents` that still wait in the full bucket to its target (actors/model/buckets/succession.hpp).
  status carry_overflow(const bucket_id& from, std::span<const content_id> contents);
  /// Marks what age or schedule make ready, at most `limit` buckets.
  status look_at_time(std::size_t limit);

  /// `changed`: for the open buckets, once the transaction is committed.
  result<transaction_builder> take(open_buckets::changes& changed) &&;

private:
  struct draft {
    std::optional<stored<bucket>> before; ///< none: it is new
    bucket after;
    bool filled = false;
    bool own = false;     ///< of one content with terms of its own
    bool is_warm = false; ///< the content that was added last
  };
  result<draft*> look(const bucket_id& id);
  draft& make(const create_bucket& spec);
  draft& add_draft(bucket b);
  void mark_ready(draft& d, bucket_ready why);
  result<draft*> open_successor_of(const bucket& b);
  draft* continue_closed(draft& closed);
  result<draft*> bucket_for(const content& c);
  result<draft*> node_bucket_for(const content& c);
  status assign_set(const records::content_set& set);
  status assign_late(const bucket& to);
  result<bool> fits_whole(const records::content_set& batch, bucket into) const;
  result<content> add_to(draft& d, content c, std::uint64_t count, std::uint64_t size);
  void close_if_ready(draft& d);
  status decide_storage(content& c, bucket& into) const;
  std::optional<bucket_id> find_open(const bucket_name& name);
  void settle(draft& d, bucket_ready why);

  const records::reader& state_;
  const open_buckets& open_;
  open_buckets::changes changed_;
  setting set_;
  std::map<bucket_id, draft> drafts_;
  transaction_builder made_;
  std::set<std::string> assigned_; ///< keys of sets, because `state_` does not show the draft's own changes
  std::uint64_t assigned_contents_ = 0;
  bool has_split_ = false, may_have_missed_ = false;
};

} // namespace weir
