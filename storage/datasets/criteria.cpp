#include "storage/datasets/criteria.hpp"

#include "messages/types/text.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

namespace weir::datasets {

namespace {

bool is_criteria_word(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || c == '.' || c == '-'
         || c == '+';
}

/// Compares numbers by value and other texts without regard to ASCII case.
bool same_metric_value(const std::string& a, const std::string& b) {
  const auto x = parse_quantity(a), y = parse_quantity(b);
  return x && y ? *x == *y : ascii_lower(a) == ascii_lower(b);
}

} // namespace

std::optional<long double> parse_quantity(std::string_view text) {
  double number = 0;
  const auto [end, code] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (code != std::errc{} || !std::isfinite(number))
    return std::nullopt;
  const auto unit = ascii_lower(text.substr(static_cast<std::size_t>(end - text.data())));
  if (unit.empty())
    return number;
  const auto power = std::string_view{"kmgtpe"}.find(unit[0]);
  if (power == std::string_view::npos || (unit.substr(1) != "ib" && unit.substr(1) != "b"))
    return std::nullopt;
  return number * std::pow(unit.size() == 3 ? 1024.0L : 1000.0L, static_cast<long double>(power + 1));
}

class criteria::parser {
public:
  parser(std::string_view text, std::span<const std::string_view> known, std::vector<node>& nodes)
      : text_{text}, known_{known}, nodes_{nodes} {}

  status run() {
    if (at_end())
      return {};
    WEIR_CHECK(chain(kind::any, 0));
    return at_end() ? status{} : expected("`&&`, `||` or the end");
  }

private:
  bool at_end() {
    at_ = std::min(text_.find_first_not_of(" \t\r\n", at_), text_.size());
    return at_ == text_.size();
  }

  /// A keyword must not be the start of a longer word.
  bool take(std::string_view token) {
    if (at_end() || ascii_lower(text_.substr(at_, token.size())) != token)
      return false;
    const auto end = at_ + token.size();
    if (is_criteria_word(token.back()) && end < text_.size() && is_criteria_word(text_[end]))
      return false;
    at_ = end;
    return true;
  }

  std::string word() {
    const auto start = at_end() ? text_.size() : at_;
    while (at_ < text_.size() && is_criteria_word(text_[at_]))
      ++at_;
    return std::string{text_.substr(start, at_ - start)};
  }

  error problem(const std::string& what) const {
    return fail(errc::malformed, "The criteria are invalid at position " + std::to_string(at_ + 1) + ": " + what + ".",
                std::string{text_.substr(at_, 24)});
  }

  error expected(const std::string& what) const { return problem("expected " + what); }

  /// Parses operands that are joined by || (`any`) or && (`all`). Each rule leaves its result as the last node.
  status chain(kind is, std::size_t depth) {
    node joined{is};
    do {
      WEIR_CHECK(is == kind::any ? chain(kind::all, depth) : operand(depth));
      joined.operands.push_back(nodes_.size() - 1);
    } while (is == kind::any ? take("||") || take("or") : take("&&") || take("and"));
    if (joined.operands.size() > 1)
      nodes_.push_back(std::move(joined));
    return {};
  }

  status operand(std::size_t depth) {
    if (depth > max_criteria_depth)
      return problem("more than 32 levels are nested");
    if (take("!") || take("not")) {
      WEIR_CHECK(operand(depth + 1));
      nodes_.push_back({.is = kind::negation, .operands = {nodes_.size() - 1}});
      return {};
    }
    if (!take("("))
      return comparison();
    WEIR_CHECK(chain(kind::any, depth + 1));
    return take(")") ? status{} : expected("`)`");
  }

  result<std::string> name() {
    auto found = word();
    if (found.empty())
      return expected("the name of a metric, such as success_rate");
    if (found == "id")
      return std::string{"provider"};
    if (found.find('.') != std::string::npos || std::ranges::find(known_, found) != known_.end())
      return found;
    at_ -= found.size();
    std::string names;
    for (const auto known : known_)
      names.append(known).append(", ");
    return problem("there is no metric of this name. Use " + names + "or SOURCE.NAME");
  }

  status value(node& into) {
    const bool quoted = !at_end() && (text_[at_] == '"' || text_[at_] == '\'');
    const auto start = at_;
    std::string found;
    if (quoted) {
      const auto end = text_.find(text_[at_], at_ + 1);
      if (end == std::string_view::npos)
        return problem("the quoted text does not end");
      found = text_.substr(at_ + 1, end - at_ - 1);
      at_ = end + 1;
    } else if (found = word(); found.empty()) {
      return expected("a value");
    }
    const bool is_id = found.size() > 2 && (found.starts_with("f0") || found.starts_with("t0"));
    const bool is_warm_id = (found.starts_with("f410") || found.starts_with("t410")) && filecoin::parse_address(found);
    const bool wrong_id = into.name == "provider" && !(is_id && is_decimal(found.substr(2))) && !is_warm_id;
    if (wrong_id || (into.is >= kind::less && !parse_quantity(found))) {
      at_ = start;
      return expected(wrong_id ? "a provider id, such as f01234 or f410f…" : "a number");
    }
    into.values.push_back(into.name == "provider" ? "f" + found.substr(1) : found);
    return {};
  }

  status list(node& into) {
    if (!take("("))
      return expected("`(` and a list of values");
    do {
      WEIR_CHECK(value(into));
    } while (take(","));
    return take(")") ? status{} : expected("`,` or `)`");
  }

  status comparison() {
    static constexpr std::pair<std::string_view, kind> operators[] = {
        {"==", kind::in},  {"!=", kind::not_in}, {"<=", kind::less_equal}, {">=", kind::greater_equal},
        {"<", kind::less}, {">", kind::greater}, {"=", kind::in}};
    node made{kind::in};
    WEIR_TRY(made.name, name());
    const auto* found = std::ranges::find_if(operators, [this](const auto& op) { return take(op.first); });
    if (found != std::end(operators)) {
      made.is = found->second;
      WEIR_CHECK(value(made));
    } else if (take("not")) {
      made.is = kind::not_in;
      WEIR_CHECK(take("in") ? list(made) : expected("`in`"));
    } else if (take("in")) {
      WEIR_CHECK(list(made));
    } else {
      made.values = {"true"};
    }
    nodes_.push_back(std::move(made));
    return {};
  }

  std::string_view text_;
  std::span<const std::string_view> known_;
  std::vector<node>& nodes_;
  std::size_t at_ = 0;
};

result<criteria> criteria::parse(std::string_view text, std::span<const std::string_view> known) {
  if (text.size() > max_criteria_size)
    return fail(errc::too_large, "The criteria are longer than 8192 bytes.", std::to_string(text.size()));
  criteria made;
  WEIR_CHECK(parser(text, known, made.nodes_).run());
  return made;
}

bool criteria::holds(const node& n, const metric_lookup& lookup) const {
  const auto operand = [&](std::size_t i) { return holds(nodes_[i], lookup); };
  if (n.is == kind::all)
    return std::ranges::all_of(n.operands, operand);
  if (n.is == kind::any || n.is == kind::negation)
    return std::ranges::any_of(n.operands, operand) == (n.is == kind::any);
  const auto actual = lookup(n.name);
  if (!actual)
    return false;
  if (n.is == kind::in || n.is == kind::not_in)
    return std::ranges::any_of(n.values, [&](const auto& value) { return same_metric_value(*actual, value); })
           == (n.is == kind::in);
  const auto left = parse_quantity(*actual), right = parse_quantity(n.values[0]);
  if (!left || !right)
    return false;
  if (*left == *right)
    return n.is == kind::less_equal || n.is == kind::greater_equal;
  return (*left < *right) == (n.is == kind::less || n.is == kind::less_equal);
}

bool criteria::requires_named_provider(const node& n) const {
  const auto operand = [this](std::size_t i) { return requires_named_provider(nodes_[i]); };
  if (n.is == kind::all)
    return std::ranges::any_of(n.operands, operand);
  return n.is == kind::any ? std::ranges::all_of(n.operands, operand) : n.is == kind::in && n.name == "provider";
}

std::vector<std::string> criteria::names() const {
  std::vector<std::string> found;
  for (const auto& n : nodes_)
    if (!n.name.empty() && std::ranges::find(found, n.name) == found.end())
      found.push_back(n.name);
  return found;
}

std::vector<std::string> criteria::named_providers() const {
  std::vector<std::string> found;
  for (const auto& n : nodes_)
    if (n.name == "provider")
      found.insert(found.end(), n.values.begin(), n.values.end());
  return found;
}

} // namespace weir::datasets
