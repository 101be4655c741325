#pragma once
// What two members send each other for a relayed request. It goes in steps, one at a time.
#include "messages/types/collections.hpp"

namespace weir::api {

inline constexpr const char* relay_method = "uploads.relay";
/// The sender stops reading from its client when this much waits for the next step.
inline constexpr std::size_t relay_step_size = 1 << 20;

struct relay_step {
  static constexpr std::uint32_t version = 1;
  std::string id; ///< the same in all steps of a request
  std::string data{};
  bool is_last = false, is_cancelled = false;
  // The rest is only in the first step.
  std::string verb{}, target{}, host{}, client{};
  std::vector<entry_header> headers{};
  bool is_s3 = false, has_body = false, has_length = false;
  std::uint64_t length = 0;
  revision head{}; ///< the sender's, so that its caller's credential is known

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("id", s.id);
    v("data", s.data);
    v("isLast", s.is_last);
    v("isCancelled", s.is_cancelled);
    v("verb", s.verb);
    v("target", s.target);
    v("host", s.host);
    v("client", s.client);
    v("headers", s.headers);
    v("isS3", s.is_s3);
    v("hasBody", s.has_body);
    v("hasLength", s.has_length);
    v("length", s.length);
    v("head", s.head);
  }
};

struct relay_reply {
  static constexpr std::uint32_t version = 1;
  std::uint32_t status = 0; ///< 0 asks for the next step
  std::vector<entry_header> headers{};
  std::string body{};
  revision head{}; ///< the home's, so that the client reads its own write

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("status", s.status);
    v("headers", s.headers);
    v("body", s.body);
    v("head", s.head);
  }
};

} // namespace weir::api
