// The CIDs of an FFS instance: their configs and storage status, pushing, replacing and removing.
#include "node/operations/core/hot_reads.hpp"

#include "actors/model/ffs/disowned.hpp"
#include "actors/model/ffs/instances.hpp"
#include "actors/model/warm/ffs_configs.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "node/operations/contents/views.hpp"
#include "node/operations/core/forwarding.hpp"
#include "node/operations/core/instance_actors.hpp"
#include "node/operations/core/known_cid.hpp"
#include "node/operations/ffs/configs.hpp"

namespace weir::api {

namespace ffs_cid_ops {

struct list_request : page_request {
  std::string prefix;
  void describe(schema::builder& f) {
    page_request::describe(f, false);
    f("q", prefix, "Only CIDs that start with this text.");
  }
};

struct cid_with_deals : ffs::cid_entry {
  std::vector<deal_brief> deals;
  assessment safety{};
  void describe(schema::builder& f) {
    f.named("CidWithDeals");
    f.record<ffs::cid_entry>(*this);
    f("deals", deals);
    schema::describe_assessment(f, safety);
  }
};

result<page<cid_with_deals>> list(const context& c, const list_request& q) {
  WEIR_TRY(const auto r, c.view(q.at));
  records::scan_range range{records::encode_prefix(c.instance), {}};
  if (!q.after.empty()) {
    WEIR_TRY(const auto after, cid::parse(q.after));
    range.after = records::encode_key(records::ffs_cid_key{c.instance, after});
  }
  deal_lookup lookup{*r};
  page<cid_with_deals> found;
  auto take = [&](ffs::cid_entry& e) -> status {
    if (ffs::is_disowned(e) || (!q.prefix.empty() && !e.cid.text().starts_with(q.prefix)))
      return {};
    WEIR_TRY(auto deals, q.brief ? std::vector<deal_brief>{} : lookup.of_content(e.cold.content));
    WEIR_TRY(auto safety, assess(*r, e, evidence_for(c, q.at)));
    found.items.push_back({std::move(e), std::move(deals), std::move(safety)});
    return {};
  };
  WEIR_CHECK(scan_page<ffs::cid_entry>(*r, range, q.limit, found, take, [](auto& e) { return e.cid.text(); }));
  return found;
}

struct cid_with_proposals : ffs::cid_entry {
  std::vector<deal> proposals;
  std::vector<selection> selections;
  bool unverified = false;
  assessment safety{};
  storage_choice storage = storage_choice::market;
  std::string storage_note{};
  void describe(schema::builder& f) {
    f.named("CidWithProposals");
    f.record<ffs::cid_entry>(*this);
    f("proposals", proposals);
    f("selections", selections, "Which providers were selected, and why the others were not.");
    f("unverified", unverified, "The CID was imported by a deal's label, and the piece has not been read.");
    schema::describe_assessment(f, safety);
    f("storage", storage, "The kind of its new copies.");
    f("storageNote", storage_note, "What the config means for warm copies.").omit_empty();
  }
};

result<cid_with_proposals> get(const context& c, const cid_request& q) {
  const auto r = c.newest();
  WEIR_TRY(auto entry, find_cid(*r, c.instance, q.cid));
  WEIR_TRY(const auto deals, deal_lookup{*r}.of_content(entry.cold.content));
  WEIR_TRY(auto selected, r->find<content_selection>(entry.cold.content));
  WEIR_TRY(const auto cold, r->find<content>(entry.cold.content));
  WEIR_TRY(auto safety, assess(*r, entry, evidence_for(c)));
  WEIR_TRY(const bool is_warm, warm::resolves_to_warm(*r, c.node->actors.archive.get(), entry.config.cold.storage));
  auto note = is_warm && entry.config.cold.enabled ? ffs::warm_config_note(entry.config.cold) : "";
  return cid_with_proposals{std::move(entry),
                            {deals.begin(), deals.end()},
                            selected ? std::move(selected->value.made) : std::vector<selection>{},
                            cold && cold->value.unverified,
                            std::move(safety),
                            is_warm ? storage_choice::warm : storage_choice::market,
                            std::move(note)};
}

struct job_reference : ffs::push_answer {
  void describe(schema::builder& f) { f("job", job, "The id of the job; null when none was created.").nullable(); }
};

job_reference job_reference_of(const ffs::push_answer& answer) {
  return {answer};
}

struct push_request : cid_request {
  config_patch config;
  bool overrides = false, no_exec = false;
  std::vector<deal_id> imports;
  void describe(schema::builder& f) {
    cid_request::describe(f);
    f("config", config, "The settings that differ from the instance's default.");
    f("override", overrides, "Replace a different config that the CID already has.");
    f("noExec", no_exec, "Store the config without starting a job.");
    f("importDeals", imports, "Adopt these active on-chain deals, which hold the CID.").range(1, INT64_MAX);
  }
};

/// The source of the fields that a Cap'n Proto client does not know. A CID in cold storage keeps its own values. Any
/// other gets the instance's, unless its config has a choice of its own.
result<ffs::cid_config> config_in_force(const records::reader& state, const ffs::instance& of, const weir::cid& id) {
  WEIR_TRY(const auto entry, state.find<ffs::cid_entry>({of.id, id}));
  if (!entry)
    return of.defaults;
  const auto& own = entry->value.config;
  if (own.cold.enabled && !entry->value.cold.content.value.empty())
    return own;
  auto config = of.defaults;
  config.cold.encryption = first_choice(own.cold.encryption, config.cold.encryption);
  config.cold.storage = first_choice(own.cold.storage, config.cold.storage);
  return config;
}

task<job_reference> push(const context& c, const push_request& q) {
  ffs::push_config request{c.instance, q.cid, q.config.whole, q.overrides, q.no_exec, q.imports};
  if (q.cid.codec() == codec::dag_pb) { // only these CIDs have a second version
    WEIR_TRY(request.cid, ffs::known_as(*c.newest(), c.instance, q.cid));
  }
  if (!q.config.members.is_null()) {
    const auto state = c.newest();
    WEIR_TRY(auto instance, ffs::find(*state, c.instance));
    if (q.config.whole) {
      WEIR_TRY(instance.defaults, config_in_force(*state, instance, request.cid));
    }
    WEIR_TRY(request.config, patched_config(instance.defaults, q.config));
  }
  return c.node->instances->ask(c, std::move(request)).map(job_reference_of);
}

struct replace_request : cid_request {
  weir::cid by;
  void describe(schema::builder& f) {
    cid_request::describe(f);
    f("by", by, "The CID that takes over the config.").required();
  }
};

task<job_reference> replace(const context& c, const replace_request& q) {
  const auto r = c.newest();
  WEIR_TRY(const auto from, ffs::known_as(*r, c.instance, q.cid));
  WEIR_TRY(const auto to, ffs::known_as(*r, c.instance, q.by));
  return c.node->instances->ask(c, ffs::replace_cid{c.instance, from, to}).map(job_reference_of);
}

task<nothing> remove(const context& c, const cid_request& q) {
  WEIR_TRY(const auto known, ffs::known_as(*c.newest(), c.instance, q.cid));
  return c.node->instances->ask(c, ffs::remove_cid{c.instance, known});
}

struct stage_request {
  weir::cid cid;
  std::uint64_t timeout = 0;
  void describe(schema::builder& f) {
    f("cid", cid, "The CID to fetch.").required();
    f("timeout", timeout, "How long to wait for the first bytes.").in(schema::unit::seconds);
  }
};

task<content> stage(const context& c, const stage_request& q) {
  WEIR_TRY(const auto known, ffs::known_as(*c.newest(), c.instance, q.cid));
  return c.node->instances->ask(c, ffs::stage_cid{c.instance, known, q.timeout}, slow_ask_time);
}

operations table() {
  return {
      define<list>("ffs.cids.list", "GET /ffs/instances/{instance}/cids", allow::tenant_reader,
                   "List CIDs and their storage status."),
      define<get>("ffs.cids.get", "GET /ffs/instances/{instance}/cids/{cid}", allow::tenant_reader,
                  "Show the config, storage status and deals of a CID."),
      define<push>("ffs.cids.push", "PUT /ffs/instances/{instance}/cids/{cid}", allow::tenant_writer,
                   "Set the storage config of a CID and start a job that applies it.", {.status = 202})
          .owned_by(placement_of::ffs),
      define<remove>("ffs.cids.remove", "DELETE /ffs/instances/{instance}/cids/{cid}", allow::tenant_writer,
                     "Remove a CID whose hot and cold storage are disabled.")
          .owned_by(placement_of::ffs),
      define<replace>("ffs.cids.replace", "POST /ffs/instances/{instance}/cids/{cid}/replace", allow::tenant_writer,
                      "Replace a CID by another with the same config.",
                      {.status = 202, .description = "The old CID stays until the job succeeds."})
          .owned_by(placement_of::ffs),
      define<stage>("ffs.cids.stage", "POST /ffs/instances/{instance}/stage", allow::tenant_writer,
                    "Fetch a CID through the instance's hot layer and stage it.",
                    {.status = 201, .description = "This needs an external hot layer."})
          .owned_by(placement_of::ffs),
  };
}

} // namespace ffs_cid_ops

} // namespace weir::api
