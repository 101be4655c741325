#include "adapters/http/curl_call.hpp"

#include "adapters/http/outbound.hpp"
#include "adapters/http/public_address.hpp"
#include "adapters/http/ranges.hpp"
#include "adapters/http/system_certificates.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>
#include <mutex>

#include <netdb.h>
#include <sys/socket.h>

namespace weir::http {

namespace {

constexpr std::size_t max_head = 256 * 1024;
constexpr std::uint64_t small_body = 1 << 20;

long in_ms(loop::milliseconds time) {
  return static_cast<long>(time.count());
}

} // namespace

void curl_ready() {
  static std::once_flag once;
  std::call_once(once, [] { curl_global_init(CURL_GLOBAL_DEFAULT); });
}

curl_call::curl_call(client_request what, call_events events, const client_options& options)
    : easy_{curl_easy_init()}, request_{std::move(what)}, events_{std::move(events)} {
  allowed_ = request_.range ? request_.range->length : request_.max_body;
  apply_options(options);
  apply_fields();
  apply_body();
}

curl_call::~curl_call() {
  curl_easy_cleanup(easy_);
  curl_slist_free_all(fields_);
  curl_slist_free_all(connect_to_);
}

void apply_common(CURL* easy, const client_request& request, const client_options& options, char* message) {
  auto set = [easy](CURLoption option, auto value) { curl_easy_setopt(easy, option, value); };
  set(CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1);
  set(CURLOPT_PROTOCOLS_STR, "http,https");
  set(CURLOPT_PROXY, proxy_for(request.url).c_str());
  set(CURLOPT_NOPROXY, "");
  set(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_QUICK_EXIT, 1L);
  set(CURLOPT_HTTP09_ALLOWED, 0L);
  set(CURLOPT_TCP_KEEPALIVE, 1L);
  set(CURLOPT_ERRORBUFFER, message);
  static const auto system = find_system_certificates("/");
  trust_certificates(easy, system, options.ca_file.empty() ? outbound_ca_file() : options.ca_file);
  set(CURLOPT_CONNECTTIMEOUT_MS, in_ms(request.connect_timeout));
}

void curl_call::apply_options(const client_options& options) {
  auto set = [this](CURLoption option, auto value) { curl_easy_setopt(easy_, option, value); };
  apply_common(easy_, request_, options, message_);
  set(CURLOPT_URL, request_.url.c_str());
  set(CURLOPT_BUFFERSIZE, static_cast<long>(options.buffer_size));
  set(CURLOPT_USERAGENT, options.user_agent.c_str());
  set(CURLOPT_TIMEOUT_MS, in_ms(request_.timeout));
  set(CURLOPT_LOW_SPEED_LIMIT, 1L);
  set(CURLOPT_LOW_SPEED_TIME, std::max(1L, in_ms(request_.stall_timeout) / 1000));
  set(CURLOPT_HEADERFUNCTION, &curl_call::on_header);
  set(CURLOPT_HEADERDATA, this);
  set(CURLOPT_WRITEFUNCTION, &curl_call::on_body);
  set(CURLOPT_WRITEDATA, this);
  set(CURLOPT_PRIVATE, this);
  if (options.public_only && options.public_only()) {
    set(CURLOPT_OPENSOCKETFUNCTION, &curl_call::on_socket);
    set(CURLOPT_OPENSOCKETDATA, this);
    proxy_ = proxy_for(request_.url);
    is_lookup_ = !proxy_.empty();
  }
  if (is_lookup_) {
    set(CURLOPT_PROXY, "");
    set(CURLOPT_FRESH_CONNECT, 1L);
  }
  if (request_.range) {
    auto last = request_.range->offset + request_.range->length - 1;
    auto text = std::to_string(request_.range->offset) + "-" + std::to_string(last);
    set(CURLOPT_RANGE, text.c_str());
  }
}

/// The proxy is told the address and not the name, which could lead it to a private one.
bool curl_call::continues_through_proxy() {
  if (!is_lookup_ || public_host_.empty())
    return false;
  is_lookup_ = barred_ = false;
  connect_to_ = curl_slist_append(nullptr, ("::" + public_host_ + ":").c_str());
  curl_easy_setopt(easy_, CURLOPT_CONNECT_TO, connect_to_);
  curl_easy_setopt(easy_, CURLOPT_PROXY, proxy_.c_str());
  curl_easy_setopt(easy_, CURLOPT_HTTPPROXYTUNNEL, 1L);
  curl_easy_setopt(easy_, CURLOPT_FRESH_CONNECT, 0L);
  curl_easy_setopt(easy_, CURLOPT_OPENSOCKETFUNCTION, static_cast<curl_opensocket_callback>(nullptr));
  return true;
}

void curl_call::apply_fields() {
  for (const auto& field : request_.fields) {
    auto line = field.name + ": " + field.value;
    if (field.value.empty())
      line = field.name + ";"; // libcurl's way to send an empty field
    if (is_valid_field(field.name, field.value))
      fields_ = curl_slist_append(fields_, line.c_str());
  }
  // libcurl asks before every body; a small one is sooner sent than asked for.
  auto length = request_.source ? request_.source->length.value_or(UINT64_MAX) : request_.body.view.size();
  if (length < small_body)
    fields_ = curl_slist_append(fields_, "Expect:");
  if (request_.fields.has("Content-Type") || request_.verb != "POST")
    curl_easy_setopt(easy_, CURLOPT_HTTPHEADER, fields_);
  else
    // libcurl would call every POST a form.
    curl_easy_setopt(easy_, CURLOPT_HTTPHEADER, fields_ = curl_slist_append(fields_, "Content-Type:"));
}

void curl_call::apply_body() {
  auto set = [this](CURLoption option, auto value) { curl_easy_setopt(easy_, option, value); };
  set(CURLOPT_READFUNCTION, &curl_call::on_read);
  set(CURLOPT_READDATA, this);
  set(CURLOPT_SEEKFUNCTION, &curl_call::on_seek);
  set(CURLOPT_SEEKDATA, this);
  bool has_body = request_.source || !request_.body.view.empty();
  if (request_.verb == "HEAD") {
    set(CURLOPT_NOBODY, 1L);
  } else if (has_body) {
    std::optional<std::uint64_t> length = request_.body.view.size();
    if (request_.source)
      length = request_.source->length;
    set(CURLOPT_UPLOAD, 1L);
    set(CURLOPT_INFILESIZE_LARGE, length ? static_cast<curl_off_t>(*length) : curl_off_t{-1});
  } else if (request_.verb == "POST") {
    set(CURLOPT_POST, 1L);
    set(CURLOPT_POSTFIELDSIZE, 0L);
  }
  set(CURLOPT_CUSTOMREQUEST, request_.verb.c_str());
}

/// Here, not when the URL is read: the name may lead elsewhere by then.
curl_socket_t curl_call::on_socket(void* self, curlsocktype, curl_sockaddr* where) {
  auto& call = *static_cast<curl_call*>(self);
  if (!is_public(where->addr)) {
    call.barred_ = true;
    return CURL_SOCKET_BAD;
  }
  if (!call.is_lookup_)
    return ::socket(where->family, where->socktype | SOCK_CLOEXEC, where->protocol);
  const bool is_ip4 = where->family == AF_INET; // which every proxy can reach
  if (std::array<char, NI_MAXHOST> host{};
      (call.public_host_.empty() || (is_ip4 && call.public_host_.starts_with('[')))
      && ::getnameinfo(&where->addr, where->addrlen, host.data(), host.size(), nullptr, 0, NI_NUMERICHOST) == 0)
    call.public_host_ = is_ip4 ? std::string{host.data()} : "[" + std::string{host.data()} + "]";
  return CURL_SOCKET_BAD;
}

int curl_call::on_seek(void* self, curl_off_t offset, int origin) {
  const bool is_done = origin == SEEK_SET && static_cast<curl_call*>(self)->rewind(static_cast<std::uint64_t>(offset));
  return is_done ? CURL_SEEKFUNC_OK : CURL_SEEKFUNC_CANTSEEK;
}

/// libcurl sends a request again if a connection that it has reused ends without a response. A large source needs no
/// copy for that, because it is read only after the server's 100 Continue.
bool curl_call::rewind(std::uint64_t offset) {
  if (offset > sent_ || (request_.source && replay_.size() < sent_))
    return false;
  sent_ = offset;
  rewound_ = true;
  return true;
}

std::size_t curl_call::on_header(char* data, std::size_t one, std::size_t size, void* self) {
  return static_cast<curl_call*>(self)->header_line({data, one * size}) ? one * size : 0;
}

std::size_t curl_call::on_body(char* data, std::size_t one, std::size_t size, void* self) {
  return static_cast<curl_call*>(self)->body_arrived(as_bytes({data, one * size}));
}

std::size_t curl_call::on_read(char* data, std::size_t one, std::size_t size, void* self) {
  return static_cast<curl_call*>(self)->body_wanted({reinterpret_cast<std::uint8_t*>(data), one * size});
}

bool curl_call::refuse(error why) {
  refusal_ = std::move(why);
  return false;
}

bool curl_call::header_line(std::string_view line) {
  heads_ += line.size();
  if (heads_ > max_head)
    return refuse(fail(errc::protocol, "The response header is too large.", {}, std::to_string(max_head) + " bytes"));
  while (line.ends_with('\n') || line.ends_with('\r'))
    line.remove_suffix(1);
  if (line.starts_with("HTTP/")) {
    head_ = {}; // of a 100 Continue before, if any
    return true;
  }
  if (line.empty())
    return head_arrived();
  auto colon = line.find(':');
  if (colon == std::string_view::npos)
    return true;
  auto name = line.substr(0, colon), value = trimmed(line.substr(colon + 1));
  if (!head_told_)
    head_.fields.add(std::string{name}, std::string{value});
  else if (events_.trailer)
    events_.trailer(name, value);
  return true;
}

bool curl_call::head_arrived() {
  long status = 0;
  curl_easy_getinfo(easy_, CURLINFO_RESPONSE_CODE, &status);
  if (status < 200 || head_told_)
    return true;
  head_.status = static_cast<int>(status);
  if (request_.range && status < 300) {
    auto got = parse_content_range(head_.fields.get("Content-Range").value_or(""));
    auto wanted = *request_.range;
    const bool has_part = status == 206 || status == 200; // `rclone serve s3` sends the latter with a range
    if (!has_part || !got || got->offset != wanted.offset || got->length > wanted.length)
      return refuse(fail(errc::protocol, "The server did not return the requested range.", request_.url));
  } else if (request_.range) {
    allowed_ = request_.max_body; // an error's text
  }
  head_told_ = true;
  if (events_.head)
    events_.head(head_);
  return length_fits();
}

/// After the head was told: what the peer says by its status holds all the same.
bool curl_call::length_fits() {
  auto length = head_.fields.get("Content-Length");
  std::uint64_t size = 0;
  if (length && request_.verb != "HEAD") {
    std::from_chars(length->data(), length->data() + length->size(), size);
    if (size > allowed_)
      return refuse(
          fail(errc::too_large, "The response is too large.", std::to_string(size), std::to_string(allowed_)));
  }
  return true;
}

std::size_t curl_call::body_arrived(bytes_view data) {
  if (receive_paused)
    return CURL_WRITEFUNC_PAUSE;
  if (request_.pace && on_paced) {
    const auto unpaid = data.size() - std::min(data.size(), paid_);
    paid_ += unpaid;
    if (const auto wait = unpaid != 0 ? request_.pace(unpaid) : loop::milliseconds{0}; wait.count() > 0) {
      on_paced(wait);
      return CURL_WRITEFUNC_PAUSE;
    }
    paid_ -= data.size();
  }
  received_ += data.size();
  if (received_ > allowed_) {
    refuse(fail(errc::too_large, "The response is too large.", {}, std::to_string(allowed_) + " bytes"));
    return 0;
  }
  if (events_.data)
    events_.data(data);
  return data.size();
}

std::size_t curl_call::body_wanted(std::span<std::uint8_t> into) {
  if (!request_.source || sent_ < replay_.size()) {
    auto rest = (request_.source ? bytes_view{replay_} : request_.body.view).subspan(sent_);
    auto step = std::min(rest.size(), into.size());
    std::memcpy(into.data(), rest.data(), step);
    sent_ += step;
    return step;
  }
  auto step = request_.source->read(into);
  switch (step.what) {
  case upload_step::kind::bytes:
    sent_ += step.size;
    if (request_.source->length.value_or(UINT64_MAX) < small_body && sent_ < small_body)
      replay_.insert(replay_.end(), into.data(), into.data() + step.size);
    return step.size;
  case upload_step::kind::end:
    return 0;
  case upload_step::kind::wait:
    upload_waits = true;
    return CURL_READFUNC_PAUSE;
  case upload_step::kind::failed:
    break;
  }
  refuse(fail(errc::cancelled, "The request body could not be read completely."));
  return CURL_READFUNC_ABORT;
}

status curl_call::outcome(CURLcode code) {
  if (barred_ && code != CURLE_OK)
    return fail(errc::unreachable, "The request was blocked, because the host is not a public internet address.",
                request_.url);
  if (is_lookup_ && code == CURLE_COULDNT_RESOLVE_HOST)
    return fail(errc::unreachable,
                "The host name cannot be resolved on this machine, so it is not known to be public and is not passed "
                "to the proxy. Check the DNS settings.",
                request_.url);
  if (code == CURLE_COULDNT_CONNECT && !rewound_ && events_.connect_failed)
    events_.connect_failed();
  return refusal_ ? status{*refusal_} : transfer_outcome(easy_, code, message_, request_.url, head_told_);
}

void curl_call::finish(const status& how) {
  if (std::exchange(finished_, true))
    return;
  auto events = std::exchange(events_, {});
  if (events.done)
    events.done(how);
}

} // namespace weir::http
