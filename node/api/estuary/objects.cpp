#include "node/api/estuary/objects.hpp"

#include "actors/accounts/usage.hpp"
#include "actors/ipfs/public_roots.hpp"
#include "messages/types/times.hpp"
#include "node/operations/accounts/serial_numbers.hpp"
#include "node/operations/collections/collections.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/hash/cid_names.hpp"
#include "storage/records/transaction_batch.hpp"

#include <algorithm>

namespace weir::api::estuary {

namespace {

content content_of_fetch(const dag_fetch& fetch) {
  content pending{content_id{fetch.id}, fetch.owner, fetch.name, fetch.cid};
  pending.created = fetch.created;
  pending.problem = fetch.problem;
  return pending;
}

/// The members that Estuary's database library adds to a record.
json::value with_row_members(json::value object, const std::string& uuid, const deal& d) {
  set(object, "ID", number("deal", uuid));
  set(object, "CreatedAt", time_text(d.created));
  set(object, "UpdatedAt", time_text(d.life.empty() ? d.created : d.life.back().time));
  set(object, "DeletedAt", nullptr);
  return object;
}

} // namespace

result<content> content_by_number(const request& r, const records::reader& state, std::string_view text) {
  WEIR_TRY(const auto id, id_of_number(state, "content", text));
  WEIR_TRY(auto found, state.find<content>(content_id{id}));
  WEIR_TRY(const auto fetch, state.find<dag_fetch>({r.who.owner, id}));
  if (!found && fetch)
    return content_of_fetch(fetch->value);
  if (!found || found->value.state == content_state::removed)
    return no_such("content", {});
  if (!r.who.sees(found->value.owner))
    return fail(errc::forbidden, "The content belongs to another user.");
  return std::move(found->value);
}

result<std::vector<content>> contents_with_cid(const records::reader& state, const cid& root) {
  std::vector<content> found;
  for (const auto& name : names_of(root)) {
    WEIR_TRY(const auto keys, state.keys<records::cid_contents>(name));
    for (const auto& key : keys) {
      WEIR_TRY(auto each, state.get<content>(std::get<1>(key)));
      if (each.value.state != content_state::removed)
        found.push_back(std::move(each.value));
    }
  }
  return found;
}

result<std::vector<content>> public_contents(const records::reader& state, const std::optional<cid>& root) {
  WEIR_TRY(const auto declared, root ? find_public_roots(state, *root) : state.list<public_root>(max_items));
  std::vector<content> found;
  for (const auto& each : declared) {
    WEIR_TRY(auto kept, state.find<content>(each.value.content));
    if (kept && kept->value.state != content_state::removed)
      found.push_back(std::move(kept->value));
  }
  return found;
}

status each_own_content(const request& r, const records::reader& state,
                        const std::function<result<bool>(const content&)>& visit) {
  result<bool> more = true;
  WEIR_CHECK(accounts::each_content_of(state, r.who.owner, [&](const content& c) {
    if (c.state != content_state::removed)
      more = visit(c);
    return more.value_or(false);
  }));
  return more ? status{} : more.error();
}

result<std::vector<deal_brief>> deals_of(const records::reader& state, const content& c) {
  WEIR_TRY(auto joined, deal_lookup{state}.join(c));
  return std::move(joined.deals);
}

result<std::vector<deal_of_content>> deals_of(const records::reader& state, const std::vector<content>& contents) {
  std::vector<deal_of_content> found;
  std::set<deal_uuid> seen;
  deal_lookup lookup{state};
  for (const auto& c : contents) {
    WEIR_TRY(const auto joined, lookup.join(c));
    for (const auto& d : joined.deals)
      if (seen.insert(d.uuid).second)
        found.push_back({d, c});
  }
  std::ranges::stable_sort(found, std::greater{}, [](const deal_of_content& each) { return each.deal.created; });
  return found;
}

result<std::vector<deal>> all_deals(const records::reader& state, const std::function<bool(const deal&)>& keep) {
  std::vector<deal> found;
  WEIR_CHECK(state.each<deal>([&](stored<deal> d) {
    if (!keep || keep(d.value))
      found.push_back(std::move(d.value));
  }));
  return found;
}

result<content> content_of_deal(const request& r, const records::reader& state, const deal& d) {
  WEIR_TRY(const auto keys, state.keys<records::piece_contents>(d.piece));
  for (const auto& [piece, id, part] : keys) {
    WEIR_TRY(auto found, state.find<content>(id));
    if (found && r.who.sees(found->value.owner) && (d.content.value.empty() || d.content == id))
      return std::move(found->value);
  }
  if (r.who.admin)
    return content{};
  return fail(errc::forbidden, "The deal holds no content of yours.");
}

bool has_failed(const deal& d) {
  return d.state == deal_state::rejected || d.state == deal_state::failed || d.state == deal_state::slashed;
}

unix_ms reached_at(const deal& d, deal_state state) {
  const auto found = std::ranges::find(d.life, static_cast<std::uint8_t>(state), &moment::state);
  return found == d.life.end() ? unix_ms{} : found->time;
}

json::value link_json(const cid& id) {
  return id.empty() ? json::value{} : json::object({{"/", id.text()}});
}

json::value content_json(const content& c) {
  const bool fetched = !c.life.empty(), failed = fetched ? c.lost : c.problem.any();
  const char* pinning = failed ? "failed" : !fetched ? "pinning" : c.local ? "pinned" : "offloaded";
  const bool is_unixfs = fetched && (c.cid.codec() == codec::raw || c.cid.codec() == codec::dag_pb);
  return json::object({{"id", number("content", c.id.value)},
                       {"createdAt", time_text(c.created)},
                       {"updatedAt", time_text(fetched ? c.life.back().time : c.created)},
                       {"cid", c.cid.text()},
                       {"name", c.name},
                       {"userId", number("user", c.owner.value)},
                       {"description", ""},
                       {"size", c.dag_size},
                       {"type", is_unixfs && c.files > 1      ? 2
                                : c.cid.codec() == codec::raw ? 1
                                                              : 0},
                       {"active", fetched},
                       {"offloaded", !c.local},
                       {"replication", c.copies},
                       {"aggregatedIn", 0},
                       {"aggregate", false},
                       {"pinning", !fetched && !failed},
                       {"pinMeta", ""},
                       {"replace", false},
                       {"origins", ""},
                       {"failed", failed},
                       {"location", "local"},
                       {"dagSplit", false},
                       {"splitFrom", 0},
                       {"pinningStatus", pinning},
                       {"dealStatus", std::string{to_string(c.state)}}});
}

json::value deal_json(const deal& d, const content& of) {
  const auto object = json::object({{"content", number("content", of.id.value)},
                                    {"user_id", number("user", of.owner.value)},
                                    {"propCid", d.proposal.empty() ? "" : d.proposal.text()},
                                    {"dealUuid", d.uuid.value},
                                    {"miner", filecoin::to_text(d.provider)},
                                    {"dealId", d.id.value},
                                    {"failed", has_failed(d)},
                                    {"verified", d.verified},
                                    {"slashed", d.state == deal_state::slashed},
                                    {"failedAt", time_text(has_failed(d) ? reached_at(d, d.state) : unix_ms{})},
                                    {"dtChan", ""},
                                    {"transferStarted", time_text(reached_at(d, deal_state::proposed))},
                                    {"transferFinished", time_text(reached_at(d, deal_state::published))},
                                    {"onChainAt", time_text(reached_at(d, deal_state::published))},
                                    {"sealedAt", time_text(reached_at(d, deal_state::activated))},
                                    {"deal_protocol_version", "/fil/storage/mk/1.2.0"},
                                    {"miner_version", ""}});
  return with_row_members(object, d.uuid.value, d);
}

json::value deal_status_json(const deal& d, const content& of) {
  const auto slashed = std::ranges::find(d.life, static_cast<std::uint8_t>(deal_state::slashed), &moment::state);
  const auto on_chain = json::object({{"sectorStartEpoch", d.sector_start.value},
                                      {"lastUpdatedEpoch", -1},
                                      {"slashEpoch", slashed == d.life.end() ? -1 : slashed->at.value}});
  return json::object({{"deal", deal_json(d, of)},
                       {"transfer", nullptr},
                       {"onChainState", d.id.value == 0 ? json::value{} : on_chain}});
}

json::value failure_json(const deal& d, const content& of) {
  const char* phase = d.state == deal_state::rejected ? "propose"
                      : d.state == deal_state::failed ? "check-status"
                                                      : "fault";
  const auto object = json::object({{"miner", filecoin::to_text(d.provider)},
                                    {"deal_uuid", d.uuid.value},
                                    {"phase", phase},
                                    {"message", d.problem.message},
                                    {"content", number("content", of.id.value)},
                                    {"minerVersion", ""},
                                    {"user_id", number("user", of.owner.value)},
                                    {"deal_protocol_version", "/fil/storage/mk/1.2.0"}});
  return with_row_members(object, d.uuid.value, d);
}

result<json::value> failures_json(const request& r, const std::vector<deal_of_content>& deals) {
  WEIR_TRY(auto page, paging::of(r));
  const auto text = r.query("before");
  WEIR_TRY(const auto before, text.empty() ? INT64_MAX : cli::parse_api_time(text, r.node->clock().value));
  auto list = json::array();
  for (const auto& [d, of] : deals)
    if (has_failed(d) && d.created.value <= before && !page.add(list, failure_json(d, of)))
      break;
  return list;
}

json::value ask_json(const provider& p) {
  return json::object({{"miner", filecoin::to_text(p.id)},
                       {"price", p.price.decimal()},
                       {"verifiedPrice", p.verified_price.decimal()},
                       {"minPieceSize", p.min_piece},
                       {"maxPieceSize", p.max_piece},
                       {"miner_version", ""}});
}

result<json::value> contents_with_deals_json(const records::reader& state, const std::vector<content>& contents) {
  auto list = json::array();
  for (const auto& c : contents) {
    WEIR_TRY(const auto deals, deals_of(state, c));
    auto held = json::array();
    for (const auto& d : deals)
      if (d.id.value != 0 && !has_failed(d))
        held.items.push_back(deal_json(d, c));
    list.items.push_back(json::object({{"content", content_json(c)}, {"deals", std::move(held)}}));
  }
  return list;
}

result<std::string> entry_path(const std::string& dir, const std::string& name) {
  if (!dir.empty() && !dir.starts_with('/'))
    return fail(errc::invalid_argument, "`dir` must start with /.");
  auto path = std::filesystem::path{"/" + dir + "/" + name}.lexically_normal().string();
  path.erase(path.find_last_not_of('/') + 1);
  path.erase(0, path.find_first_not_of('/'));
  if (!name.empty())
    WEIR_CHECK(collections::check_path(path));
  return path;
}

result<collection> collection_by_uuid(const request& r, const records::reader& state, const std::string& uuid) {
  WEIR_TRY(auto found, collections::get_collection(state, collection_id{uuid.substr(0, 100)}));
  if (!r.who.sees(found.value.owner))
    return fail(errc::forbidden, "The collection belongs to another user.");
  return std::move(found.value);
}

status link_contents(const request& r, const collection& into,
                     const std::vector<std::pair<std::string, content_id>>& entries, bool overwrite,
                     const reply<nothing>& done, bool owned) {
  auto build = [id = into.id, entries, overwrite, owned](const records::reader& state,
                                                         const collections::change_time& when,
                                                         nothing&) -> result<transaction_builder> {
    records::transaction_batch batch{state};
    for (const auto& [path, linked] : entries) {
      collection_entry entry{id, path, linked};
      entry.modified = when.time;
      entry.owns_content = owned;
      const auto added = batch.add(collections::put_entry(batch, entry, {!overwrite}, when));
      if (!added && added.error().code == errc::already_exists)
        return refusal(errc::already_exists, "ERR_CONTENT_IN_COLLECTION", added.error().message);
      if (!added)
        return added.error();
    }
    return std::move(batch).take();
  };
  return edit_collection(r, done, build);
}

} // namespace weir::api::estuary
