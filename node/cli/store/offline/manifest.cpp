#include "node/cli/store/offline/manifest.hpp"

#include "adapters/json/writer.hpp"
#include "messages/types/safe_text.hpp"
#include "messages/types/text.hpp"
#include "messages/types/units.hpp"
#include "node/cli/store/offline/csv.hpp"
#include "node/config/document.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/pieces/piece_tree.hpp"
#include "storage/support/text_file.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <set>

namespace weir::cli {

namespace {

constexpr std::array<std::string_view, 5> columns{"payload_cid", "filename", "piece_cid", "payload_size", "piece_size"};
constexpr std::array<std::string_view, 5> members{"payloadCid", "file", "pieceCid", "carSize", "pieceSize"};
/// In the order of `columns`.
using texts = std::array<std::string, columns.size()>;

constexpr std::string_view manifest_file = "manifest";
constexpr std::size_t max_csv_row = 64 << 10;
constexpr std::size_t max_title_rows = 10;

/// Undoes a spreadsheet's number format: "1,024", "1 024", "1024.00". A size is whole, so three digits are a group.
std::string without_number_format(std::string text) {
  for (std::string_view zeros : {".0", ",0", ".00", ",00"})
    if (text.ends_with(zeros))
      text.erase(text.size() - zeros.size());
  for (std::string_view mark : {",", ".", " ", "'", "\u00A0", "\u202F", "\u2019"}) {
    auto digits = text;
    for (auto end = digits.size();
         end > 3 + mark.size() && digits.compare(end - 3 - mark.size(), mark.size(), mark) == 0; end -= 3 + mark.size())
      digits.erase(end - 3 - mark.size(), mark.size());
    if (is_decimal(digits))
      return digits;
  }
  return text;
}

result<std::uint64_t> size_of(std::string_view name, const std::string& text) {
  if (auto size = parse_size(without_number_format(text)))
    return size;
  const bool rounded = ascii_lower(text).find("e+") != text.npos;
  return fail(errc::malformed,
              std::string{name} + " must be a number of bytes."
                  + (rounded ? " A spreadsheet may have rounded it: format the column as text and save it again." : ""),
              text);
}

std::uint64_t padded_size(std::uint64_t given) {
  auto padded = given / commp::quad_size * (commp::quad_size + 1);
  return given % commp::quad_size == 0 && valid_piece_size(padded) ? padded : given;
}

result<manifest_entry> entry_of(const texts& t) {
  manifest_entry e;
  e.file = t[1];
  if (e.file.empty())
    return fail(errc::malformed, "The file name is empty.");
  WEIR_TRY(e.payload, cid::parse(t[0]));
  WEIR_TRY(auto piece, cid::parse(t[2]));
  WEIR_TRY(e.piece, to_piece_cid_v1(piece));
  WEIR_TRY(e.car_size, size_of(columns[3], t[3]));
  WEIR_TRY(e.piece_size, size_of(columns[4], t[4]));
  e.piece_size = padded_size(e.piece_size);
  if (!valid_piece_size(e.piece_size))
    return fail(errc::malformed, "piece_size must be a power of two.", t[4]);
  return e;
}

/// The index in `columns` of a CSV column or JSON member, in either spelling; "Piece CID" is piece_cid, too.
std::optional<std::size_t> column_called(std::string_view name) {
  auto folded = [](std::string_view text) {
    auto out = ascii_lower(trim_spaces(text));
    std::erase_if(out, [](char c) { return c == '_' || c == '-' || c == ' '; });
    return out;
  };
  const auto wanted = folded(name);
  for (std::size_t i = 0; i < columns.size(); ++i)
    if (wanted == folded(columns[i]) || wanted == folded(members[i]))
      return i;
  return std::nullopt;
}

/// Takes the lines of a manifest of either form.
class manifest_reader {
public:
  manifest_reader(std::function<status(const manifest_entry&)> take, std::function<void(const std::string&)> warn)
      : take_{std::move(take)}, warn_{std::move(warn)} {}

  status add_line(std::string_view line, std::size_t number) {
    const auto text = trim_spaces(line);
    if (!json_ && separator_ == 0 && (text.starts_with('{') || text.starts_with('[')))
      json_.emplace(manifest_file, [this](const json::value& v, std::size_t at) { return add_object(v, at); });
    if (json_)
      return json_->add_line(line, number);
    row_line_ = row_.empty() ? number : row_line_;
    row_ += line;
    if (row_.size() > max_csv_row)
      return located(
          fail(errc::too_large, "The row is too long, or a quote is not closed.", {}, std::to_string(max_csv_row)));
    if (separator_ != 0 && csv_row_continues(row_, separator_)) {
      row_ += '\n';
      return {};
    }
    return add_row(std::exchange(row_, {}));
  }

  status finish(const std::string& path) {
    WEIR_CHECK(json_ ? json_->finish() : add_row(row_));
    if (!json_ && separator_ == 0 && title_rows_ > 0)
      return no_header();
    return entries_ > 0 ? status{} : status{fail(errc::malformed, "The manifest lists no CARs.", path)};
  }

private:
  error located(error e) const { return at_line(std::move(e), row_line_, manifest_file); }
  error no_header() const {
    return located(
        fail(errc::malformed, "A manifest must begin with a header that names its columns: " + csv_head() + "."));
  }

  status add_row(const std::string& row) {
    if (trim_spaces(row).find_first_not_of(",;\t \"") == row.npos)
      return {};
    if (separator_ == 0)
      return find_header(row);
    auto fields = csv_fields(row, separator_);
    if (!fields)
      return located(fields.error());
    if (is_header(*fields)) // of manifests that were joined
      return read_header(*fields);
    while (fields->size() > header_.size() && fields->back().empty())
      fields->pop_back();
    if (fields->size() > header_.size() || fields->size() <= std::ranges::max(where_))
      return located(fail(errc::malformed, "The row and the header have different numbers of fields.",
                          std::to_string(fields->size()), std::to_string(header_.size())));
    texts t;
    for (std::size_t i = 0; i < t.size(); ++i)
      t[i] = (*fields)[where_[i]];
    return add_entry(t);
  }

  static bool is_header(const std::vector<std::string>& fields) {
    return std::ranges::count_if(fields, [](const auto& name) { return column_called(name).has_value(); }) >= 2;
  }

  status find_header(const std::string& row) {
    bool has_cid = false;
    for (char separator : {',', ';', '\t', '|'}) {
      const auto fields = csv_fields(row, separator).value_or({});
      if (is_header(fields)) {
        separator_ = separator;
        return read_header(fields);
      }
      has_cid = has_cid || std::ranges::any_of(fields, [](const auto& f) { return cid::parse(f).ok(); });
    }
    if (has_cid || ++title_rows_ > max_title_rows)
      return no_header();
    warn("Line " + std::to_string(row_line_) + " of the manifest comes before the header and is read as a title.");
    return {};
  }

  status read_header(const std::vector<std::string>& names) {
    header_ = names;
    where_.fill(names.size());
    for (std::size_t at = 0; at < names.size(); ++at) {
      const auto column = column_called(names[at]);
      // Of "filename" and "file", the documented name is the column and the other is an extra one.
      const bool extra = !column || (names[at] != columns[*column] && std::ranges::count(names, columns[*column]) > 0);
      if (extra)
        unused(names[at].empty() ? "number " + std::to_string(at + 1) : "'" + names[at] + "'");
      else if (std::exchange(where_[*column], at) != names.size())
        return located(fail(errc::malformed, "The header names a column twice.", names[at]));
    }
    for (std::size_t i = 0; i < columns.size(); ++i)
      if (where_[i] == names.size())
        return located(fail(errc::malformed, "The header lacks a column.", std::string{columns[i]}));
    return {};
  }

  status add_object(const json::value& object, std::size_t line) {
    row_line_ = line;
    texts t;
    for (std::size_t i = 0; i < t.size(); ++i)
      t[i] = object[members[i]].string();
    for (const auto& [name, member] : object.members)
      if (const auto column = column_called(name); column && t[*column].empty())
        t[*column] = member.string();
      else if (std::ranges::find(members, name) == members.end())
        unused("'" + name + "'");
    for (std::size_t i = 0; i < t.size(); ++i)
      if (t[i].empty())
        return located(fail(errc::malformed, "The object lacks a field.", std::string{members[i]}));
    return add_entry(t);
  }

  status add_entry(const texts& t) {
    const auto entry = entry_of(t);
    ++entries_;
    return entry ? take_(*entry) : located(entry.error());
  }

  void unused(const std::string& column) {
    constexpr std::size_t max_warnings = 20;
    if (unused_.size() < max_warnings && unused_.insert(column).second)
      warn("Column " + column + " of the manifest is not checked.");
  }
  void warn(const std::string& text) const {
    if (warn_)
      warn_(text);
  }

  std::function<status(const manifest_entry&)> take_;
  std::function<void(const std::string&)> warn_;
  std::optional<json::object_splitter> json_;
  char separator_ = 0; ///< 0 until the header is read
  std::vector<std::string> header_;
  std::array<std::size_t, columns.size()> where_{}; ///< the field of each of `columns`
  std::set<std::string> unused_;
  std::string row_; ///< the lines so far of a row with a line break in a field
  std::size_t row_line_ = 0, title_rows_ = 0, entries_ = 0;
};

/// The name without its accented letters, whether they are composed or, as macOS stores them, decomposed.
std::string without_accented_letters(std::string_view name) {
  std::string out;
  for (char c : name)
    if ((c == '\xCC' || c == '\xCD') && !out.empty()) // a combining mark
      out.pop_back();
    else if (static_cast<unsigned char>(c) < 0x80)
      out += c;
  return out;
}

/// The file beside `missing` that has this size and the same name in another Unicode form, or else `missing`.
std::filesystem::path in_other_unicode_form(const std::filesystem::path& missing, std::uint64_t size) {
  const auto name = missing.filename().string();
  const auto wanted = without_accented_letters(name);
  auto decomposed = [](const std::string& text) { return text.find_first_of("\xCC\xCD") != text.npos; };
  std::error_code failed;
  if (wanted == name || exists(missing, failed))
    return missing;
  for (std::filesystem::directory_iterator at{missing.parent_path() / ".", failed}, end; !failed && at != end;
       at.increment(failed)) {
    const auto other = at->path().filename().string();
    if (std::error_code ignored; decomposed(other) != decomposed(name) && other != wanted
                                 && without_accented_letters(other) == wanted && at->file_size(ignored) == size)
      return at->path();
  }
  return missing;
}

} // namespace

std::string csv_head() {
  std::string out;
  for (auto name : columns)
    out += (out.empty() ? "" : ",") + std::string{name};
  return out;
}

result<std::string> csv_line(const manifest_entry& e) {
  WEIR_TRY(auto name, csv_file_name(e.file));
  return e.payload.text() + ',' + name + ',' + e.piece.text() + ',' + std::to_string(e.car_size) + ','
         + std::to_string(e.piece_size);
}

std::string json_line(const manifest_entry& e) {
  json::writer w;
  w.begin_object().member("file", e.file).member("payloadCid", e.payload.text()).member("pieceCid", e.piece.text());
  w.member("carSize", e.car_size).member("pieceSize", e.piece_size).end_object();
  return escape_controls_in_json(w.take());
}

std::filesystem::path find_car(const std::filesystem::path& folder, const manifest_entry& e) {
  // A spreadsheet on Windows saves names in Latin-1, and people there write backslashes.
  auto portable = is_utf8(e.file) ? e.file : latin1_to_utf8(e.file);
  std::ranges::replace(portable, '\\', '/');
  for (const auto& name : {portable, e.payload.text() + ".car", e.piece.text() + ".car", e.piece.text()})
    if (std::error_code ignored; !exists(folder / e.file, ignored) && exists(folder / name, ignored))
      return folder / name;
  return in_other_unicode_form(folder / e.file, e.car_size);
}

status each_entry(const std::string& path, const std::function<status(const manifest_entry&)>& take,
                  const std::function<void(const std::string&)>& warn) {
  manifest_reader reader{take, warn};
  WEIR_CHECK(each_text_line(path, json::max_text,
                            [&](std::string_view line, std::size_t number) { return reader.add_line(line, number); }));
  return reader.finish(path);
}

} // namespace weir::cli
