// The routes that add a content: from a form, a CAR or the IPFS network.
#include "node/operations/contents/uploads.hpp"
#include "actors/collections/entries.hpp"
#include "adapters/http/multipart.hpp"
#include "messages/types/units.hpp"
#include "node/api/estuary/objects.hpp"
#include "node/api/pinning/pin_objects.hpp"
#include "node/operations/core/rights.hpp"
#include "node/operations/ipfs/own_peer.hpp"

#include <caf/send.hpp>

#include <algorithm>

namespace weir::api::estuary {

namespace upload_api {

/// Answers the request itself if the caller has the CID already and has asked not to add it again.
result<bool> refuse_duplicate(const request& r, const cid& root, int code) {
  if (!r.flag("ignore-dupes"))
    return false;
  WEIR_TRY(const auto same, contents_with_cid(*r.newest(), root));
  if (std::ranges::find(same, r.who.owner, &content::owner) == same.end())
    return false;
  r.send(code, json::object({{"message", "this content is already preserved under cid:" + root.text()}}));
  return true;
}

result<json::value> added_json(const request& r, const content& made) {
  WEIR_TRY(const auto self, own_peer::of(*r.node));
  const auto path = "/ipfs/" + made.cid.text();
  const auto origin = (r.node->options.tls_in_front ? "https://" : "http://") + r.x->request().host;
  return json::object({{"cid", made.cid.text()},
                       {"retrieval_url", r.node->options.gateway_url + path},
                       {"estuary_retrieval_url", origin + "/gw" + path},
                       {"estuaryId", number("content", made.id.value)},
                       {"providers", json::array_of(self.addresses)}});
}

/// Streams one file or CAR to the content actor. The socket is read only while fewer than `upload_window` chunks wait.
class body_upload : public std::enable_shared_from_this<body_upload> {
public:
  body_upload(request r, answer done) : r_{std::move(r)}, done_{std::move(done)} {}

  status start_form(const std::string& boundary) {
    form_.emplace(boundary, http::multipart_parser::callbacks{
                                [this](const http::multipart_part& part) { return begin_part(part); },
                                [this](bytes_view data) { return take(data); }, [] { return status{}; }});
    return start();
  }

  status start() {
    WEIR_CHECK(target("name")); // refuses a wrong collection before the body is sent
    if (!form_)
      WEIR_CHECK(open());
    const auto me = shared_from_this();
    r_.x->read({[me](bytes_view data) { me->receive(data); }, [me](const status& s) { me->end(s); }});
    return {};
  }

private:
  static constexpr std::size_t max_fields = 32, max_field_size = 4096;

  struct entry_target {
    std::optional<collection> into;
    std::string path;
  };

  std::string field(const std::string& name, std::string_view legacy_name = {}) const {
    const auto found = fields_.find(name);
    return found == fields_.end() || found->second.empty() ? r_.query(name, legacy_name) : found->second;
  }

  result<open_upload> settings() const {
    upload_request wanted;
    wanted.name = field("filename").empty() ? sent_name_ : field("filename");
    if (const auto text = field("replication"); !text.empty()) {
      const auto copies = cli::parse_number(text);
      if (!copies || *copies < 1 || *copies > max_content_copies)
        return fail(errc::invalid_argument, "`replication` must be between 1 and 64.");
      wanted.copies = static_cast<std::uint32_t>(*copies);
    }
    return prepare_upload(r_, wanted);
  }

  result<entry_target> target(const std::string& name) const {
    entry_target found;
    if (const auto uuid = field("coluuid", "collection"); !uuid.empty()) {
      WEIR_TRY(found.into, collection_by_uuid(r_, *r_.newest(), uuid));
      if (found.into->owner != r_.who.owner)
        return fail(errc::forbidden, "The collection belongs to another user.");
      WEIR_TRY(found.path, entry_path(field("dir", "colpath"), name));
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
    return open();
  }

  /// Runs `next` with the answer of the content actor. An error of either ends the upload.
  template <class Answer, class Next, class... Message>
  status ask(Next next, Message... message) {
    const answer failed{[me = shared_from_this()](const error* failure, const void*) { me->fail_with(*failure); }};
    auto go_on = [me = shared_from_this(), next](const Answer& value) { return next(*me, value); };
    return r_.ask(failed.after<Answer>(go_on), slow_ask_time, r_.node->actors.content, std::move(message)...);
  }

  status open() {
    WEIR_TRY(opened_, settings());
    auto open_the_file = [](body_upload& me, const upload_id& id) -> status {
      me.upload_ = id;
      if (me.over_)
        return fail(errc::cancelled);
      auto begin = [](body_upload& self, const file_ticket& ticket) {
        self.file_ = ticket.file;
        return self.pump();
      };
      return me.ask<file_ticket>(begin, open_file{id, {}, !me.form_, {}});
    };
    return ask<upload_id>(open_the_file, *opened_);
  }

  status take(bytes_view data) {
    if (form_ && current_ != "data") {
      auto& text = fields_[current_];
      text.append(as_text(data));
      return text.size() <= max_field_size ? status{} : fail(errc::too_large, "A form field has over 4,096 bytes.");
    }
    buffer_.insert(buffer_.end(), data.begin(), data.end());
    return {};
  }

  void receive(bytes_view data) {
    if (over_)
      return;
    const auto taken = form_ ? form_->feed(data) : take(data);
    if (const auto sent = taken ? pump() : taken; !sent)
      fail_with(sent.error());
  }

  void end(const status& received) {
    auto outcome = received && form_ ? form_->finish() : received;
    if (outcome && !opened_)
      outcome = fail(errc::invalid_argument, "The form must have the file in the field `data`.");
    ended_ = true;
    if (const auto sent = outcome ? pump() : outcome; !sent)
      fail_with(sent.error());
  }

  status pump() {
    while (!over_ && file_ && in_flight_ < upload_window && buffer_.size() >= (ended_ ? 1 : max_chunk)) {
      const auto size = static_cast<std::ptrdiff_t>(std::min(buffer_.size(), max_chunk));
      auto data = std::make_shared<const bytes>(buffer_.begin(), buffer_.begin() + size);
      buffer_.erase(buffer_.begin(), buffer_.begin() + size);
      ++in_flight_;
      auto written = [](body_upload& me, nothing) {
        --me.in_flight_;
        return me.pump();
      };
      WEIR_CHECK(ask<nothing>(written, write_file{upload_, *file_, std::move(data)}));
    }
    if (const bool full = !ended_ && buffer_.size() >= max_chunk; std::exchange(paused_, full) != full)
      full ? r_.x->pause() : r_.x->resume();
    if (over_ || !ended_ || !file_ || in_flight_ > 0 || std::exchange(closing_, true))
      return {};
    return ask<imported_file>([](body_upload& me, const imported_file& file) { return me.commit(file); },
                              close_file{upload_, *file_, false});
  }

  /// Fields can follow the file in a form, so the final name and number of copies are known only now.
  status commit(const imported_file& file) {
    if (sent_name_ == default_name)
      sent_name_ = file.cid.text();
    WEIR_TRY(const auto wanted, settings());
    WEIR_TRY(const auto entry, target(wanted.name));
    WEIR_TRY(const bool overwrite,
             entry.into&& field("overwrite") == "true" ? may_replace(r_, entry.into->id, entry.path) : false);
    if (entry.into && !overwrite && collections::get_entry(*r_.newest(), entry.into->id, entry.path))
      return refusal(errc::already_exists, "ERR_CONTENT_IN_COLLECTION",
                     "The collection has a file at this path. Pass overwrite=true to replace it.");
    WEIR_TRY(const bool duplicate, refuse_duplicate(r_, file.cid, 409));
    if (duplicate) {
      abandon();
      return {};
    }
    auto link = [entry, overwrite](body_upload& me, const content& made) -> status {
      WEIR_TRY(const auto added, added_json(me.r_, made));
      if (entry.into)
        return link_contents(me.r_, *entry.into, {{entry.path, made.id}}, overwrite, me.done_.with<nothing>(added),
                             true);
      me.done_(added);
      return {};
    };
    auto rename = [wanted, link](body_upload& me, const content& made) {
      me.upload_ = {};
      if (wanted.name == made.name && wanted.copies == made.copies)
        return link(me, made);
      return me.ask<content>(link, change_content{made.owner, made.id, wanted.copies, wanted.name});
    };
    return ask<content>(rename, atom::commit_v, upload_);
  }

  void abandon() {
    if (!upload_.value.empty())
      caf::anon_send(r_.node->actors.content, atom::abort_v, std::exchange(upload_, {}));
  }

  void fail_with(const error& why) {
    abandon(); // the content actor also ends an idle upload
    if (!std::exchange(over_, true))
      done_(why);
  }

  static constexpr std::string_view default_name = "unnamed";
  request r_;
  answer done_;
  std::optional<http::multipart_parser> form_;
  std::map<std::string, std::string> fields_;
  std::string current_, sent_name_{default_name};
  std::optional<open_upload> opened_;
  upload_id upload_;
  std::optional<std::uint32_t> file_;
  bytes buffer_;
  std::size_t in_flight_ = 0;
  bool paused_ = false, ended_ = false, closing_ = false, over_ = false;
};

status add_file(const request& r, const answer& done) {
  const auto boundary = http::multipart_boundary(r.x->request().header("content-type").value_or(""));
  if (boundary)
    return std::make_shared<body_upload>(r, done)->start_form(*boundary);
  send_error(r, refusal(errc::invalid_argument, "ERR_UNSUPPORTED_CONTENT_TYPE", boundary.error().message), 415);
  return {};
}

status add_car(const request& r, const answer& done) {
  return std::make_shared<body_upload>(r, done)->start();
}

/// Older clients send `root`, `filename`, `peers`, `coluuid` and `dir` instead of a Pin.
status add_pin(const request& r, int duplicate_status, const answer& done) {
  auto either = [&](std::string_view name, std::string_view other) { return r.body[r.body.has(name) ? name : other]; };
  auto meta = r.body.has("meta") ? r.body["meta"] : json::object();
  if (const auto uuid = r.body["coluuid"].string(); !uuid.empty() && meta.is_object()) {
    WEIR_CHECK(collection_by_uuid(r, *r.newest(), uuid));
    set(meta, "collection", uuid);
    set(meta, "dir", r.body["dir"].string());
  }
  WEIR_TRY(const auto root, cid::parse(either("cid", "root").string()));
  WEIR_TRY(const bool duplicate, refuse_duplicate(r, root, duplicate_status));
  if (duplicate)
    return {};
  const auto pin = json::object({{"cid", either("cid", "root")},
                                 {"name", either("name", "filename")},
                                 {"origins", either("origins", "peers")},
                                 {"meta", std::move(meta)}});
  return pinning::add_pin_object(r, pin, {}, done, r.flag("overwrite") || r.body["overwrite"].boolean());
}

json::value content_number(const json::value& pin_status) {
  return number("content", pinning::content_of_request(pin_status["requestid"].text));
}

status add_ipfs(const request& r, const answer& done) {
  return add_pin(r, 302, done.from<json::value>([r](json::value pin_status) -> result<json::value> {
    WEIR_TRY(const auto root, cid::parse(pin_status["pin"]["cid"].text));
    content pending{content_id{pinning::content_of_request(pin_status["requestid"].text)}, r.who.owner,
                    pin_status["pin"]["name"].text, root};
    pending.created = r.node->clock();
    set(pin_status, "content", content_json(pending));
    return pin_status;
  }));
}

status create(const request& r, const answer& done) {
  return add_pin(r, 409, done.from<json::value>([](const json::value& pin_status) {
    return json::object({{"id", content_number(pin_status)}});
  }));
}

} // namespace upload_api

routes upload_routes() {
  using namespace upload_api;
  return {
      {"POST /content/add /put", level::upload, add_file, 200, true},
      {"POST /content/add-car", level::upload, add_car, 200, true},
      {"POST /content/add-ipfs", level::upload, add_ipfs, 202},
      {"POST /content/create", level::upload, create},
      {"POST /content/importdeal", level::upload,
       [](auto&, auto&) { return not_implemented("Take over existing deals with `weir ffs push --import-deal`."); }},
  };
}

} // namespace weir::api::estuary
