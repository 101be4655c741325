#pragma once
// The risks of a piece for which an alert was raised. The summary counts from these records, so that it reads no
// contents. A verdict does not depend on them: it is computed from the deals (copy_inspector.hpp).
#include "storage/records/reader.hpp"

namespace weir {

enum class risk_cause : std::uint8_t { renewal, retrieval, unread };

inline const char* to_string(risk_cause cause) {
  return cause == risk_cause::renewal ? "renewal" : cause == risk_cause::retrieval ? "retrieval" : "unread";
}

/// The contents of one owner in one piece that are at risk for one cause.
struct owner_risk {
  owner_id owner;
  risk_cause cause = risk_cause::renewal;
  weir::problem problem;
  content_id example;
  std::string name; ///< of the example
  std::uint64_t contents = 0;
  /// Those of them that are safe by their own records, and their size. A split content counts in one piece.
  std::uint64_t safe_contents = 0, safe_bytes = 0;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("owner", s.owner);
    v("cause", s.cause);
    v("problem", s.problem);
    v("example", s.example);
    v("name", s.name);
    v("contents", s.contents);
    v("safeContents", s.safe_contents);
    v("safeBytes", s.safe_bytes);
  }
};

/// Exists while the piece has a risk. Key: piece.
struct piece_risk {
  static constexpr std::uint32_t version = 1;
  cid piece;
  epoch at = no_epoch; ///< of the last change
  std::vector<owner_risk> owners{};

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("piece", s.piece);
    v("at", s.at);
    v("owners", s.owners);
  }
};

namespace records {

template <>
inline constexpr std::uint64_t enum_size<risk_cause> = static_cast<std::uint64_t>(risk_cause::unread) + 1;

template <>
struct table_of<piece_risk> {
  static constexpr table_id id = table_id::piece_risks;
  using key_type = cid;
  static key_type key(const piece_risk& r) { return r.piece; }
  static std::string encoded_key(const piece_risk& r) { return encode_key(r.piece); }
};

} // namespace records

} // namespace weir
