#include "actors/model/contents/entry_attributes.hpp"

#include "messages/types/text.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>

namespace weir::collections {

namespace {

constexpr std::string_view version_header = "x-weir-version", hold_header = "x-weir-legal-hold";
constexpr std::string_view governance_header = "x-weir-governance", compliance_header = "x-weir-compliance";
constexpr std::string_view tag_header = "x-weir-tag"; ///< one for each tag: its name, a tab and its value
constexpr std::string_view lead_header = "x-weir-chain-lead";
constexpr std::string_view replaced_header = "x-weir-replaced"; ///< the epoch, a space and the lead
constexpr std::string_view protected_header = "x-weir-protected", locked_copies_header = "x-weir-locked-copies";
constexpr std::string_view appended_header = "x-weir-appended", writer_header = "x-weir-writer";
constexpr std::string_view mode_header = "x-amz-meta-mode";
constexpr std::size_t version_id_digits = 16;
constexpr std::uint32_t permission_bits = 07777, file_type_bits = 0170000;
constexpr std::uint32_t regular_type = 0100000, folder_type = 0040000, symlink_type = 0120000;
constexpr std::uint32_t fifo_type = 0010000, s3fs_symlink = symlink_type | 0777;

template <class Number>
std::optional<Number> header_number(std::string_view text, int base) {
  Number value{};
  const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), value, base);
  return problem == std::errc{} && end == text.data() + text.size() ? std::optional{value} : std::nullopt;
}

std::string digits_in_base(std::uint64_t value, int base) {
  std::array<char, 24> digits{};
  return {digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), value, base).ptr};
}

/// An empty value only removes the header.
void replace_header(std::vector<entry_header>& headers, std::string_view name, std::string value) {
  std::erase_if(headers, [name](const entry_header& header) { return header.name == name; });
  if (!value.empty())
    headers.push_back({std::string{name}, std::move(value)});
}

bool is_tag_text(std::string_view text, std::ptrdiff_t max_characters) {
  return is_utf8(text) && std::ranges::none_of(text, [](unsigned char c) { return c < 0x20 || c == 0x7f; })
         && std::ranges::count_if(text, [](unsigned char c) { return (c & 0xc0) != 0x80; }) <= max_characters;
}

bool is_file_or_folder(std::uint32_t mode) {
  const auto type = mode & ~permission_bits;
  return type == regular_type || type == folder_type;
}

/// Reads `st_mode`, which rclone and Weir write in octal and s3fs in decimal. The file type tells the two apart. Modes
/// of pipes, sockets and devices are ignored.
std::optional<std::uint32_t> stored_mode(const std::vector<entry_header>& headers) {
  const auto text = header_of(headers, mode_header);
  if (const auto decimal = header_number<std::uint32_t>(text, 10); decimal && !text.starts_with('0')) {
    const bool has_uid = !header_of(headers, "x-amz-meta-uid").empty(); // s3fs always writes it
    // Older releases of s3fs leave the type out of a folder's mode.
    const bool is_bare_folder = has_uid && *decimal <= permission_bits
                                && header_of(headers, "content-type").starts_with("application/x-directory");
    if (is_file_or_folder(*decimal) || *decimal == s3fs_symlink || is_bare_folder)
      return decimal;
    if (has_uid && (*decimal & ~permission_bits) == fifo_type)
      return std::nullopt; // a pipe of s3fs, whose four digits would pass for permissions
  }
  const auto octal = header_number<std::uint32_t>(text, 8);
  const bool is_known =
      octal && (*octal <= permission_bits || is_file_or_folder(*octal) || (*octal & ~permission_bits) == symlink_type);
  return is_known ? octal : std::nullopt;
}

} // namespace

std::string_view header_of(const std::vector<entry_header>& headers, std::string_view name) {
  const auto found = std::ranges::find(headers, name, &entry_header::name);
  return found == headers.end() ? std::string_view{} : found->value;
}

bool is_internal_header(const entry_header& header) {
  return header.name.starts_with("x-weir-");
}

std::string version_id_of(const collection_entry& entry) {
  const auto id = header_of(entry.headers, version_header);
  return std::string{id.empty() ? null_version : id};
}

std::optional<std::uint64_t> sequence_in(std::string_view version_id) {
  if (version_id == null_version)
    return 0;
  const auto sequence = header_number<std::uint64_t>(version_id, 16);
  return version_id.size() == version_id_digits && sequence.value_or(0) != 0 ? sequence : std::nullopt;
}

void set_version_id(std::vector<entry_header>& headers, std::uint64_t sequence) {
  auto id = digits_in_base(sequence, 16);
  id.insert(0, version_id_digits - id.size(), '0');
  replace_header(headers, version_header, sequence == 0 ? std::string{} : id);
}

std::int64_t lead_when_written(const collection_entry& entry) {
  return header_number<std::int64_t>(header_of(entry.headers, lead_header), 10).value_or(0);
}

void record_writing(collection_entry& entry, const clock_reading& when) {
  const auto lead = when.lead_over(entry.modified);
  replace_header(entry.headers, lead_header, lead > clock_reading::tolerance_ms ? std::to_string(lead) : "");
  replace_header(entry.headers, replaced_header, {}); // a copy of an old version has these
  replace_header(entry.headers, protected_header, {});
  replace_header(entry.headers, appended_header, {});
  replace_header(entry.headers, writer_header, {});
}

replacement_head head_when_replaced(const entry_version& old) {
  const auto text = header_of(old.entry.headers, replaced_header);
  const auto space = text.find(' ');
  if (space == std::string_view::npos)
    return {};
  return {epoch{header_number<std::int64_t>(text.substr(0, space), 10).value_or(no_epoch.value)},
          header_number<std::int64_t>(text.substr(space + 1), 10).value_or(0)};
}

void record_replacement(entry_version& old, unix_ms time, const clock_reading& when) {
  old.replaced = time;
  const auto height = when.head ? when.now : no_epoch;
  replace_header(old.entry.headers, replaced_header,
                 when.has_chain ? std::to_string(height.value) + ' ' + std::to_string(when.lead_over(time)) : "");
}

void clear_replacement(entry_version& old) {
  record_replacement(old, {}, {});
  replace_header(old.entry.headers, protected_header, {});
}

unix_ms protected_until(const collection_entry& old) {
  return unix_ms{header_number<std::int64_t>(header_of(old.headers, protected_header), 10).value_or(0)};
}

void protect_from_rules(entry_version& old) {
  constexpr std::int64_t period_ms = 30LL * 86'400'000;
  replace_header(old.entry.headers, protected_header, std::to_string(old.replaced.value + period_ms));
}

bool protects_previous(const collection_entry& entry) {
  return !header_of(entry.headers, appended_header).empty();
}

void set_protects_previous(collection_entry& entry) {
  replace_header(entry.headers, appended_header, "1");
}

std::string_view writer_of(const collection_entry& entry) {
  return header_of(entry.headers, writer_header);
}

void set_writer(collection_entry& entry, const owner_id& user) {
  replace_header(entry.headers, writer_header, user.value);
}

version_lock lock_of(const std::vector<entry_header>& headers) {
  version_lock lock{.legal_hold = !header_of(headers, hold_header).empty()};
  for (const auto& [name, mode] :
       {std::pair{governance_header, lock_mode::governance}, std::pair{compliance_header, lock_mode::compliance}})
    if (const auto until = header_number<std::int64_t>(header_of(headers, name), 10)) {
      lock.mode = mode;
      lock.until = unix_ms{*until};
    }
  return lock;
}

version_lock default_lock_of(const collection_policy& policy, unix_ms written) {
  if (policy.default_lock == lock_mode::none)
    return {};
  using namespace std::chrono;
  const sys_time<milliseconds> start{milliseconds{written.value}};
  const auto day = floor<days>(start);
  const auto end = sys_days{year_month_day{day} + years{policy.lock_years}} + days{policy.lock_days} + (start - day);
  return {policy.default_lock, unix_ms{end.time_since_epoch().count()}};
}

void set_lock(std::vector<entry_header>& headers, const version_lock& lock) {
  const auto until = std::to_string(lock.until.value);
  replace_header(headers, governance_header, lock.mode == lock_mode::governance ? until : "");
  replace_header(headers, compliance_header, lock.mode == lock_mode::compliance ? until : "");
  replace_header(headers, hold_header, lock.legal_hold ? "on" : "");
}

std::optional<std::uint32_t> copies_when_locked(const collection_entry& entry) {
  return header_number<std::uint32_t>(header_of(entry.headers, locked_copies_header), 10);
}

void set_copies_when_locked(collection_entry& entry, std::optional<std::uint32_t> copies) {
  replace_header(entry.headers, locked_copies_header, copies ? std::to_string(*copies) : "");
}

bool is_retained(const collection_entry& entry, const clock_reading& now) {
  const auto lock = lock_of(entry.headers);
  return lock.mode != lock_mode::none
         && (now.awaits_chain() || lock.retains(unix_ms{now.time.value - now.gain_since(lead_when_written(entry))}));
}

status check_unlocked(const collection_entry& entry, const clock_reading& now, bool bypass_governance) {
  const auto lock = lock_of(entry.headers);
  if (lock.legal_hold)
    return fail(errc::forbidden, "A version of this file is under a legal hold. Lift the hold first.", entry.path);
  if (lock.mode == lock_mode::none || (bypass_governance && lock.mode == lock_mode::governance)
      || !is_retained(entry, now))
    return {};
  if (!lock.retains(now.time))
    return fail(errc::forbidden,
                "A version of this file is locked, and the chain does not confirm that its retention has ended. Check "
                "the node's clock and its connection to the chain.",
                entry.path);
  return fail(errc::forbidden,
              lock.mode == lock_mode::governance
                  ? "A version of this file is locked in governance mode. Wait until its retention ends, or have the "
                    "operator remove the lock."
                  : "A version of this file is locked in compliance mode. Wait until its retention ends.",
              entry.path);
}

std::vector<entry_tag> tags_of(const std::vector<entry_header>& headers) {
  std::vector<entry_tag> tags;
  for (const auto& [name, value] : headers)
    if (const auto tab = value.find('\t'); name == tag_header && tab != std::string::npos)
      tags.push_back({value.substr(0, tab), value.substr(tab + 1)});
  return tags;
}

void set_tags(std::vector<entry_header>& headers, const std::vector<entry_tag>& tags) {
  replace_header(headers, tag_header, {});
  for (const auto& tag : tags)
    headers.push_back({std::string{tag_header}, tag.name + '\t' + tag.value});
}

status check_tags(const std::vector<entry_tag>& tags, std::size_t max_count) {
  if (tags.size() > max_count)
    return fail(errc::invalid_argument, "There are too many tags.", std::to_string(tags.size()),
                std::to_string(max_count));
  for (const auto& tag : tags) {
    if (tag.name.empty() || !is_tag_text(tag.name, 128) || !is_tag_text(tag.value, 256))
      return fail(errc::invalid_argument,
                  "A tag's name has 1 to 128 characters and its value at most 256, without control characters.");
    if (std::ranges::count(tags, tag.name, &entry_tag::name) > 1)
      return fail(errc::invalid_argument, "Two tags have the same name.", tag.name);
  }
  return {};
}

file_mode mode_of(const std::vector<entry_header>& headers) {
  const auto mode = stored_mode(headers);
  if (!mode)
    return {};
  return {*mode & permission_bits, (*mode & file_type_bits) == symlink_type};
}

void set_mode(std::vector<entry_header>& headers, const file_mode& mode, bool is_folder) {
  if (!mode.permissions && !mode.symlink)
    return;
  const auto type = is_folder ? folder_type : regular_type;
  const auto permissions = mode.permissions.value_or(0777) & permission_bits;
  const auto digits = digits_in_base((mode.symlink ? symlink_type : type) | permissions, 8);
  const bool is_ambiguous = header_number<std::uint32_t>(digits, 10) == s3fs_symlink; // a folder with the mode 01471
  replace_header(headers, mode_header, is_ambiguous ? "0" + digits : digits);
}

} // namespace weir::collections
