#pragma once
// Parses a multipart/form-data body (RFC 7578, RFC 2046 section 5.1) as it arrives, in pieces of any size.
// Memory: the header of one part and one boundary. Part data is passed on without being copied.
#include "adapters/http/headers.hpp"
#include "messages/types/bytes.hpp"
#include "messages/types/result.hpp"

#include <functional>

namespace weir::http {

inline constexpr std::size_t max_part_header = 32 << 10;

/// Returns the boundary of a multipart/form-data Content-Type. errc::invalid_argument for any other.
result<std::string> multipart_boundary(std::string_view content_type);

/// Returns a parameter of a header value such as `form-data; name="a"`, without its quotes.
std::optional<std::string> header_parameter(std::string_view value, std::string_view name);

/// `name` and `filename` come from the client as they are. They may contain "/" and "..".
struct multipart_part {
  std::string name;
  std::optional<std::string> filename;
  std::string media_type; ///< lower case, without parameters; empty if the part has none
  headers fields;
};

class multipart_parser {
public:
  /// An error of a callback stops the parser.
  struct callbacks {
    std::function<status(const multipart_part&)> begin;
    std::function<status(bytes_view)> data; ///< never empty, and valid during the call only
    std::function<status()> end;
  };

  multipart_parser(std::string_view boundary, callbacks to);

  /// Fails with errc::malformed, errc::too_large or the error of a callback, and then repeats that error.
  status feed(bytes_view data);
  /// errc::malformed if the closing boundary has not arrived.
  status finish() const;

private:
  enum class stage : std::uint8_t { preamble, boundary_line, header, body, epilogue };

  status read_body(std::string_view& input);
  status read_boundary_line(std::string_view& input);
  status read_header(std::string_view& input);
  status emit(std::string_view data) const;
  status begin_part();

  std::string delimiter_; ///< CRLF, two hyphens and the boundary
  callbacks to_;
  stage stage_ = stage::preamble;
  std::size_t matched_ = 2; ///< bytes of `delimiter_` at the end of the input so far; the first one needs no CRLF
  std::string line_;
  headers fields_;
  std::size_t header_bytes_ = 0;
  status state_;
};

} // namespace weir::http
