#pragma once
// One transfer of libcurl, whoever drives it: options, callbacks, checks of
// the answer. Internal to adapters/http.
#include "adapters/http/client.hpp"

#include <curl/curl.h>

#include <algorithm>

namespace weir::http {

class curl_call {
public:
  curl_call(client_request what, call_events events, const client_options& options);
  curl_call(const curl_call&) = delete;
  curl_call& operator=(const curl_call&) = delete;
  ~curl_call();

  CURL* easy() const { return easy_; }
  const client_request& request() const { return request_; }
  /// Whether the transfer has only looked up its host, and must be added again to send the request through the proxy.
  bool continues_through_proxy();
  /// The result of the transfer in our words.
  status outcome(CURLcode code);
  /// Calls `done` once; a head that had no body is told first.
  void finish(const status& how);
  bool finished() const { return finished_; }
  /// False when a header cannot be sent. Leaving it out could drop the caller's credentials.
  bool headers_valid() const {
    return std::none_of(request_.fields.begin(), request_.fields.end(), [](const auto& field) {
      return (field.name + field.value).find_first_of(std::string_view{"\r\n\0", 3}) != std::string::npos;
    });
  }

  bool receive_paused = false; ///< data is held back
  bool upload_waits = false;   ///< the source had nothing yet
  /// Must pause the call for this long. Without it, the request's `pace` is ignored.
  std::function<void(loop::milliseconds)> on_paced;

private:
  void apply_options(const client_options& options);
  void apply_fields();
  void apply_body();
  bool header_line(std::string_view line);
  bool head_arrived();
  bool length_fits();
  std::size_t body_arrived(bytes_view data);
  std::size_t body_wanted(std::span<std::uint8_t> into);
  bool rewind(std::uint64_t offset);
  bool refuse(error why);

  static curl_socket_t on_socket(void* self, curlsocktype purpose, curl_sockaddr* where);
  static std::size_t on_header(char* data, std::size_t one, std::size_t size, void* self);
  static std::size_t on_body(char* data, std::size_t one, std::size_t size, void* self);
  static std::size_t on_read(char* data, std::size_t one, std::size_t size, void* self);
  static int on_seek(void* self, curl_off_t offset, int origin);

  CURL* easy_;
  curl_slist* fields_ = nullptr;
  curl_slist* connect_to_ = nullptr;
  char message_[CURL_ERROR_SIZE] = {};
  client_request request_;
  call_events events_;
  client_head head_;
  bool head_told_ = false;
  bool finished_ = false;
  std::uint64_t received_ = 0; ///< of the body
  std::size_t heads_ = 0;      ///< bytes of heads and trailers
  std::uint64_t allowed_ = 0;
  std::size_t paid_ = 0;    ///< given to `pace` and not delivered yet
  std::size_t sent_ = 0;    ///< of the request's body
  bytes replay_;            ///< what a small source has given so far
  bool rewound_ = false;    ///< the server may have seen the request on an earlier connection
  std::string proxy_;       ///< of a guarded request
  bool is_lookup_ = false;  ///< a guarded request finds a public address of its host before it uses the proxy
  std::string public_host_; ///< that address
  std::optional<error> refusal_;
  bool barred_ = false; ///< an address of the peer is none that may be called
};

/// What every connection of ours has: HTTP/1.1, the proxy of outbound.hpp, no signals, quick end.
void apply_common(CURL* easy, const client_request& request, const client_options& options, char* message);
/// A result of libcurl in our words; `message` is its error buffer. `answering`: the head of an answer has come.
status curl_outcome(CURLcode code, const char* message, const std::string& url, bool answering = false);
/// The same, but it blames the proxy of the transfer where that has failed, and names a proxy that was not used.
status transfer_outcome(CURL* easy, CURLcode code, const char* message, const std::string& url, bool answering = false);
/// libcurl's global state, once.
void curl_ready();

} // namespace weir::http
