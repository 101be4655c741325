#pragma once
// Computes the response to one authorized request from blocks: resolves the path, chooses the representation, and
// produces the body part by part. It knows no socket. One thread uses it at a time.
#include "adapters/gateway/backend.hpp"
#include "adapters/gateway/body.hpp"
#include "adapters/gateway/request.hpp"
#include "storage/export/dag_expectation.hpp"
#include "storage/unixfs/tree_reader.hpp"

namespace weir::gateway {

/// What the request's URL stands for, and how the response may be cached.
struct content_target {
  cid root;
  std::string path;                                   ///< below `root`
  std::string site_path;                              ///< the start of `path` that a name resolved to
  std::string name;                                   ///< of the root; its extension gives the type of a single file
  bool local = true;                                  ///< false if the root is offloaded
  bool from_network = false;                          ///< the node does not keep the root
  block_filter filter;                                ///< may be null
  decltype(backend::is_denied) is_denied;             ///< may be null
  bool inline_only = false;                           ///< only identity blocks may be read
  bool is_public = false;                             ///< pages may run scripts and load resources
  bool shared_caches = false;                         ///< caches other than the client's own may store the response
  std::optional<std::uint32_t> ttl_s;                 ///< set if the URL has a mutable name
  std::int64_t now_s = 0;                             ///< Unix time, for tar entries without their own
  decltype(backend::on_public_block) on_public_block; ///< may be null
};

/// The error of a 410.
error denied_content(const cid& block);

class responder {
public:
  responder(request r, content_target target);
  responder(const responder&) = delete;
  responder& operator=(const responder&) = delete;

  /// The first success fills `plan` and, if there is a body, the first `part`. Each later one fills the next part.
  /// After an error of `blocks` it can be called again, and continues.
  status step(block_source& blocks);
  /// Whether the last step failed on a block that could not be read.
  bool lacked_block() const { return source_.failed; }
  /// Whether the last step failed on a block of the denylist.
  bool met_denied_block() const { return source_.denied; }

  response_plan plan;
  body_part part; ///< the caller resets it between steps

private:
  /// A source that outlives the steps, as file readers need. It forwards to the source of the current step.
  class step_source : public block_source, public dag_expectation {
  public:
    void expect(std::span<const cid> ids) override;
    void expect_dag(const cid& root) override;
    /// Fails, and sets `denied`, if the denylist has the block or the path below it.
    status check_not_denied(const cid& id, std::string_view path);

    block_source* current = nullptr; ///< null: only identity blocks can be read
    block_filter filter;
    decltype(backend::is_denied) is_denied;
    cid cached_id; ///< the target's block, which planning reads several times
    http::owned_bytes cached;
    bool failed = false, denied = false;

  private:
    status read(const cid& id, bytes& out) override;
  };

  /// Whether the error says that a path does not exist, and not that a block is unavailable.
  bool is_missing(const error& e) const {
    return !source_.failed && (e.code == errc::not_found || e.code == errc::invalid_path);
  }

  result<response_plan> make_plan();
  /// Returns the website's `_redirects` file, or nothing if it has none.
  result<std::string> read_redirects();
  /// Applies `_redirects` to a path that does not exist. Returns `missing` if no rule matches.
  result<response_plan> plan_redirect(const error& missing);
  result<response_plan> plan_unixfs(const unixfs::node_info& node);
  result<response_plan> plan_folder();
  result<response_plan> plan_file(const cid& file, std::string_view name);
  result<response_plan> plan_codec(format native);
  response_plan plan_car();
  response_plan plan_tar();
  /// For a body of unknown length.
  response_plan plan_stream(const std::string& etag, std::string_view type, http::headers fields,
                            body_producer body) const;
  http::headers common_fields(bool generated_page = false) const;
  /// Adds the headers of a response in `request_.wanted` or the block's own codec.
  http::headers format_fields(std::string_view extension, bool attachment) const;

  request request_;
  content_target target_;
  path_resolver path_;
  step_source source_;
  bool planned_ = false;
  int rewrite_status_ = 0; ///< set once `_redirects` has replaced the path
};

} // namespace weir::gateway
