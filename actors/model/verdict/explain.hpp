#pragma once
// Why is a content not yet safe, what happens next and when: in sentences,
// from one state of the records. A pure function of a reader; the HTTP API
// and `weir explain` show what it gives.
#include "actors/model/verdict/verdict.hpp"

#include <string>
#include <vector>

namespace weir {

struct piece_explanation {
  weir::piece piece;
  std::vector<deal> deals;           ///< good ones first
  std::vector<rejection> rejections; ///< of the last selection
};

struct explanation {
  weir::content content;
  data_verdict verdict = data_verdict::in_progress;
  verdict_dates dates;
  bool safe = false;                  ///< whether the verdict is `safe`
  std::vector<std::string> sentences; ///< how it stands
  std::string next;                   ///< what happens next
  epoch next_at = no_epoch;           ///< at the latest, if that is known
  std::vector<piece_explanation> pieces;
  std::string wait_reason{}; ///< set while it waits for other contents to share a fee; also one of `sentences`
};

/// errc::not_found when there is no such content. `core`: whether this node has
/// the role that packs contents and makes deals; without it nothing comes next.
result<explanation> explain(const records::reader& state, const content_id& id, epoch now, bool core = true,
                            const chain_evidence& chain = {});

} // namespace weir
