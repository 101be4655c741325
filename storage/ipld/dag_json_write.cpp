#include "storage/ipld/dag_json.hpp"
#include "storage/ipld/utf8.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

namespace weir::ipld {

namespace {

void put_text(std::string& out, std::string_view text) {
  constexpr char digits[] = "0123456789abcdef";
  out += '"';
  for (char c : text) {
    switch (c) {
    case '"':
      out += "\\\"";
      break;
    case '\\':
      out += "\\\\";
      break;
    case '\n':
      out += "\\n";
      break;
    case '\r':
      out += "\\r";
      break;
    case '\t':
      out += "\\t";
      break;
    default:
      if (static_cast<unsigned char>(c) < 0x20) {
        out += "\\u00";
        out += digits[c >> 4];
        out += digits[c & 15];
      } else {
        out += c;
      }
    }
  }
  out += '"';
}

std::string decimal(const integer& n) {
  if (!n.negative)
    return std::to_string(n.magnitude);
  // -1 - magnitude, which for the least one is -2^64.
  return n.magnitude == UINT64_MAX ? "-18446744073709551616" : "-" + std::to_string(n.magnitude + 1);
}

std::string replace_invalid_utf8(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const auto lead = static_cast<unsigned char>(text[0]);
    const auto character = text.substr(0, lead < 0x80 ? 1 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4);
    const bool valid = valid_utf8(character);
    out += valid ? character : "\xef\xbf\xbd";
    text.remove_prefix(valid ? character.size() : 1);
  }
  return out;
}

/// Formats as JavaScript and Go do: an exponent only below 1e-6 and from 1e21, and without a leading zero.
std::string float_text(double d) {
  const bool exponent = d != 0 && (std::abs(d) < 1e-6 || std::abs(d) >= 1e21);
  char buffer[64];
  std::string text{buffer, std::to_chars(buffer, buffer + sizeof buffer, d, std::chars_format::scientific).ptr};
  const auto e = text.find('e');
  if (exponent)
    return text[e + 2] == '0' ? text.erase(e + 2, 1) : text;
  const int whole_digits = std::stoi(text.substr(e + 1)) + 1;
  text.erase(e);
  std::erase_if(text, [](char c) { return c == '.' || c == '-'; });
  if (whole_digits < 1)
    text.insert(0, static_cast<std::size_t>(1 - whole_digits), '0');
  const auto point = static_cast<std::size_t>(std::max(whole_digits, 1));
  text.resize(std::max(text.size(), point + 1), '0'); // without a fraction it would read back as an integer
  return (std::signbit(d) ? "-" : "") + text.insert(point, ".");
}

status write_value(std::string& out, const value& v, std::size_t depth, bool lossy);

struct json_writer {
  std::string& out;
  std::size_t depth;
  bool lossy;

  status operator()(std::monostate) const { return put("null"); }
  status operator()(bool b) const { return put(b ? "true" : "false"); }
  status operator()(const integer& n) const { return put(decimal(n)); }
  status operator()(double d) const {
    if (!std::isfinite(d))
      return fail(errc::invalid_argument, "DAG-JSON does not allow NaN or infinities.");
    return put(float_text(d));
  }
  status operator()(const std::string& s) const {
    const bool valid = valid_utf8(s);
    if (!valid && !lossy)
      return fail(errc::invalid_argument, "A DAG-JSON string must be valid UTF-8.");
    put_text(out, valid ? s : replace_invalid_utf8(s));
    return {};
  }
  status operator()(const bytes& b) const {
    return put(R"({"/":{"bytes":")" + base_encode(multibase::base64, b) + R"("}})");
  }
  status operator()(const cid& c) const { return put(R"({"/":")" + c.text() + R"("})"); }
  status operator()(const list& l) const {
    out += '[';
    for (std::size_t i = 0; i < l.size(); ++i) {
      if (i > 0)
        out += ',';
      WEIR_CHECK(write_value(out, l[i], depth + 1, lossy));
    }
    return put("]");
  }
  status operator()(const map& m) const {
    if (!lossy && m.size() == 1 && m[0].first == "/")
      return fail(errc::invalid_argument, R"(A map whose only key is "/" would read back as a link or as bytes.)");
    std::vector<const map::value_type*> sorted;
    for (const auto& entry : m)
      sorted.push_back(&entry);
    std::sort(sorted.begin(), sorted.end(), [](auto* a, auto* b) { return a->first < b->first; });
    out += '{';
    for (std::size_t i = 0; i < sorted.size(); ++i) {
      if (i > 0 && sorted[i]->first == sorted[i - 1]->first)
        return fail(errc::invalid_argument, "A map has a duplicate key.", sorted[i]->first);
      if (i > 0)
        out += ',';
      WEIR_CHECK((*this)(sorted[i]->first));
      out += ':';
      WEIR_CHECK(write_value(out, sorted[i]->second, depth + 1, lossy));
    }
    return put("}");
  }

private:
  status put(std::string_view text) const {
    out += text;
    return {};
  }
};

status write_value(std::string& out, const value& v, std::size_t depth, bool lossy) {
  if (depth > max_depth)
    return fail(errc::too_large, "The value is nested too deeply.", {}, std::to_string(max_depth) + " levels");
  return std::visit(json_writer{out, depth, lossy}, v.is);
}

} // namespace

result<std::string> encode_dag_json(const value& v) {
  std::string out;
  WEIR_CHECK(write_value(out, v, 0, false));
  return out;
}

result<std::string> display_dag_json(const value& v) {
  std::string out;
  WEIR_CHECK(write_value(out, v, 0, true));
  return out;
}

} // namespace weir::ipld
