#pragma once
// The policy of a collection, and the earlier versions of its entries. The current version of a path is its
// `collection_entry`.
#include "messages/types/arrival_rhythm.hpp"
#include "messages/types/collections.hpp"
#include "messages/types/records.hpp"
#include "messages/types/retention_rule.hpp"

namespace weir {

enum class versioning_state : std::uint8_t {
  off,       ///< the collection has never kept versions
  on,        ///< replaced and deleted entries are kept
  suspended, ///< the kept versions stay, and a new entry replaces the version "null" of its path
};

enum class lock_mode : std::uint8_t {
  none,
  governance, ///< an admin credential can bypass it
  compliance, ///< no caller can shorten it
};

/// A name and a value. Unlike those of headers, the names keep their case.
using entry_tag = entry_header;

/// An S3 lifecycle rule. A number that is 0 is not set. Days are counted up to the next midnight in UTC.
struct lifecycle_rule {
  std::string id;
  bool enabled = true;
  // The filter: all of these must match.
  std::string prefix;
  std::vector<entry_tag> tags;
  std::uint64_t larger_than = 0, smaller_than = 0;
  // The actions.
  std::uint32_t expire_days = 0;       ///< deletes the current version this long after it was written
  unix_ms expire_date;                 ///< deletes every current version from this time on
  bool expire_markers = false;         ///< removes a delete marker that is the only version of its path
  std::uint32_t noncurrent_days = 0;   ///< removes an old version this long after it was replaced
  std::uint32_t newer_noncurrent = 0;  ///< the newest old versions that `noncurrent_days` spares
  std::uint32_t abort_upload_days = 0; ///< aborts a multipart upload this long after it began

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("id", s.id);
    v("enabled", s.enabled);
    v("prefix", s.prefix);
    v("tags", s.tags);
    v("largerThan", s.larger_than);
    v("smallerThan", s.smaller_than);
    v("expireDays", s.expire_days);
    v("expireDate", s.expire_date);
    v("expireMarkers", s.expire_markers);
    v("noncurrentDays", s.noncurrent_days);
    v("newerNoncurrent", s.newer_noncurrent);
    v("abortUploadDays", s.abort_upload_days);
  }
};

/// A collection without this record has the defaults. The record with the id `node_default` has the
/// `versioning` and `keep` that new collections copy.
struct collection_policy {
  static inline const collection_id node_default{"default"};
  static constexpr std::uint32_t version = 3;
  collection_id collection;
  versioning_state versioning = versioning_state::off;
  retention_rule keep;
  std::uint32_t copies = 0;  ///< of the contents that are uploaded into it; 0 is the node's default
  provider_filter providers; ///< for the same contents
  bool object_lock = false;  ///< versions can be locked. It cannot be turned off, and it keeps `versioning` on.
  lock_mode default_lock = lock_mode::none;    ///< for new versions that name no retention
  std::uint32_t lock_days = 0, lock_years = 0; ///< of `default_lock`; exactly one is set
  std::vector<lifecycle_rule> lifecycle;
  std::vector<entry_tag> tags;
  /// Only for `policy_of`, which migrates a stored "6m" to months: the longest time that the text of `keep.within_s`
  /// can mean. 0 if it was not recorded.
  std::uint64_t max_within_s = 0;
  arrival_rhythm expect_every{};

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("collection", s.collection);
    v("versioning", s.versioning);
    v("keep", s.keep);
    v("copies", s.copies);
    v("providers", s.providers.only);
    v("excludeProviders", s.providers.excluded);
    v("objectLock", s.object_lock);
    v("defaultLock", s.default_lock);
    v("lockDays", s.lock_days);
    v("lockYears", s.lock_years);
    v("lifecycle", s.lifecycle);
    v("tags", s.tags);
    v("maxWithinS", s.max_within_s, 2);
    v("expectEvery", s.expect_every.seconds, 3);
  }
};

/// A setting of a collection that only a front end interprets, such as the CORS rules of the S3 API.
struct collection_document {
  static constexpr std::uint32_t version = 1;
  collection_id collection;
  std::string name;
  std::string text;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("collection", s.collection);
    v("name", s.name);
    v("text", s.text);
  }
};

/// A replaced or deleted entry, or a delete marker. Its content is never a removed one.
struct entry_version {
  static constexpr std::uint32_t version = 1;
  static_assert(collection_entry::version == 1, "a new field of the entry needs a new version of this record");
  collection_entry entry;     ///< `modified` is when it became current. A delete marker has no content.
  std::uint64_t sequence = 0; ///< orders the versions of a path
  bool delete_marker = false;
  unix_ms replaced; ///< when it stopped being current; 0 while it is

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("entry", s.entry);
    v("sequence", s.sequence);
    v("deleteMarker", s.delete_marker);
    v("replaced", s.replaced);
  }
};

/// The totals of a collection's `entry_version` records.
struct version_totals {
  static constexpr std::uint32_t version = 1;
  collection_id collection;
  std::uint64_t last_sequence = 0;
  std::uint64_t versions = 0; ///< including delete markers
  std::uint64_t size = 0;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("collection", s.collection);
    v("lastSequence", s.last_sequence);
    v("versions", s.versions);
    v("size", s.size);
  }
};

} // namespace weir
