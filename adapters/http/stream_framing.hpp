#pragma once
// Follows the structure of a response body that has no length. A proxy or a pipe can turn a cut connection into a
// regular end, and a tar or a CAR that stops between two entries is valid. So the body itself must show the failure.
#include "adapters/http/headers.hpp"
#include "messages/types/bytes.hpp"

#include <cstdint>

namespace weir::http {

/// The response field that names the body's format: tar, car, records (numbered ones, as in a file stream), json or
/// html. A handler needs to set it only if the Content-Type does not tell the format.
inline constexpr const char* stream_format_field = "Weir-Stream";

class stream_framing {
public:
  /// The format of a response with these fields, as `stream_format_field` names it. Empty if it is unknown.
  static std::string_view format_of(const headers& fields);
  /// Nothing for an unknown format.
  static std::optional<stream_framing> of(std::string_view name);

  /// Takes the next bytes of the body.
  void advance(bytes_view data);
  /// Whether the body is an archive or a list of records that a reader could accept if it ended here.
  bool is_between_entries() const;
  /// Whether the body is certainly not whole. Always false for text.
  bool is_cut() const;
  /// Returns the bytes after which the body is invalid. They never change or complete a file or a block.
  std::string failure_suffix();

private:
  enum class format : std::uint8_t { tar, car, records, json, html };
  explicit stream_framing(format of_body) : format_{of_body} {}

  void read_record_header(std::uint8_t byte);
  void read_tar_header();
  std::string tar_failure_suffix();

  format format_;
  std::uint64_t data_left_ = 0;    ///< of the current entry
  std::uint64_t padding_left_ = 0; ///< after its data
  std::string header_;             ///< the part of the next entry's header that has passed
  std::string pax_records_;        ///< that apply to the next tar entry
  bool is_pax_entry_ = false, has_end_marker_ = false;
};

} // namespace weir::http
