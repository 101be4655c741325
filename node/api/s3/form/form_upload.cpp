// PostObject: an upload from an HTML form. https://docs.aws.amazon.com/AmazonS3/latest/API/RESTObjectPOST.html
#include "adapters/http/multipart.hpp"
#include "adapters/http/ranges.hpp"
#include "messages/types/text.hpp"
#include "node/api/s3/admission.hpp"
#include "node/api/s3/form/form_policy.hpp"
#include "node/api/s3/receive.hpp"

namespace weir::api::s3 {

namespace {

constexpr std::size_t max_form_fields = 200, max_form_field_bytes = 64 << 10;
constexpr std::size_t max_bytes_beside_form_file = 1 << 20;

/// Replaces ${filename} with the last segment of the file's name.
std::string key_with_filename(std::string key, const std::string& filename) {
  constexpr std::string_view variable = "${filename}";
  const auto name = filename.substr(filename.find_last_of("/\\") + 1);
  for (auto at = key.find(variable); at <= collections::max_path; at = key.find(variable, at + name.size()))
    key.replace(at, variable.size(), name);
  return key;
}

/// Collects the fields, checks them when the file begins, and writes the file. Parts after the file are ignored.
class form_reader {
public:
  form_reader(s3_call& c, object_upload& upload, std::string_view boundary)
      : call_{c}, upload_{upload}, parser_{boundary,
                                           {[this](const http::multipart_part& part) { return begin_part(part); },
                                            [this](bytes_view data) { return read_part(data); },
                                            [this] { return end_part(); }}} {}

  status feed(bytes_view data) {
    const auto before = stage_;
    WEIR_CHECK(as_form_error(parser_.feed(data)));
    beside_file_ += stage_ == before && stage_ != stage::file ? data.size() : 0;
    if (beside_file_ > max_bytes_beside_form_file)
      return call_.refuse_as(errors::malformed_post, "A form can have 1 MiB beside its file.");
    return {};
  }

  /// The object to commit, if the whole form has arrived.
  result<new_object> finish() {
    WEIR_CHECK(as_form_error(parser_.finish()));
    if (stage_ != stage::rest)
      return fail(errc::invalid_argument, "The form must have a field `file`.");
    if (upload_.pump().size() < policy_.min_size)
      return call_.refuse_as(errors::entity_too_small, "The file is smaller than the policy allows.");
    WEIR_CHECK(payload_->finish(upload_.md5()));
    if (!payload_->checksum().name.empty())
      object_.entry.headers.push_back(payload_->checksum());
    return std::move(object_);
  }

private:
  enum class stage : std::uint8_t { fields, file, rest };

  status as_form_error(const status& parsed) const {
    if (!parsed && parsed.error().code == errc::malformed)
      return call_.refuse_as(errors::malformed_post, parsed.error().message);
    return parsed;
  }

  status count_field_bytes(std::size_t size) {
    field_bytes_ += size;
    if (field_bytes_ > max_form_field_bytes || fields_.size() > max_form_fields)
      return call_.refuse_as(errors::malformed_post, "A form can have 200 fields of 64 KiB together before its file.");
    return {};
  }

  status begin_part(const http::multipart_part& part) {
    if (stage_ == stage::rest)
      return {};
    if (http::same_name(part.name, "file")) {
      stage_ = stage::file;
      return begin_file(part.filename.value_or(""));
    }
    if (fields_.has(part.name))
      return fail(errc::invalid_argument, "The form has the field `" + part.name + "` twice.");
    fields_.add(part.name, {});
    return count_field_bytes(part.name.size());
  }

  status read_part(bytes_view data) {
    if (stage_ == stage::rest)
      return {};
    if (stage_ == stage::fields) {
      fields_.back().value += as_text(data);
      return count_field_bytes(data.size());
    }
    if (data.size() > policy_.max_size - upload_.pump().size())
      return call_.refuse_as(errors::entity_too_large, "The file is larger than the policy allows.");
    return payload_->feed(data, [this](bytes_view piece) { upload_.write(piece); });
  }

  status end_part() {
    stage_ = stage_ == stage::file ? stage::rest : stage_;
    return {};
  }

  status authenticate_form() {
    WEIR_TRY(const auto access_key, form_access_key(fields_));
    WEIR_TRY(const auto key, find_access_key(call_, access_key));
    WEIR_CHECK(verify_form_signature(fields_, key.secret));
    WEIR_TRY(policy_, parse_form_policy(fields_.joined("policy"), call_.refuse_as));
    if (call_.key.empty())
      return fail(errc::invalid_argument, "The form must have a field `key` before the file.");
    WEIR_CHECK(check_form_fields(policy_, fields_, call_.now()));
    return admit_key(call_, key);
  }

  status begin_file(const std::string& filename) {
    call_.key = key_with_filename(fields_.joined("key"), filename);
    fields_.set("key", call_.key);
    fields_.set("bucket", call_.bucket);
    WEIR_CHECK(authenticate_form());
    WEIR_CHECK(authorize_action(call_, schema::type_of<put_entry_request>()));
    // The request's own headers are not signed, so only the fields describe the object.
    auto& form = call_.form.emplace();
    form.path = call_.x->request().path;
    form.fields = std::move(fields_);
    WEIR_CHECK(check_key_and_headers(call_));
    WEIR_TRY(const auto into, call_.find_bucket());
    WEIR_TRY(payload_, payload_reader::create(form, std::string{unsigned_payload}, {}, true, call_.refuse_as));
    WEIR_TRY(object_, requested_object(call_, into, {}, 0));
    upload_.set_owner(into.owner);
    // The owner is known only now, in the middle of the body, so the upload cannot wait for its room.
    WEIR_TRY(auto room, call_.node->bodies->try_reserve({into.owner, upload_pump::small_size}));
    call_.x->attach(std::move(room));
    return {};
  }

  s3_call& call_;
  object_upload& upload_;
  http::multipart_parser parser_;
  stage stage_ = stage::fields;
  http::headers fields_;
  std::size_t field_bytes_ = 0, beside_file_ = 0;
  form_policy policy_;
  std::shared_ptr<payload_reader> payload_;
  new_object object_;
};

nothing respond_to_form(const s3_call& c, const collection_entry& entry) {
  const auto& form = c.request().fields;
  auto fields = stored_object_headers(c, entry);
  const auto etag = http::entity_tag(entry.etag);
  const std::string redirect{form.get("success_action_redirect").value_or(form.get("redirect").value_or(""))};
  if ((redirect.starts_with("http://") || redirect.starts_with("https://"))
      && http::is_valid_field("Location", redirect)) {
    const auto fragment = std::min(redirect.find('#'), redirect.size());
    fields.add("Location", redirect.substr(0, fragment) + (redirect.find('?') < fragment ? "&" : "?")
                               + "bucket=" + http::percent_encode(c.bucket) + "&key=" + http::percent_encode(c.key)
                               + "&etag=" + http::percent_encode(etag) + redirect.substr(fragment));
    return c.respond(303, std::move(fields));
  }
  const auto& path = c.x->request().raw_path;
  const auto location = path + (path.ends_with('/') ? "" : "/") + http::percent_encode(c.key, true);
  fields.add("Location", location);
  const auto wanted = form.joined("success_action_status");
  if (wanted != "201")
    return c.respond(wanted == "200" ? 200 : 204, std::move(fields));
  xml_writer out{"PostResponse"};
  out.text("Location", location).text("Bucket", c.bucket).text("Key", c.key).text("ETag", etag);
  return c.respond(out, std::move(fields), 201);
}

} // namespace

task<nothing> post_object(s3_call& c) {
  WEIR_CO_TRY(const auto boundary, http::multipart_boundary(c.request().fields.joined("content-type")));
  object_upload upload{c, {}};
  form_reader form{c, upload, boundary};
  auto feed = [&form](bytes_view data) { return form.feed(data); };
  WEIR_AWAIT_CHECK(upload.receive(c.x, feed));
  WEIR_CO_TRY(auto object, form.finish());
  WEIR_AWAIT(const auto entry, upload.finish(std::move(object)));
  co_return respond_to_form(c, entry);
}

} // namespace weir::api::s3
