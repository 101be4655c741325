#pragma once
// The records of user accounts. A user's name is also the owner of everything that the user stores.
#include "messages/types/address.hpp"
#include "messages/types/ids.hpp"
#include "messages/types/storage_kind.hpp"

#include <string>
#include <vector>

namespace weir::accounts {

/// What the operator lets a user ask of the node. By default only the length of a lock is limited.
struct user_limits {
  static constexpr std::uint32_t governance = 1, compliance = 2, legal_hold = 4;
  std::uint32_t max_copies = 0;
  std::uint64_t max_lock_s = 0;
  std::uint32_t denied_locks = 0;                   ///< a set of the bits above
  storage_choice storage = storage_choice::inherit; ///< the only kind that the user gets

  /// Lowers a default number of copies to the limit.
  std::uint32_t cap(std::uint32_t copies) const { return max_copies != 0 && max_copies < copies ? max_copies : copies; }

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("maxCopies", s.max_copies);
    v("maxLockS", s.max_lock_s);
    v("deniedLocks", s.denied_locks);
    v("storage", s.storage);
  }
};

/// Key: name. The record of a deleted user stays, so that a later user cannot inherit the name's history.
struct user {
  static constexpr std::uint32_t version = 3;
  owner_id name;
  bool admin = false;
  std::string password_hash; ///< Argon2id in the PHC format; empty for a user who has only API keys
  unix_ms created;
  std::uint64_t quota = 0; ///< bytes; 0 is no limit
  bool disabled = false;   ///< none of the user's tokens is accepted
  bool deleting = false;   ///< the user's data is being removed
  bool deleted = false;
  weir::address address; ///< the user's own Filecoin address, for information
  user_limits limits{};
  std::string maker{};                    ///< of the password, as in `access_token`
  std::vector<std::string> maker_users{}; ///< empty for a password that the user has chosen

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("name", s.name);
    v("admin", s.admin);
    v("secret", s.password_hash);
    v("created", s.created);
    v("quota", s.quota);
    v("disabled", s.disabled);
    v("deleting", s.deleting);
    v("deleted", s.deleted);
    v("address", s.address);
    v("limits", s.limits, 2);
    v("maker", s.maker, 3);
    v("makerUsers", s.maker_users, 3);
  }
};

/// Lists an `access_token` under its user. Key: owner, hash.
struct user_key {
  static constexpr std::uint32_t version = 1;
  owner_id owner;
  std::string hash;
  std::string label;
  bool session = false; ///< made by a login

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("owner", s.owner);
    v("hash", s.hash);
    v("label", s.label);
    v("session", s.session);
  }
};

/// Lets one person register. Key: code.
struct invitation {
  static constexpr std::uint32_t version = 2;
  std::string code;
  owner_id created_by;
  unix_ms created;
  unix_ms expires;         ///< 0 is never
  std::uint64_t quota = 0; ///< of the new user
  owner_id claimed_by;
  user_limits limits{}; ///< of the new user

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("code", s.code);
    v("createdBy", s.created_by);
    v("created", s.created);
    v("expires", s.expires);
    v("quota", s.quota);
    v("claimedBy", s.claimed_by);
    v("limits", s.limits, 2);
  }
};

/// One part of the bytes that a user may still store (actors/store/holdings/usage.hpp). Key: owner, number.
struct quota_share {
  static constexpr std::uint32_t version = 1;
  owner_id owner;
  std::uint32_t number = 0;
  std::uint64_t remaining = 0;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("owner", s.owner);
    v("number", s.number);
    v("remaining", s.remaining);
  }
};

/// A small number for an object, for clients whose ids are 32-bit integers. Key: kind, id.
struct serial_number {
  static constexpr std::uint32_t version = 1;
  std::string kind; ///< "content", "deal", "bucket" or "user"
  std::string id;   ///< empty in the record that holds the last number of the kind
  std::uint64_t number = 0;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("kind", s.kind);
    v("id", s.id);
    v("number", s.number);
  }
};

/// The same for the opposite lookup. Key: kind, number.
struct numbered_object : serial_number {};

/// What people have decided about a storage provider. Key: provider.
struct provider_profile {
  static constexpr std::uint32_t version = 1;
  address provider;
  owner_id owner; ///< the user who has claimed it; empty if none has
  std::string name;
  bool suspended = false;   ///< it gets no new deals
  std::string reason;       ///< of the suspension
  bool by_operator = false; ///< the operator suspended it, so its owner cannot end the suspension

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("provider", s.provider);
    v("owner", s.owner);
    v("name", s.name);
    v("suspended", s.suspended);
    v("reason", s.reason);
    v("byOperator", s.by_operator);
  }
};

} // namespace weir::accounts
