// Encryption: the node's setting, the identities that open its pieces, and encrypting data that is stored already.
#include "actors/model/deals/requests.hpp"
#include "actors/model/encryption/archive_keys.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/wallet/requests.hpp"
#include "actors/store/encryption/encryption_service.hpp"
#include "actors/store/encryption/reencryption.hpp"
#include "messages/types/collections.hpp"
#include "node/config/tree_settings.hpp"
#include "node/operations/contents/views.hpp"
#include "node/operations/deals/estimate.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/records/version_tables.hpp"

#include <set>

namespace weir::api::encryption_ops {

constexpr std::size_t max_names = 1000, max_listed = 100;

struct settings_view {
  bool encrypt = false, available = true;
  void describe(schema::builder& f) {
    f.named("EncryptionSettings");
    f("encrypt", encrypt, "Whether data without a choice of its own is encrypted.");
    f("available", available, "Always true.");
  }
};

result<settings_view> get_settings(const context& c, const no_request& /* request */) {
  const auto state = c.newest();
  const auto* archive = c.node->actors.archive.get();
  WEIR_TRY(const auto settings, effective_archive_settings(*state, archive));
  return settings_view{settings.encrypt};
}

struct export_request {
  bool yes = false;
  void describe(schema::builder& f) { f("yes", yes, "Confirms that the secret may be shown."); }
};

struct exported_identity {
  std::string seed, identity;
  void describe(schema::builder& f) {
    f("seed", seed, "The id of the seed that it derives from.");
    f("identity", identity, "As `age -i` reads it.");
  }
};

struct exported_identities {
  std::vector<exported_identity> identities;
  void describe(schema::builder& f) {
    f.named("ExportedIdentities");
    f("identities", identities, "That of the present seed, and then those of the seeds that it has replaced.");
  }
};

result<exported_identities> read_identities(const records::reader& state, const archive_context& archive) {
  WEIR_TRY(const auto current, current_keys(archive));
  WEIR_TRY(const auto all, with_retired_keys(state, current));
  exported_identities found;
  for (const auto& keys : all)
    found.identities.push_back({keys.seed, keys.pieces.reveal_text()});
  return found;
}

task<exported_identities> export_identities(const context& c, const export_request& q) {
  if (!q.yes)
    return fail(errc::invalid_argument,
                R"(Anyone who sees this secret can read all encrypted data. Send "yes": true to show it.)");
  return c.run_blocking(pool_lane::file, [state = c.newest(), archive = c.node->actors.archive] {
    return read_identities(*state, *archive);
  });
}

struct content_encryption {
  bool encrypted = false;
  plain_copies plain;
  void describe(schema::builder& f) {
    f.named("ContentEncryption");
    f("encrypted", encrypted, "Whether it is in encrypted pieces, or will be by the present settings.");
    f("plainDeals", plain.deals, "The deals in which the owner stores the same CID without encryption.");
    f("plainUntil", plain.until, "The epoch at which the last of them ends.");
  }
};

task<content_encryption> get_content_encryption(const context& c, const content_request& q) {
  return c.run_blocking(pool_lane::read, [c, id = q.id]() -> result<content_encryption> {
    const auto state = c.newest();
    WEIR_TRY(const auto found, find_content(c.who, *state, id));
    content_encryption view;
    WEIR_TRY(view.encrypted, is_encrypted_content(*state, c.node->actors.archive.get(), found));
    WEIR_TRY(view.plain, plain_copies_of(*state, found));
    return view;
  });
}

struct reencrypt_request {
  std::vector<std::string> names;
  bool all = false, yes = false;
  void describe(schema::builder& f) {
    f("names", names, "Ids or CIDs of contents, and ids of collections.").at_most(max_names);
    f("all", all, "Select all your contents, except those that were added without encryption on purpose.");
    f("yes", yes, "Encrypt the next batch. Without this, nothing changes.");
  }
};

struct skipped_view : reencryption_plan::skipped_content {
  void describe(schema::builder& f) {
    f("id", id);
    f("name", name);
    f("reason", reason);
  }
};

struct reencryption_view {
  std::uint64_t contents = 0, done = 0, skipped_count = 0;
  std::optional<estimate_ops::estimate_view> estimate;
  plain_copies plain;
  std::vector<cid> shared_pieces;
  std::vector<skipped_view> skipped;
  void describe(schema::builder& f) {
    f.named("Reencryption");
    f("contents", contents, "The selected contents that were plain and can be encrypted.");
    f("done", done, "How many of them this request has encrypted.");
    f("estimate", estimate, "The cost of the new deals. Null with `yes`, without a network, or if there are none.");
    f("plainDeals", plain.deals, "The deals that keep the contents unencrypted until they end.");
    f("plainUntil", plain.until, "The epoch at which the last of them ends.");
    f("sharedPieces", shared_pieces, "Up to 100 plain pieces that are renewed, because other contents need them.");
    f("skippedCount", skipped_count, "The selected contents that stay plain.");
    f("skipped", skipped, "The first 100 of them.");
  }
};

/// Adds the contents that an id or a CID stands for.
status select_named(const caller& who, const records::reader& state, const std::string& name,
                    std::set<content_id>& ids) {
  if (const auto root = cid::parse(name)) {
    bool found = false;
    WEIR_TRY(const auto keys, state.keys<records::cid_contents>(*root));
    for (const auto& [same, id] : keys) {
      WEIR_TRY(const auto twin, state.get<content>(id));
      if (twin.value.owner == who.owner) {
        ids.insert(id);
        found = true;
      }
    }
    return found ? status{} : status{no_such("content", name)};
  }
  WEIR_TRY(const auto folder, state.find<collection>(collection_id{name}));
  if (folder && who.sees(folder->value.owner)) {
    const records::scan_range all{records::encode_prefix(folder->value.id), {}};
    auto add_old = [&ids](const stored<entry_version>& old) {
      if (!old.value.delete_marker)
        ids.insert(old.value.entry.content);
    };
    WEIR_CHECK(state.each<entry_version>(add_old, all));
    return state.each<collection_entry>([&](const stored<collection_entry>& entry) { ids.insert(entry.value.content); },
                                        all);
  }
  WEIR_TRY(const auto found, find_content(who, state, name));
  ids.insert(found.id);
  return {};
}

result<reencryption_plan> plan_for(const caller& who, const records::reader& state, const reencrypt_request& q,
                                   std::uint64_t max_piece) {
  std::set<content_id> ids;
  for (const auto& name : q.names)
    WEIR_CHECK(select_named(who, state, name, ids));
  if (q.all)
    WEIR_CHECK(records::each_set_of_owner(state, who.owner, [&](const records::content_set& set) -> result<bool> {
      if (set.sample.encryption == encryption_choice::inherit && set.sample.state <= content_state::degraded) {
        WEIR_TRY(const auto members, records::member_ids(state, set));
        ids.insert(members.begin(), members.end());
      }
      return ids.size() <= reencryption_plan::max_contents;
    }));
  return plan_reencryption(state, std::vector(ids.begin(), ids.end()), max_piece);
}

reencryption_view view_of(const reencryption_plan& plan) {
  reencryption_view view;
  view.contents = plan.waiting.size();
  for (const auto& batch : plan.batches)
    view.contents += batch.size();
  view.plain = plan.plain;
  view.shared_pieces = plan.shared_pieces;
  view.shared_pieces.resize(std::min(view.shared_pieces.size(), max_listed));
  view.skipped_count = plan.skipped.size();
  for (std::size_t i = 0; i < std::min(plan.skipped.size(), max_listed); ++i)
    view.skipped.push_back({plan.skipped[i]});
  return view;
}

/// Contents that wait for packing come first, before their bucket closes.
reencrypt_contents next_batch(const reencryption_plan& plan) {
  reencrypt_contents batch{plan.waiting};
  batch.contents.resize(std::min(batch.contents.size(), reencryption_plan::max_batch_size));
  if (batch.contents.empty())
    for (const auto& each : plan.batches.front())
      batch.contents.push_back(each.id);
  return batch;
}

task<reencryption_view> reencrypt(const context& c, const reencrypt_request& q) {
  if (q.names.empty() == !q.all)
    co_return fail(errc::invalid_argument, "Give either `names` or `all`.");
  const auto max_piece = tree_settings(c.node->options, c.node->figures().network).pieces.max_piece;
  auto make_plan = [who = c.who, state = c.newest(), q, max_piece] { return plan_for(who, *state, q, max_piece); };
  WEIR_AWAIT(auto plan, c.run_blocking(pool_lane::read, std::move(make_plan)));
  auto view = view_of(plan);
  if (q.yes && view.contents != 0) {
    WEIR_AWAIT(view.done, c.ask(next_batch(plan)));
  } else if (!plan.batches.empty() && c.node->has_network()) {
    const auto batches = std::make_shared<const std::vector<std::vector<content>>>(std::move(plan.batches));
    WEIR_AWAIT(view.estimate, estimate_ops::estimate_packing(c, batches));
  }
  co_return view;
}

operations table() {
  return {
      define<get_settings>("encryption.get", "GET /encryption", allow::reader,
                           "Show whether the node encrypts by default."),
      define<export_identities>("encryption.export", "POST /encryption/export", allow::admin,
                                "Export the age identities that open the node's encrypted pieces.", {.secret = true})
          .owned_by(service_ids::wallet),
      define<get_content_encryption>("contents.encryption", "GET /contents/{id}/encryption", allow::reader,
                                     "Show whether a content is encrypted, and whether it also has plain deals."),
      define<reencrypt>("contents.reencrypt", "POST /contents/reencrypt", allow::writer,
                        "Move contents from plain into encrypted pieces, or show what that would cost.",
                        {.description = "One request packs one batch of up to 16,384 contents and about one piece. "
                                        "Repeat it until `done` equals `contents`."})
          .owned_by(service_ids::miner_selector),
  };
}

} // namespace weir::api::encryption_ops
