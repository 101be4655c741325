#include "adapters/http/stream_framing.hpp"

#include "messages/types/varint.hpp"
#include "storage/export/tar.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace weir::http {

namespace {

constexpr char pax_entry_type = 'x';
constexpr std::size_t max_pax_records = 1 << 20, max_record_header = 20;

std::uint64_t leading_number(std::string_view text, int base) {
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number, base);
  return number;
}

/// A file of 8 GiB or more has its size in a pax record, which has the form "LENGTH size=SIZE\n".
std::optional<std::uint64_t> size_in_pax(std::string_view records) {
  constexpr std::string_view key = " size=";
  for (std::uint64_t length = 0; (length = leading_number(records, 10)) != 0 && length <= records.size();
       records.remove_prefix(length))
    if (const auto rest = records.substr(std::min(records.find(' '), records.size())); rest.starts_with(key))
      return leading_number(rest.substr(key.size()), 10);
  return std::nullopt;
}

bytes_view take_front(bytes_view& data, std::uint64_t max) {
  const auto front = data.first(std::min<std::uint64_t>(max, data.size()));
  data = data.subspan(front.size());
  return front;
}

} // namespace

std::string_view stream_framing::format_of(const headers& fields) {
  if (const auto named = fields.get(stream_format_field))
    return *named;
  constexpr auto by_type =
      std::to_array<std::pair<std::string_view, std::string_view>>({{"application/x-tar", "tar"},
                                                                    {"application/vnd.ipld.car", "car"},
                                                                    {"application/json", "json"},
                                                                    {"application/x-ndjson", "json"},
                                                                    {"text/html", "html"}});
  const auto type = fields.get("Content-Type").value_or("");
  for (const auto& [media_type, name] : by_type)
    if (type.substr(0, type.find(';')) == media_type)
      return name;
  return {};
}

std::optional<stream_framing> stream_framing::of(std::string_view name) {
  constexpr auto names = std::to_array<std::string_view>({"tar", "car", "records", "json", "html"});
  const auto* found = std::ranges::find(names, name);
  if (found == names.end())
    return std::nullopt;
  return stream_framing{static_cast<format>(found - names.begin())};
}

void stream_framing::advance(bytes_view data) {
  while (!data.empty() && !has_end_marker_ && format_ != format::json && format_ != format::html) {
    if (data_left_ > 0) {
      const auto part = take_front(data, data_left_);
      data_left_ -= part.size();
      if (is_pax_entry_ && pax_records_.size() < max_pax_records)
        pax_records_ += as_text(part);
    } else if (padding_left_ > 0) {
      padding_left_ -= take_front(data, padding_left_).size();
    } else if (format_ != format::tar) {
      read_record_header(take_front(data, 1).front());
    } else {
      header_ += as_text(take_front(data, tar_block - header_.size()));
      if (header_.size() == tar_block)
        read_tar_header();
    }
  }
}

/// The header of a CAR section is its length. That of a numbered record is its number and its length.
void stream_framing::read_record_header(std::uint8_t byte) {
  if (header_.size() < max_record_header)
    header_ += static_cast<char>(byte);
  auto rest = as_bytes(header_);
  if (format_ == format::records && !take_varint(rest))
    return;
  if (const auto length = take_varint(rest)) {
    data_left_ = *length;
    header_.clear();
  }
}

void stream_framing::read_tar_header() {
  constexpr std::size_t size_at = 124, size_length = 12, type_at = 156;
  has_end_marker_ = header_.find_first_not_of('\0') == std::string::npos;
  data_left_ =
      size_in_pax(pax_records_).value_or(leading_number(std::string_view{header_}.substr(size_at, size_length), 8));
  padding_left_ = (tar_block - data_left_ % tar_block) % tar_block;
  is_pax_entry_ = header_[type_at] == pax_entry_type;
  pax_records_.clear();
  header_.clear();
}

bool stream_framing::is_between_entries() const {
  // Readers of tar overlook missing padding and a partial header.
  return format_ == format::tar ? data_left_ == 0 && !has_end_marker_
                                : format_ != format::json && format_ != format::html && !is_cut();
}

bool stream_framing::is_cut() const {
  return format_ == format::tar ? !has_end_marker_ : data_left_ > 0 || !header_.empty();
}

std::string stream_framing::failure_suffix() {
  const std::string message = "The response failed and is incomplete.";
  switch (format_) {
  case format::tar:
    return tar_failure_suffix();
  case format::car: // A section of 127 bytes. It has some of them, because Go reports a read of none as a regular end.
    return data_left_ > 0 ? "" : "\x7f" + message;
  case format::records: // an unfinished varint
    return data_left_ > 0 ? "" : "\x80";
  case format::json:
    return R"({"error":")" + message;
  case format::html:
    return "<p><strong>" + message + "</strong>";
  }
  return {};
}

/// Ends with a pax header whose records are missing. Unlike the header of a file, it makes tar create nothing.
std::string stream_framing::tar_failure_suffix() {
  if (data_left_ > 0)
    return {};
  bytes suffix(header_.empty() ? padding_left_ : tar_block - header_.size());
  advance(suffix);
  if (data_left_ == 0)
    add_tar_header(suffix, {static_cast<tar_entry::kind>(pax_entry_type), "download-failed", tar_block, {}});
  return std::string{as_text(suffix)};
}

} // namespace weir::http
