#pragma once
// Contents together with their pieces and deals, as far as the caller may see them.
#include "actors/model/verdict/verdict_fields.hpp"
#include "node/operations/core/evidence.hpp"
#include "node/operations/core/pages.hpp"
#include "storage/records/groups/belongings.hpp"

#include <map>

namespace weir::api {

/// The fields of a deal that lists show. Cap'n Proto gets the whole deal.
struct deal_brief : deal {
  std::string check;
  void describe(schema::builder& f);
};

/// A path of a collection.
struct collection_path {
  std::string collection, name, path;
  void describe(schema::builder& f);
};

struct content_with_deals : content {
  std::vector<deal_brief> deals;
  std::vector<weir::cid> pieces;
  data_verdict verdict = data_verdict::in_progress;
  std::vector<collection_path> paths{}; ///< `deal_lookup::join` leaves it empty
  verdict_dates dates{};
  void describe(schema::builder& f);
};

/// A content in the response to a change. It has the fields of the record, with the verdict that its deals give.
struct assessed_content : content {
  data_verdict verdict = data_verdict::in_progress;
  verdict_dates dates{};

  static result<assessed_content> of(const context& c, content record);
  void describe(schema::builder& f);
};

/// Names one content.
struct content_request {
  std::string id;
  void describe(schema::builder& f) { f("id", id, "Content id."); }
};

/// errc::not_found also for another owner's content.
result<content> find_content(const caller& who, const records::reader& r, const std::string& id);

/// Replace a root or a label that names another owner's data with the neutral one. The operator sees all of them.
status hide_foreign_root(const caller& who, const records::reader& r, piece& p);
status hide_foreign_label(const caller& who, const records::reader& r, deal& d);

/// Looks up the deals and pieces of one response. Contents that share a piece share the lookup.
class deal_lookup {
public:
  /// Without a caller it returns every deal, for contents that the caller is already known to own.
  explicit deal_lookup(const records::reader& r, const caller& who = local_operator, const chain_evidence& chain = {});

  /// Pieces and deals have no owner. They are visible to the owners of the contents in them.
  result<bool> visible(const cid& piece) { return owned_ ? owned_->has(piece) : true; }
  result<bool> visible(const deal& d) { return owned_ ? owned_->has(d) : true; }
  /// The number of records that `visible` has read.
  std::size_t examined() const { return owned_ ? owned_->looked() : 0; }

  /// The visible deals of a piece, oldest first, with their real labels. The list lives as long as this object.
  result<const std::vector<deal_brief>*> of_piece(const cid& piece);
  /// The content with the deals that count for it: its own if it has its own terms, else those of its pieces.
  /// Their labels are those that the content's owner may see.
  result<content_with_deals> join(content c);
  /// Empty when there is no such content.
  result<std::vector<deal_brief>> of_content(const content_id& id);

private:
  const records::reader& records_;
  assessor assess_;
  std::optional<records::belongings> owned_;
  std::map<cid, std::vector<deal_brief>> deals_;
  std::map<std::pair<owner_id, std::string>, std::string> labels_; ///< what each owner is shown for a label
};

} // namespace weir::api
