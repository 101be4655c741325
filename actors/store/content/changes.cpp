// What owners ask of their contents, as transactions.
#include "actors/store/content/changes.hpp"
#include "actors/model/accounts/user_limits.hpp"
#include "actors/model/buckets/rules.hpp"
#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/contents/content_entries.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/ffs/disowned.hpp"
#include "actors/model/ffs/instances.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/store/content/upload.hpp"
#include "actors/store/holdings/usage.hpp"

namespace weir {

using records::fact;

namespace {

result<stored<content>> find_for(const records::reader& state, const owner_id& owner, const content_id& id) {
  auto none = fail(errc::not_found, "There is no such content.", id.value);
  WEIR_TRY(auto found, state.find<content>(id));
  if (!found || (!owner.value.empty() && found->value.owner != owner))
    return none;
  return *std::move(found);
}

result<stored<content>> find_alive(const records::reader& state, const owner_id& owner, const content_id& id) {
  WEIR_TRY(auto found, find_for(state, owner, id));
  if (found.value.state == content_state::removed)
    return fail(errc::not_found, "The content was removed.", id.value);
  return found;
}

status check_not_of_catalog(const records::reader& state, const content& c) {
  if (c.owner != recovery::catalog_owner)
    return {};
  WEIR_TRY(const auto settings, effective_archive_settings(state, nullptr));
  if (!settings.catalog)
    return {};
  return fail(errc::precondition,
              "The content keeps a part of the catalog stored, and the node removes it when it is no longer needed. To "
              "manage it yourself, start the node with --no-catalog.",
              c.id.value);
}

/// Requests beyond the limits were refused. This adjusts defaults, and uploads that began before a limit was set.
content within_limits(const accounts::user_limits& limits, content made) {
  if (limits.storage == storage_choice::warm)
    warm::make_warm(made.providers, made.copies);
  made.providers.storage = first_choice(limits.storage, made.providers.storage);
  made.copies = limits.cap(made.copies);
  return made;
}

} // namespace

status check_not_kept(const records::reader& state, const owner_id& owner, const cid& id, const std::string& instead) {
  auto instance = ffs::instance_of(owner);
  if (instance.value.empty())
    return {};
  WEIR_TRY(auto entry, state.find<ffs::cid_entry>({instance, id}));
  if (!entry || ffs::is_disowned(entry->value))
    return {};
  return fail(errc::precondition, "The CID is managed by an FFS instance. " + instead, id.text());
}

result<transaction_builder> create(const records::reader& state, const records::record_store& local,
                                   const content& made) {
  WEIR_TRY(auto t, create_uncharged(state, made));
  WEIR_CHECK(accounts::charge(state, local, t));
  return t;
}

result<transaction_builder> create_uncharged(const records::reader& state, const content& made) {
  transaction_builder t;
  WEIR_TRY(auto found, state.find<content>(made.id));
  if (found)
    return t;
  if (auto of = ffs::instance_of(made.owner); !of.value.empty())
    WEIR_CHECK(ffs::must_live(state, of, t));
  WEIR_TRY(const auto limits, accounts::limits_of(state, made.owner));
  limits.max_copies == 0 && limits.storage == storage_choice::inherit ? t.create(made)
                                                                      : t.create(within_limits(limits, made));
  t.say(event_kind::content_stored, made.id.value, made.owner,
        {fact("name", made.name), fact("cid", made.cid), fact("size", made.size)});
  return t;
}

result<transaction_builder> change(const records::reader& state, const change_content& wanted,
                                   const content_options& limits, content& out) {
  WEIR_TRY(auto before, find_alive(state, wanted.owner, wanted.id));
  out = before.value;
  if (!wanted.name.empty()) {
    WEIR_CHECK(check_name(wanted.name, limits.max_name));
    out.name = wanted.name;
  }
  if (wanted.copies > limits.max_copies)
    return fail(errc::invalid_argument,
                "The number of copies must be between 1 and " + std::to_string(limits.max_copies) + ".",
                std::to_string(wanted.copies), std::to_string(limits.max_copies));
  if (wanted.copies != 0 && wanted.copies != out.copies) {
    WEIR_CHECK(check_not_kept(state, out.owner, out.cid,
                              "Push a config with a different cold.repFactor instead: `weir ffs push CID`."));
    WEIR_CHECK(datasets::check_not_managed(state, out.id, "Its replications set the number of copies."));
    WEIR_CHECK(check_not_of_catalog(state, out));
    if (wanted.copies > out.copies)
      WEIR_CHECK(accounts::check_placement(state, out.owner, wanted.copies));
    out.copies = wanted.copies;
  }
  transaction_builder t;
  if (out.name == before.value.name && out.copies == before.value.copies)
    return t;
  t.update(before, out);
  t.say(event_kind::content_changed, out.id.value, out.owner, {fact("name", out.name), fact("copies", out.copies)});
  return t;
}

result<transaction_builder> offload(const records::reader& state, const offload_content& wanted, content& out) {
  WEIR_TRY(auto before, find_alive(state, wanted.owner, wanted.id));
  out = before.value;
  transaction_builder t;
  if (!out.local)
    return t;
  if (out.state != content_state::active)
    return fail(errc::precondition,
                "A content can be offloaded only when it has all the copies that it needs. Run `weir explain` to see "
                "what is missing.",
                std::string{to_string(out.state)}, std::string{to_string(content_state::active)});
  WEIR_TRY(auto old, state.find<placement>({out.id, old_part}));
  if (old)
    return fail(errc::precondition, "The content is being repacked. It can be offloaded when its new deals are active.",
                out.id.value);
  out.local = false;
  t.update(before, out);
  if (wanted.force)
    t.say(event_kind::content_offloaded, out.id.value, out.owner,
          {fact("cid", out.cid), fact("size", out.size), fact("forced", true)});
  else
    t.say(event_kind::content_offloaded, out.id.value, out.owner, {fact("cid", out.cid), fact("size", out.size)});
  return t;
}

result<transaction_builder> remove(const records::reader& state, const remove_content& wanted, epoch now,
                                   const clock_reading& time, content& out) {
  WEIR_TRY(auto before, find_for(state, wanted.owner, wanted.id));
  out = before.value;
  transaction_builder t;
  if (out.state == content_state::removed)
    return t;
  WEIR_CHECK(datasets::check_not_managed(state, out.id, "Use `weir prep remove`."));
  if (!wanted.kept_too)
    WEIR_CHECK(
        check_not_kept(state, out.owner, out.cid, "Remove it from the instance instead: `weir ffs remove CID`."));
  if (!wanted.kept_too)
    WEIR_CHECK(check_not_of_catalog(state, out));
  WEIR_TRY(bool waits, awaits_packing(state, out));
  if (waits) {
    WEIR_TRY(auto b, state.find<bucket>(out.bucket));
    if (b) {
      auto drained = b->value;
      drain(drained, out);
      t.update(*b, drained);
    }
  }
  WEIR_TRY(const auto permit, release_gate::remove_versions_of(state, out.id, time));
  WEIR_CHECK(collections::hold_deletions_of(state, out.id, time, t));
  WEIR_CHECK(collections::remove_entries_of(state, out.id, permit, time, t));
  reach(out, content_state::removed, now, time.time);
  out.local = false;
  t.update(before, out);
  t.say(event_kind::content_removed, out.id.value, out.owner, {fact("cid", out.cid)});
  return t;
}

} // namespace weir
