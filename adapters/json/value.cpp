#include "adapters/json/value.hpp"

#include "adapters/json/external.hpp"
#include "adapters/json/syntax.hpp"
#include "adapters/json/writer.hpp"

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>

namespace weir::json {

namespace {

void sort_and_keep_last(std::vector<member>& members) {
  std::stable_sort(members.begin(), members.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  auto kept =
      std::unique(members.rbegin(), members.rend(), [](const auto& a, const auto& b) { return a.first == b.first; });
  members.erase(members.begin(), kept.base());
}

/// Builds the tree from the library's events.
class builder : public nlohmann::json_sax<nlohmann::json> {
public:
  explicit builder(bool external) : external_{external} {}

  bool null() override { return put({}); }
  bool boolean(bool b) override { return put({value::kind::boolean, b, {}, {}, {}}); }
  bool number_integer(std::int64_t n) override { return number(std::to_string(n)); }
  bool number_unsigned(std::uint64_t n) override { return number(std::to_string(n)); }
  bool number_float(double, const std::string& digits) override { return number(digits); }
  bool string(std::string& s) override { return put({value::kind::string, false, std::move(s), {}, {}}); }
  bool binary(nlohmann::json::binary_t&) override { return false; }
  bool start_object(std::size_t) override { return open(value::kind::object); }
  bool start_array(std::size_t) override { return open(value::kind::array); }
  bool end_object() override {
    if (external_)
      sort_and_keep_last(stack_.back().members);
    return (external_ || names_differ()) && close();
  }
  bool end_array() override { return close(); }

  bool key(std::string& name) override {
    stack_.back().members.emplace_back(std::move(name), value{});
    return true;
  }

  bool parse_error(std::size_t position, const std::string&, const nlohmann::detail::exception&) override {
    syntax_error_ = position;
    if (problem_.code == errc::none)
      problem_ = fail(errc::malformed, "This is not valid JSON.", "at byte " + std::to_string(position));
    return false;
  }

  value root_;
  std::optional<std::size_t> syntax_error_;
  error problem_{errc::none, {}, {}, {}};

private:
  bool number(std::string digits) { return put({value::kind::number, false, std::move(digits), {}, {}}); }

  bool open(value::kind type) {
    if (auto limit = external_ ? max_external_depth : max_depth; stack_.size() >= limit) {
      problem_ = fail(errc::too_large, "The JSON is nested too deeply.", {}, std::to_string(limit));
      return false;
    }
    stack_.push_back({type, false, {}, {}, {}});
    return true;
  }

  /// Looked at once for all: a stranger's object may have 100,000 members.
  bool names_differ() {
    std::vector<std::string_view> names;
    for (const auto& [name, member] : stack_.back().members)
      names.emplace_back(name);
    std::sort(names.begin(), names.end());
    auto twice = std::adjacent_find(names.begin(), names.end());
    if (twice == names.end())
      return true;
    problem_ = fail(errc::malformed, "A member of the JSON object is named twice.", std::string{*twice});
    return false;
  }

  bool close() {
    auto done = std::move(stack_.back());
    stack_.pop_back();
    return put(std::move(done));
  }

  bool put(value v) {
    if (external_ && ++values_ > max_external_values) {
      problem_ = fail(errc::too_large, "The JSON has too many values.", {}, std::to_string(max_external_values));
      return false;
    }
    if (stack_.empty())
      root_ = std::move(v);
    else if (stack_.back().type == value::kind::array)
      stack_.back().items.push_back(std::move(v));
    else
      stack_.back().members.back().second = std::move(v);
    return true;
  }

  std::vector<value> stack_;
  bool external_;
  std::size_t values_ = 0;
};

result<value> parse_with(builder b, std::string_view text) {
  bool good = nlohmann::json::sax_parse(text.begin(), text.end(), &b);
  if (!good)
    return b.problem_.code == errc::none ? fail(errc::malformed, "This is not valid JSON.") : std::move(b.problem_);
  return std::move(b.root_);
}

template <class T>
std::optional<T> whole_number(const value& v) {
  if (v.type != value::kind::number)
    return std::nullopt;
  T out{};
  const auto* last = v.text.data() + v.text.size() - (v.text.ends_with(".0") ? 2 : 0); // as Python writes a float
  auto [end, wrong] = std::from_chars(v.text.data(), last, out);
  if (wrong != std::errc{} || end != last)
    return std::nullopt;
  return out;
}

void write(writer& w, const value& v) {
  switch (v.type) {
  case value::kind::null:
    w.null();
    break;
  case value::kind::boolean:
    w.value(v.flag);
    break;
  case value::kind::number:
    w.raw(v.text);
    break;
  case value::kind::string:
    w.value(v.text);
    break;
  case value::kind::array:
    w.begin_array();
    for (const auto& item : v.items)
      write(w, item);
    w.end_array();
    break;
  case value::kind::object:
    w.begin_object();
    for (const auto& [name, member] : v.members) {
      w.key(name);
      write(w, member);
    }
    w.end_object();
    break;
  }
}

} // namespace

const value* find_member(const value& object, std::string_view name) {
  const auto& members = object.members;
  auto i = std::find_if(members.begin(), members.end(), [name](const auto& m) { return m.first == name; });
  return i == members.end() ? nullptr : &i->second;
}

const value& value::operator[](std::string_view name) const {
  static const value none;
  const auto* found = find_member(*this, name);
  return found ? *found : none;
}

std::string value::string() const {
  if (type == kind::boolean)
    return flag ? "true" : "false";
  return text;
}

std::optional<std::uint64_t> value::u64() const {
  return whole_number<std::uint64_t>(*this);
}

std::optional<std::int64_t> value::i64() const {
  return whole_number<std::int64_t>(*this);
}

std::optional<std::uint64_t> strict_u64(const value& number) {
  return number.text.ends_with(".0") ? std::nullopt : number.u64();
}

std::optional<std::int64_t> strict_i64(const value& number) {
  return number.text.ends_with(".0") ? std::nullopt : number.i64();
}

double value::number() const {
  double out = 0;
  if (type == kind::number)
    std::from_chars(text.data(), text.data() + text.size(), out);
  return out;
}

std::string value::dump() const {
  writer w;
  write(w, *this);
  return w.take();
}

result<value> parse(std::string_view text) {
  if (text.size() > max_text)
    return fail(errc::too_large, "The JSON is too large.", std::to_string(text.size()), std::to_string(max_text));
  return parse_with(builder{false}, text);
}

std::optional<std::size_t> find_syntax_error(std::string_view text) {
  builder b{false};
  if (text.size() <= max_text)
    nlohmann::json::sax_parse(text.begin(), text.end(), &b);
  return b.syntax_error_;
}

result<value> parse_external(std::string_view text) {
  return parse_with(builder{true}, text);
}

} // namespace weir::json
