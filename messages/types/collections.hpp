#pragma once
// Collections keep contents under paths. A path is plain text, as an S3 key is: only listings and commits give "/" a
// meaning.
#include "messages/types/cid.hpp"
#include "messages/types/encryption.hpp"
#include "messages/types/ids.hpp"

#include <string>
#include <vector>

namespace weir {

using collection_id = strong<struct collection_id_tag, std::string>;

struct collection {
  static constexpr std::uint32_t version = 3;
  collection_id id;
  owner_id owner;
  std::string name;
  std::string description;
  unix_ms created;
  std::uint64_t entries = 0;
  std::uint64_t size = 0; ///< the sum of the entries' sizes
  weir::cid cid;          ///< the UnixFS root of the last commit; empty before the first
  unix_ms committed;
  encryption_choice encryption = encryption_choice::inherit; ///< for the contents that are uploaded into it
  storage_choice storage = storage_choice::inherit;          ///< likewise

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("id", s.id);
    v("owner", s.owner);
    v("name", s.name);
    v("description", s.description);
    v("created", s.created);
    v("entries", s.entries);
    v("size", s.size);
    v("cid", s.cid);
    v("committed", s.committed);
    v("encryption", s.encryption, 2);
    v("storage", s.storage, 3);
  }
};

/// Finds a collection by its name, and orders an owner's collections. The first collection of a name has an empty
/// `suffix`, so that a precondition can reserve the name. Later ones have their id there.
struct collection_name {
  static constexpr std::uint32_t version = 1;
  owner_id owner;
  std::string name;
  std::string suffix;
  collection_id id;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("owner", s.owner);
    v("name", s.name);
    v("suffix", s.suffix);
    v("id", s.id);
  }
};

/// A header that is returned with an entry, such as "content-type" or "x-amz-meta-colour". Names are in lower case.
struct entry_header {
  std::string name;
  std::string value;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("name", s.name);
    v("value", s.value);
  }
};

/// One path of a collection. Its content is never a removed one.
struct collection_entry {
  static constexpr std::uint32_t version = 1;
  collection_id collection;
  std::string path;
  content_id content;
  weir::cid cid;
  std::uint64_t size = 0;
  std::string etag; ///< without quotes
  unix_ms modified;
  bool owns_content = false; ///< removing this entry removes the content, unless another entry has it
  std::vector<entry_header> headers;
  std::vector<std::uint64_t> part_sizes; ///< of a multipart upload

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("collection", s.collection);
    v("path", s.path);
    v("content", s.content);
    v("cid", s.cid);
    v("size", s.size);
    v("etag", s.etag);
    v("modified", s.modified);
    v("ownsContent", s.owns_content);
    v("headers", s.headers);
    v("partSizes", s.part_sizes);
  }
};

/// Credentials for the S3 API. SigV4 needs the secret itself, so it cannot be stored as a hash.
struct s3_key {
  static constexpr std::uint32_t version = 5;
  std::string access_key;
  std::string secret;
  owner_id owner;
  std::string name;
  unix_ms created;
  unix_ms expires; ///< 0 is never
  bool read_only = false;
  std::string bucket{};           ///< the name of the only collection that it reaches; empty is all of the owner's
  bool bypass_governance = false; ///< it may weaken an object lock, as its owner may
  bool append_only = false;
  bool allow_locks = false; ///< although it is append-only, it may set locks beyond a bucket's default retention
  std::string maker{};      ///< as in `access_token`
  collection_id granted{};  ///< another owner's collection, which is then the only one that it reaches

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("accessKey", s.access_key);
    v("secret", s.secret);
    v("owner", s.owner);
    v("name", s.name);
    v("created", s.created);
    v("expires", s.expires);
    v("readOnly", s.read_only);
    v("bucket", s.bucket, 2);
    v("bypassGovernance", s.bypass_governance, 2);
    v("appendOnly", s.append_only, 3);
    v("allowLocks", s.allow_locks, 4);
    v("maker", s.maker, 5);
    v("granted", s.granted, 5);
  }
};

} // namespace weir
