#include "adapters/gateway/responder.hpp"

#include "adapters/gateway/html.hpp"
#include "adapters/gateway/index_entries.hpp"
#include "adapters/gateway/media_type.hpp"
#include "adapters/gateway/redirects.hpp"
#include "adapters/http/ranges.hpp"
#include "messages/types/text.hpp"
#include "storage/export/tar_stream.hpp"
#include "storage/hash/digest.hpp"
#include "storage/ipld/plain_codecs.hpp"
#include "storage/unixfs/any_node.hpp"

#include <utility>

namespace weir::gateway {

namespace {

constexpr std::string_view html_type = "text/html; charset=utf-8";

/// The format that a block of this codec has as it is. format::automatic for any other codec.
format native_format(const cid& id) {
  switch (id.codec()) {
  case codec::dag_json:
    return format::dag_json;
  case codec::dag_cbor:
    return format::dag_cbor;
  case codec::json:
    return format::json;
  case codec::cbor:
    return format::cbor;
  default:
    return format::automatic;
  }
}

/// General HTTP clients send `Accept: application/json` with every request, so that is a preference only.
bool is_binding(const request& r) {
  return r.format_in_url || (r.wanted != format::automatic && r.wanted != format::json && r.wanted != format::cbor);
}

response_plan not_acceptable(const request& r) {
  const auto why = fail(errc::unsupported,
                        "The data is not in this format, and the gateway does not convert it. Use format=raw or car.",
                        std::string{name_of(r.wanted)});
  return {{}, {}, http::response::problem(why, 406)};
}

template <class Stream>
body_producer stream_body(std::shared_ptr<Stream> stream) {
  return [stream = std::move(stream)](body_part& part) -> status {
    WEIR_CHECK(stream->append(part.buffer, part_size));
    part.last = stream->done();
    return {};
  };
}

} // namespace

error denied_content(const cid& block) {
  return fail(errc::forbidden, "The operator of this gateway has put this content on its denylist.", block.text());
}

void responder::step_source::expect(std::span<const cid> ids) {
  if (current != nullptr && !filter)
    current->expect(ids);
}

void responder::step_source::expect_dag(const cid& root) {
  if (current != nullptr && !filter)
    announce_dag(*current, root);
}

status responder::step_source::check_not_denied(const cid& id, std::string_view path) {
  if (!is_denied || !is_denied(id, path))
    return {};
  failed = denied = true;
  return denied_content(id);
}

status responder::step_source::read(const cid& id, bytes& out) {
  if (id == cached_id) {
    out.assign(cached.view.begin(), cached.view.end());
    return {};
  }
  WEIR_CHECK(check_not_denied(id, {}));
  const bool allowed = current != nullptr && (!filter || filter(id, *current));
  auto outcome = allowed ? current->get(id, out) : status{block_not_found(id)};
  failed = !outcome;
  return outcome;
}

responder::responder(request r, content_target target)
    : request_{std::move(r)}, target_{std::move(target)}, path_{target_.root, target_.path} {
  source_.filter = std::move(target_.filter);
  source_.is_denied = std::move(target_.is_denied);
}

status responder::step(block_source& blocks) {
  source_.current = target_.inline_only ? nullptr : &blocks;
  if (std::exchange(source_.failed, false)) // the block that the last step lacked has been retrieved
    target_.local = false;
  if (!planned_) {
    WEIR_TRY(plan, make_plan());
    planned_ = true;
    if (rewrite_status_ > 200)
      plan.head.status = rewrite_status_;
  }
  if (plan.complete || request_.head)
    return {};
  WEIR_CHECK(plan.body(part));
  source_.cached_id = {};
  source_.cached = {};
  return {};
}

result<response_plan> responder::make_plan() {
  const auto found = path_.run(source_);
  if (!source_.failed && (!found || request_.wanted == format::dag_json)) {
    if (auto entry =
            plan_index_entry(source_, target_.root, target_.path, request_, common_fields(request_.wants_html)))
      return *std::move(entry);
    if (source_.failed) // the step runs again when the block has been retrieved
      return source_.denied ? denied_content(target_.root) : block_not_found(target_.root);
  }
  if (!found) {
    const bool has_rules = !request_.website.empty() && rewrite_status_ == 0 && !is_binding(request_);
    return has_rules && is_missing(found.error()) ? plan_redirect(found.error()) : found.error();
  }
  const auto& id = path_.target();
  WEIR_TRY(source_.cached, source_.get(id));
  source_.cached_id = id;
  if (target_.on_public_block)
    target_.on_public_block(id, source_.cached.view);
  if (request_.wanted == format::car)
    return plan_car();
  if (request_.wanted == format::raw)
    return plan_sized(request_.conditions, memory_content(source_.cached), media_type_of(format::raw),
                      http::entity_tag(id.text() + ".raw"), format_fields(".bin", true));
  if (const auto native = native_format(id); native != format::automatic)
    return plan_codec(native);
  if (id.codec() == codec::raw)
    return plan_unixfs({});
  WEIR_TRY(const auto node, unixfs::stat_any(source_, id));
  return plan_unixfs(node);
}

result<std::string> responder::read_redirects() {
  path_resolver file{target_.root, target_.site_path + "/_redirects"};
  if (const auto found = file.run(source_); !found)
    return is_missing(found.error()) ? result<std::string>{""} : found.error();
  WEIR_TRY(const auto content, file_content(source_, file.target()));
  if (content.size > max_redirects_size)
    return fail(errc::too_large, "redirects file size cannot exceed 64 KiB.", std::to_string(content.size),
                std::to_string(max_redirects_size) + " bytes");
  std::string text;
  while (text.size() < content.size) {
    WEIR_TRY(const auto data, content.read(text.size(), content.size - text.size()));
    text += as_text(data.view);
  }
  return decode_text(text);
}

result<response_plan> responder::plan_redirect(const error& missing) {
  const auto rules = read_redirects();
  if (source_.failed && !rules)
    return rules.error();
  const auto found = rules ? find_redirect(*rules, request_.url_path) : rules.error();
  if (!found) {
    auto why = found.error();
    why.message.insert(0, "could not parse _redirects: "); // Clients look for these words.
    return response_plan{{}, {}, http::response::problem(why, 500)};
  }
  const auto& rule = *found;
  if (!rule)
    return missing;
  if (rule->is_external()) {
    http::response moved{rule->status, common_fields(), {}};
    const bool keeps_query = !request_.query.empty() && rule->target.find_first_of("?#") == std::string::npos;
    moved.fields.add("Location", keeps_query ? rule->target + "?" + request_.query : rule->target);
    return response_plan{{}, {}, std::move(moved)};
  }
  const auto path = rule->target.substr(0, rule->target.find_first_of("?#"));
  target_.path = target_.site_path + http::percent_decode(path).value_or(path);
  WEIR_CHECK(source_.check_not_denied(target_.root, target_.path));
  path_ = path_resolver{target_.root, target_.path};
  rewrite_status_ = rule->status;
  if (rewrite_status_ != 200) // an error page has no ranges and is never "not modified"
    request_.conditions = {};
  return make_plan();
}

result<response_plan> responder::plan_unixfs(const unixfs::node_info& node) {
  const auto& id = path_.target();
  const bool is_file = node.unixfs && node.kind == unixfs::node_kind::file;
  if (request_.wanted == format::tar && node.unixfs)
    return plan_tar();
  if (is_binding(request_) && !(is_file && request_.wanted == format::json))
    return not_acceptable(request_);
  if (node.kind == unixfs::node_kind::directory)
    return plan_folder();
  if (is_file) {
    std::string_view path = target_.path;
    path = path.substr(0, path.find_last_not_of('/') + 1);
    return plan_file(id, path.empty() ? target_.name : path.substr(path.rfind('/') + 1));
  }
  const bool is_symlink = node.kind == unixfs::node_kind::symlink;
  return plan_sized(request_.conditions, memory_content(is_symlink ? http::owned_bytes{node.target} : source_.cached),
                    is_symlink ? "inode/symlink" : unknown_type, http::entity_tag(id.text()), common_fields());
}

result<response_plan> responder::plan_folder() {
  const auto& id = path_.target();
  if (!request_.url_path.ends_with('/') && rewrite_status_ == 0) {
    auto redirect = http::response::empty(301);
    redirect.fields = common_fields();
    redirect.fields.add("Location", http::percent_encode(request_.url_path, true) + "/"
                                        + (request_.query.empty() ? "" : "?" + request_.query));
    return response_plan{{}, {}, std::move(redirect)};
  }
  const auto index = unixfs::tree_reader{source_}.find(id, "index.html");
  if (!index && (source_.failed || index.error().code != errc::not_found))
    return index.error();
  if (index) {
    WEIR_CHECK(source_.check_not_denied(target_.root, target_.path + "/index.html"));
    WEIR_TRY(const auto node, unixfs::stat_any(source_, index->id));
    if (node.unixfs && node.kind == unixfs::node_kind::file)
      return plan_file(index->id, index->name);
  }
  return plan_stream(http::entity_tag("DirIndex-" + std::string{html_version} + "_CID-" + id.text()), html_type,
                     common_fields(true), listing_body(source_, id, request_));
}

result<response_plan> responder::plan_file(const cid& file, std::string_view name) {
  auto content = memory_content(source_.cached);
  if (file != path_.target() || file.codec() != codec::raw) {
    WEIR_TRY(content, file_content(source_, file));
  }
  if (!request_.filename.empty())
    name = request_.filename;
  auto fields = common_fields();
  if (request_.download || !request_.filename.empty())
    fields.add("Content-Disposition", content_disposition(request_.download, name));
  const auto type = request_.format_in_url ? media_type_of(request_.wanted) : type_of_name(name);
  return plan_sized(request_.conditions, content, type == unknown_type ? std::string_view{} : type,
                    http::entity_tag(path_.target().text()), std::move(fields));
}

/// Blocks are returned as they are stored, without conversion between codecs (IPIP-524).
result<response_plan> responder::plan_codec(format native) {
  const auto& id = path_.target();
  if (request_.wants_html && !request_.download)
    return plan_sized(request_.conditions, memory_content(block_preview(request_, id, source_.cached.view)), html_type,
                      http::entity_tag("DagIndex-" + std::string{html_version} + "_CID-" + id.text()),
                      common_fields(true));
  const bool is_json = native == format::json || native == format::dag_json;
  const bool matches = request_.wanted == native || request_.wanted == (is_json ? format::json : format::cbor);
  if (!matches && is_binding(request_))
    return not_acceptable(request_);
  const auto served = matches ? request_.wanted : native;
  return plan_sized(request_.conditions, memory_content(source_.cached), media_type_of(served),
                    http::entity_tag(id.text() + "." + std::string{name_of(served)}),
                    format_fields(is_json ? ".json" : ".cbor", !is_json));
}

response_plan responder::plan_car() {
  const auto& car = request_.car;
  std::string tag = car.scope == dag_scope::all ? "all." : car.scope == dag_scope::block ? "block." : "entity.";
  tag += target_.root.text();
  if (path_.roots().size() > 1)
    tag += "." + to_hex(sha2_256(as_bytes(target_.path))).substr(0, 32);
  if (car.range != entity_range{})
    tag += "." + std::to_string(car.range.from) + ":" + std::to_string(car.range.to);
  tag += car.duplicates ? ".dups.car" : ".car";
  const auto type =
      std::string{media_type_of(format::car)} + "; version=1; order=dfs; dups=" + (car.duplicates ? "y" : "n");
  return plan_stream(http::entity_tag(tag), type, format_fields(".car", true),
                     stream_body(std::make_shared<car_selector>(source_, path_, car)));
}

response_plan responder::plan_tar() {
  const auto& id = path_.target();
  return plan_stream(http::entity_tag(id.text() + ".x-tar", true), media_type_of(format::tar),
                     format_fields(".tar", true),
                     stream_body(std::make_shared<tar_stream>(source_, id, id.text(), target_.now_s)));
}

response_plan responder::plan_stream(const std::string& etag, std::string_view type, http::headers fields,
                                     body_producer body) const {
  fields.add("ETag", etag);
  if (http::none_match(request_.conditions.get("If-None-Match").value_or(""), etag))
    return {{}, {}, http::response{304, std::move(fields), {}}};
  fields.add("Content-Type", std::string{type});
  fields.add("Accept-Ranges", "none");
  return {{200, std::move(fields), {}}, std::move(body), {}};
}

http::headers responder::common_fields(bool generated_page) const {
  std::string roots;
  for (const auto& root : path_.roots())
    roots.append(roots.empty() ? "" : ",").append(root.text());
  std::string caching = target_.shared_caches ? "public, max-age=" : "private, max-age=";
  if (target_.ttl_s)
    caching += std::to_string(*target_.ttl_s);
  else
    caching += generated_page ? "604800, stale-while-revalidate=2678400" : "29030400, immutable";
  http::headers fields;
  fields.add("X-Ipfs-Path", http::percent_encode(content_path_of(request_), true));
  fields.add("X-Ipfs-Roots", std::move(roots));
  fields.add("Cache-Control", std::move(caching));
  fields.add("Weir-Source", target_.from_network ? "network" : target_.local ? "local" : "provider");
  fields.add("X-Content-Type-Options", "nosniff");
  // All CIDs share one origin. The sandbox gives a public page an origin of its own, so that its requests lack the
  // reader's rights. A private page could load nothing without those rights.
  if (generated_page)
    fields.add("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'");
  else if (!target_.is_public)
    fields.add("Content-Security-Policy", "sandbox; default-src 'none'");
  else if (request_.website.empty())
    fields.add("Content-Security-Policy",
               "sandbox allow-downloads allow-forms allow-modals allow-popups allow-scripts");
  return fields;
}

http::headers responder::format_fields(std::string_view extension, bool attachment) const {
  auto fields = common_fields();
  const auto name = request_.filename.empty() ? path_.target().text().append(extension) : request_.filename;
  fields.add("Content-Disposition", content_disposition(attachment || request_.download, name));
  if (is_binding(request_) && !request_.format_in_url)
    fields.add("Content-Location", http::percent_encode(request_.url_path, true) + "?" + request_.query
                                       + (request_.query.empty() ? "format=" : "&format=")
                                       + std::string{name_of(request_.wanted)}
                                       + (request_.car.duplicates ? "&car-dups=y" : ""));
  return fields;
}

} // namespace weir::gateway
