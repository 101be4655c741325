// The routes that add a content: from a form, a CAR or the IPFS network.
#include "node/operations/contents/uploads.hpp"
#include "actors/collections/entries.hpp"
#include "actors/collections/requests.hpp"
#include "actors/ipfs/fetches.hpp"
#include "actors/ipfs/pins/requests.hpp"
#include "actors/model/accounts/user_limits.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/deals/provider_rules.hpp"
#include "adapters/http/multipart.hpp"
#include "messages/types/units.hpp"
#include "node/api/estuary/objects.hpp"
#include "node/api/pinning/pin_objects.hpp"
#include "node/api/streams/upload_pump.hpp"
#include "node/api/streams/upload_room.hpp"
#include "node/operations/core/call.hpp"
#include "node/operations/core/rights.hpp"
#include "node/operations/ipfs/own_peer.hpp"
#include "storage/filecoin/multiaddr.hpp"
#include "storage/filecoin/provider_filter.hpp"

#include <algorithm>

namespace weir::api::estuary {

namespace upload_api {

/// Answers the request itself if the caller has the CID already and has asked not to add it again.
task<bool> refuse_duplicate(const request& r, cid root, int code) {
  if (!r.flag("ignore-dupes"))
    co_return false;
  const auto user = r.as_user();
  const auto text = root.text();
  WEIR_AWAIT(const auto same, contents_by_cid(user, text));
  if (!same.empty())
    r.send(code, json::object({{"message", "this content is already preserved under cid:" + text}}));
  co_return !same.empty();
}

json::value added_json(const request& r, const content& made, const own_peer& self) {
  const auto path = "/ipfs/" + made.cid.text();
  const auto origin = (r.node->options.tls_in_front ? "https://" : "http://") + r.x->request().host;
  return json::object({{"cid", made.cid.text()},
                       {"retrieval_url", r.node->options.gateway_url + path},
                       {"estuary_retrieval_url", origin + "/gw" + path},
                       {"estuaryId", number("content", made.id.value)},
                       {"providers", json::array_of(self.addresses)}});
}

/// An upload with its one file. It is opened while the body arrives, which may fail in the meantime.
struct opening_upload {
  upload_file file{};
  bool abandoned = false;

  /// If this fails, the content actor ends the upload when it has been idle.
  void abandon(const context& c) {
    abandoned = true;
    if (!file.upload.value.empty())
      std::ignore = call(c, abandon_upload_request{{file.upload.value}});
  }
};

task<chunk_sink> open_single_file(context c, std::shared_ptr<opening_upload> state, open_upload_request settings,
                                  bool car) {
  WEIR_AWAIT(const auto opened, call(c, std::move(settings)));
  state->file.upload = upload_id{opened.id};
  if (state->abandoned) {
    state->abandon(c);
    co_return fail(errc::cancelled);
  }
  WEIR_AWAIT(const auto ticket, c.ask(ask_time, c.node->actors.content, open_file{state->file.upload, {}, car, {}}));
  state->file.file = ticket.file;
  co_return state->file.sink(c);
}

/// Streams the file of a form, or a CAR, to the content actor.
class body_upload {
public:
  /// Without a boundary the body is a CAR.
  static task<json::value> serve(request r, std::optional<std::string> boundary) {
    body_upload upload{r};
    WEIR_AWAIT_RESULT(auto added, upload.receive(boundary));
    if (!upload.committed_)
      upload.state_->abandon(r);
    co_return added;
  }

private:
  static constexpr std::size_t max_fields = 32, max_field_size = 4096;

  explicit body_upload(const request& r) : r_{r} {}

  struct entry_target {
    std::optional<collection> into;
    std::string path;
  };

  std::string field(const std::string& name, std::string_view legacy_name = {}) const {
    const auto found = fields_.find(name);
    return found == fields_.end() || found->second.empty() ? r_.query(name, legacy_name) : found->second;
  }

  result<open_upload_request> settings() const {
    open_upload_request wanted;
    wanted.name = field("filename").empty() ? sent_name_ : field("filename");
    if (const auto text = field("replication"); !text.empty()) {
      const auto copies = parse_number(text);
      if (!copies || *copies < 1 || *copies > max_content_copies)
        return fail(errc::invalid_argument, "`replication` must be between 1 and 64.");
      wanted.copies = static_cast<std::uint32_t>(*copies);
    }
    return wanted;
  }

  result<entry_target> target(const std::string& name) const {
    entry_target found;
    if (const auto uuid = field("coluuid", "collection"); !uuid.empty()) {
      WEIR_TRY(found.into, collection_by_uuid(r_, *r_.newest(), uuid));
      if (found.into->owner != r_.who.owner)
        return fail(errc::forbidden, "The collection belongs to another user.");
      WEIR_TRY(found.path, pinning::entry_path(field("dir", "colpath"), name));
    }
    return found;
  }

  status begin_part(const http::multipart_part& part) {
    current_ = part.name;
    if (part.name != "data")
      return fields_.size() < max_fields ? (fields_[part.name].clear(), status{})
                                         : fail(errc::too_large, "The form has too many fields.");
    if (opened_)
      return fail(errc::invalid_argument, "The form must have exactly one field `data`.");
    if (const auto name = part.filename.value_or(""); !name.empty() && !name.ends_with('/'))
      sent_name_ = name.substr(name.rfind('/') + 1);
    return open(false);
  }

  status open(bool car) {
    WEIR_TRY(auto wanted, settings());
    WEIR_TRY(const auto entry, target("name"));
    wanted.encryption = encryption_ = entry.into ? entry.into->encryption : encryption_choice::inherit;
    if (entry.into) {
      WEIR_TRY(const auto limits, accounts::limits_of(*r_.newest(), entry.into->owner));
      wanted.storage = first_choice(limits.storage, entry.into->storage);
      WEIR_TRY(const auto policy, collections::policy_of(*r_.newest(), entry.into->id));
      if (!wanted.copies && policy.copies != 0)
        wanted.copies = limits.cap(policy.copies);
      wanted.providers = split_provider_list(provider_list_text(policy.providers.only));
      wanted.excluded = split_provider_list(provider_list_text(policy.providers.excluded));
    }
    opened_ = true;
    pump_->open(open_single_file(r_, state_, std::move(wanted), car));
    return {};
  }

  status take(bytes_view data) {
    if (current_ == "data") {
      pump_->write(data);
      return {};
    }
    auto& text = fields_[current_];
    text.append(as_text(data));
    return text.size() <= max_field_size ? status{} : fail(errc::too_large, "A form field has over 4,096 bytes.");
  }

  task<nothing> receive_form(const std::string& boundary) {
    const http::multipart_parser::callbacks handlers{
        [this](const http::multipart_part& part) { return begin_part(part); },
        [this](bytes_view data) { return take(data); }, [] { return status{}; }};
    http::multipart_parser form{boundary, handlers};
    WEIR_AWAIT_CHECK(pump_->receive(r_.x, [&form](bytes_view data) { return form.feed(data); }));
    WEIR_CO_CHECK(form.finish());
    if (!opened_)
      co_return fail(errc::invalid_argument, "The form must have the file in the field `data`.");
    co_return nothing{};
  }

  task<json::value> receive(const std::optional<std::string>& boundary) {
    WEIR_CO_CHECK(target("name")); // refuses a wrong collection before the body is sent
    // This only holds the request. The upload reports a refusal itself, after that of a quota.
    WEIR_AWAIT_RESULT(std::ignore, check_disk_room(r_, r_.x->request().content_length.value_or(0)));
    WEIR_AWAIT_CHECK(reserve_for_body(r_, r_.x, max_chunk, body_kind::stream));
    if (!boundary)
      WEIR_CO_CHECK(open(true));
    WEIR_AWAIT_CHECK(boundary ? receive_form(*boundary) : pump_->receive(r_.x));
    WEIR_AWAIT_CHECK(pump_->sent()); // the file has its number from here on
    WEIR_AWAIT(const auto file, state_->file.close(r_, pump_));
    WEIR_AWAIT_RESULT(auto added, make_content_of(file));
    co_return added;
  }

  /// Fields can follow the file in a form, so the final name and number of copies are known only now.
  task<json::value> make_content_of(const imported_file& file) {
    if (sent_name_ == default_name)
      sent_name_ = file.cid.text();
    WEIR_CO_TRY(const auto wanted, settings());
    WEIR_CO_TRY(const auto entry, target(wanted.name));
    if (entry.into && entry.into->encryption == encryption_choice::on && encryption_ != encryption_choice::on)
      co_return fail(errc::invalid_argument,
                     "The collection is encrypted, so `coluuid` must be in the query or come before the file.");
    WEIR_CO_TRY(const bool overwrite,
                entry.into&& field("overwrite") == "true" ? may_replace(r_, entry.into->id, entry.path) : false);
    if (entry.into && !overwrite && collections::get_entry(*r_.newest(), entry.into->id, entry.path))
      co_return path_taken("The collection has a file at this path. Pass overwrite=true to replace it.");
    WEIR_AWAIT(const bool duplicate, refuse_duplicate(r_, file.cid, 409));
    if (duplicate)
      co_return already_sent();
    WEIR_AWAIT(const auto self, own_peer::load(r_));
    WEIR_AWAIT(auto made, call(r_, commit_upload_request{{state_->file.upload.value}}));
    committed_ = true;
    if (const auto copies = wanted.copies.value_or(made.copies); wanted.name != made.name || copies != made.copies) {
      // This is a part of the upload, so it does not need the rights of `contents.change`.
      WEIR_AWAIT(made, r_.ask(slow_ask_time, r_.node->actors.content,
                              change_content{made.owner, made.id, copies, wanted.name}));
    }
    if (entry.into) {
      const collections::link_request link{{{entry.into->id.value}, entry.path}, made.id, overwrite};
      WEIR_AWAIT_RESULT(const auto linked, r_.ask(collections::link_upload_request{link}));
      if (!linked && linked.error().code == errc::already_exists)
        co_return path_taken(linked.error().message);
      WEIR_CO_CHECK(linked);
    }
    co_return added_json(r_, made, self);
  }

  json::value path_taken(std::string_view details) const { return refuse(r_, errors::content_in_collection, details); }

  static constexpr std::string_view default_name = "unnamed";
  const request& r_;
  std::map<std::string, std::string> fields_;
  std::string current_, sent_name_{default_name};
  std::shared_ptr<upload_pump> pump_ = std::make_shared<upload_pump>();
  std::shared_ptr<opening_upload> state_ = std::make_shared<opening_upload>();
  encryption_choice encryption_ = encryption_choice::inherit;
  bool opened_ = false, committed_ = false;
};

task<json::value> add_file(const request& r) {
  const auto boundary = http::multipart_boundary(r.x->request().header("content-type").value_or(""));
  if (!boundary)
    return refuse(r, errors::unsupported_content_type, boundary.error().message);
  return body_upload::serve(r, *boundary);
}

task<json::value> add_car(const request& r) {
  return body_upload::serve(r, {});
}

/// Returns a PinStatus. Older clients send `root`, `filename`, `peers`, `coluuid` and `dir` instead of a Pin.
task<json::value> add_pin(const request& r, int duplicate_status) {
  auto either = [&](std::string_view name, std::string_view other) { return r.body[r.body.has(name) ? name : other]; };
  auto meta = r.body.has("meta") ? r.body["meta"] : json::object();
  if (const auto uuid = r.body["coluuid"].string(); !uuid.empty() && meta.is_object()) {
    WEIR_CO_CHECK(collection_by_uuid(r, *r.newest(), uuid));
    set(meta, "collection", uuid);
    set(meta, "dir", r.body["dir"].string());
  }
  WEIR_CO_TRY(const auto root, cid::parse(either("cid", "root").string()));
  WEIR_AWAIT(const bool duplicate, refuse_duplicate(r, root, duplicate_status));
  if (duplicate)
    co_return already_sent();
  const auto pin = json::object({{"cid", either("cid", "root")},
                                 {"name", either("name", "filename")},
                                 {"origins", either("origins", "peers")},
                                 {"meta", std::move(meta)}});
  const bool overwrite = r.flag("overwrite") || r.body["overwrite"].boolean();
  WEIR_AWAIT_RESULT(auto added, pinning::add_pin_object(r, pin, {}, overwrite));
  co_return added;
}

task<json::value> add_ipfs(const request& r) {
  WEIR_AWAIT(auto pin_status, add_pin(r, 302));
  if (is_already_sent(pin_status))
    co_return pin_status;
  WEIR_CO_TRY(const auto root, cid::parse(pin_status["pin"]["cid"].text));
  content pending{content_id{pinning::content_of_request(pin_status["requestid"].text)}, r.who.owner,
                  pin_status["pin"]["name"].text, root};
  pending.created = r.node->clock();
  set(pin_status, "content", content_json(pending));
  co_return pin_status;
}

task<json::value> create(const request& r) {
  WEIR_AWAIT(const auto pin_status, add_pin(r, 409));
  if (is_already_sent(pin_status))
    co_return pin_status;
  co_return json::object({{"id", number("content", pinning::content_of_request(pin_status["requestid"].text))}});
}

/// The root that the deals' labels name, and the gateways of their providers.
struct deal_sources {
  cid root;
  std::vector<std::string> gateways;
};

task<deal_sources> find_deal_sources(const request& r) {
  const auto& ids = r.body["dealIDs"].items;
  const auto is_number = [](const json::value& id) { return parse_number(id.string()).ok(); };
  if (ids.empty() || ids.size() > max_origins || !std::ranges::all_of(ids, is_number))
    co_return fail(errc::invalid_argument, "`dealIDs` must have 1 to 20 ids of market deals.");
  if (!r.node->chain)
    co_return fail(errc::no_network, "The node has no chain. Start it with --chain or --devnet.");
  deal_sources found;
  for (const auto& each : ids) {
    WEIR_CO_TRY(const auto id, parse_number(each.string()));
    if (id >= first_warm_deal_id)
      co_return fail(errc::invalid_argument, "A warm copy names no root, so it cannot be imported.", each.string());
    WEIR_AWAIT(const auto on_chain, r.ask(ask_time, r.node->chain, chain::get_deal{deal_id{id}}));
    const auto root = cid::parse(on_chain.label);
    if (!root || root->hash_code() == hash_code::identity)
      co_return fail(errc::invalid_argument, "The deal's label is not the CID of its data.", each.string());
    if (!found.root.empty() && found.root != *root)
      co_return fail(errc::invalid_argument, "The deals must all have the same label.", each.string());
    found.root = *root;
    WEIR_CO_TRY(const auto known, r.newest()->find<provider>(on_chain.provider));
    WEIR_AWAIT(const auto miner, r.ask(ask_time, r.node->chain, chain::get_miner{on_chain.provider}));
    const auto holder = known ? known->value : with_chain_entry({}, miner);
    found.gateways.append_range(filecoin::base_urls(holder.multiaddrs).value_or({}));
  }
  if (found.gateways.empty())
    co_return fail(errc::precondition, "No provider of these deals has an HTTP address.");
  co_return found;
}

/// The data becomes a pin of the user, which gets copies of its own. The deals are not taken over.
task<json::value> import_deal(const request& r) {
  WEIR_AWAIT(const auto sources, find_deal_sources(r));
  auto as_pin = r;
  set(as_pin.body, "cid", sources.root.text());
  set(as_pin.body, "origins", json::array_of(sources.gateways));
  WEIR_AWAIT(const auto pin_status, add_pin(as_pin, 409));
  if (is_already_sent(pin_status))
    co_return pin_status;
  const auto& request_id = pin_status["requestid"].text;
  const auto id = pinning::content_of_request(request_id);
  WEIR_AWAIT(const auto fetched, r.ask(ipfs::await_fetch_request{{id}}));
  if (fetched.state != fetch_state::done) {
    WEIR_AWAIT_CHECK(r.ask(ipfs::remove_pin_object_request{{request_id}}));
    co_return refuse(r, errors::retrievals_failed, fetched.problem.message);
  }
  WEIR_CO_TRY(const auto made, r.newest()->get<content>(content_id{id}));
  WEIR_AWAIT(const auto self, own_peer::load(r));
  co_return added_json(r, made.value, self);
}

} // namespace upload_api

routes upload_routes() {
  using namespace upload_api;
  return {
      {"POST /content/add /put", level::upload, add_file, 200, true},
      {"POST /content/add-car", level::upload, add_car, 200, true},
      {"POST /content/add-ipfs", level::upload, add_ipfs, 202},
      {"POST /content/create", level::upload, create},
      {"POST /content/importdeal", level::upload, import_deal},
  };
}

} // namespace weir::api::estuary
