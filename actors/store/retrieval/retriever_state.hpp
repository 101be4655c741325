#pragma once
// The retriever's logic (internal to actors/store/retrieval; see retriever.hpp).
#include "actors/store/piece_reader/block_offsets_loader.hpp"
#include "actors/store/piece_reader/provider_sources.hpp"
#include "actors/store/retrieval/download_plan.hpp"
#include "actors/store/retrieval/read_ahead.hpp"
#include "actors/store/retrieval/retrieval_queue.hpp"
#include "actors/store/retrieval/retriever.hpp"
#include "actors/store/retrieval/segment_scans.hpp"
#include "messages/actors/attributes.hpp"
#include "messages/actors/block_reads.hpp"
#include "storage/ipld/links.hpp"
#include "storage/unixfs/tree_reader.hpp"

#include <algorithm>
#include <deque>
#include <map>
#include <set>

#include <caf/actor_clock.hpp>
#include <caf/typed_response_promise.hpp>

namespace weir {

/// A DAG on its way out as a CAR.
struct dag_reading {
  explicit dag_reading(const cid& root) : walk{root} {}

  /// The next part; on an error it can be called again, and goes on.
  status step(const read_dag& wanted, block_source& source);

  dag_walk walk;
  std::shared_ptr<bytes> car; ///< of the part under way
  bytes block;
  std::uint64_t bytes_read = 0;
  bool begun = false, done = false;
};

/// A page of a folder while it is being listed.
struct folder_page {
  folder_page(const list_folder& wanted, const cid& folder)
      : folder{folder}, after{wanted.after}, left{std::clamp<std::size_t>(wanted.limit, 1, 10'000)} {}

  /// Some more of it; after an error it can be called again, and goes on.
  status step(block_source& source, const block_index& index);

  cid folder;
  std::string after;                         ///< the last name that was found
  std::size_t left;                          ///< entries to come, at most
  std::vector<unixfs::directory_link> names; ///< found, and from `looked` on not yet looked at
  std::size_t looked = 0;
  bool done = false;
  std::vector<directory_entry> entries;

private:
  status find_names(block_source& source);

  /// A long page is probably part of a walk over the whole folder.
  bool wants_shards_ = left >= 500;
  bool lacked_node_ = false;
};

/// Attributes while they are read, in the same way.
struct attributes_page {
  explicit attributes_page(const read_attributes& wanted) : of{wanted.of} {}

  status step(block_source& source, const block_index& index);

  std::vector<cid> of;
  bool done = false;
  std::vector<file_attributes> entries; ///< of the first ones
};

/// It says `wake` to itself between the parts of what takes long, and others are heard in between.
using retriever_impl = retriever_actor::extend<caf::reacts_to<atom::wake>>;

struct retriever_state {
  explicit retriever_state(retriever_impl::pointer self) : self{self} {}

  static constexpr std::size_t read_cache_bytes = 16 << 20;

  struct open_one {
    content what;
    directory_entry entry;
    read_from from = read_from::local_or_provider;
    block_cache cache{read_cache_bytes};
    std::shared_ptr<download_plan> plan; ///< null if the read may not use providers
    std::unique_ptr<read_source> source;
    std::shared_ptr<piece_reader> reader; ///< of the blocks that the plan does not bring; made on demand
    std::string member;                   ///< of the cluster, which gave the last block
    std::unique_ptr<dag_reading> dag;     ///< once it was begun
    bool closed = false;                  ///< nobody waits for it any more
    caf::actor_clock::time_point touched; ///< when something was last read
  };
  using read_ptr = std::shared_ptr<open_one>;
  using attempt = std::function<status()>;
  using finish = std::function<void(const status&)>;

  caf::typed_response_promise<read_ticket> open(const open_read& wanted);
  /// What takes long is read in parts: a page of a folder, attributes.
  template <class Page, class Answer>
  void go_on(const read_ptr& r, const std::shared_ptr<Page>& page, const Answer& answer);
  caf::typed_response_promise<std::vector<directory_entry>> list(const list_folder& wanted);
  caf::typed_response_promise<std::vector<file_attributes>> read(const read_attributes& wanted);
  caf::typed_response_promise<dag_part> read(const read_dag& wanted);
  void close(const close_read& which);

  struct running_step;
  caf::typed_response_promise<nothing> run(const run_read_step& request);
  void try_step(const std::shared_ptr<running_step>& running);

  /// Does `what`; when a block is missing, fetches it and does it again.
  void with_blocks(read_ptr r, attempt what, finish done);
  void fetch(read_ptr r, const cid& block, bool damaged, finish done);
  /// Whether a block that the read lacks may be fetched. The copies of other members count as local ones.
  bool may_fetch(const open_one& r) const;
  /// Whether the node has a network or a vault.
  bool has_sources() const;
  /// Returns false if the read's plan does not bring the block.
  bool fetch_planned(const read_ptr& r, const cid& block, const finish& done);
  void fetch_from_providers(const read_ptr& r, const cid& block, bool damaged, const finish& done);
  piece_reader& reader_of(open_one& r);
  /// The places of the block in pieces that have a provider.
  result<std::vector<block_place>> remote_places(const cid& block);
  /// `providers` replaces those of the records, unless it is empty.
  void read_block(const read_ptr& r, const cid& block, bool damaged, std::vector<block_place> places,
                  const finish& done, std::vector<provider_endpoint> providers = {});
  struct offset_search;
  using search_ptr = std::shared_ptr<offset_search>;
  void fetch_by_scan(const read_ptr& r, const cid& block, bool damaged, const finish& done);
  /// Indexes the encrypted pieces among the segments, from `next` on. Only other segments have to be scanned.
  void load_offsets(const search_ptr& search, std::size_t next);
  void continue_search(const search_ptr& search);
  void advance_scan(const search_ptr& search, const scan_ptr& scan);
  range_read_ahead::ports read_ahead_ports();
  plan_context make_plan_context();
  /// Calls `work` after the messages that wait, which keeps the stack flat.
  void post(std::function<void()> work);
  result<read_ptr> find(std::uint64_t number) const;
  status make_room(const owner_id& who);
  read_ptr make_read(const content& c, read_from from);

  static constexpr const char* name = "retriever";
  retriever_impl::pointer self;
  domain d;
  retriever_parts parts;
  content_options options;
  std::unique_ptr<block_index> index;
  std::unique_ptr<copy_reader> copies;
  unixfs::folder_cache folders;
  /// Folder nodes from providers. Every read of an offloaded file passes through them, and `folders` has only large
  /// ones.
  block_cache fetched_folders{16 << 20};
  plan_context plans;
  std::map<std::uint64_t, read_ptr> reads;
  retrieval_queue retrievals;
  range_read_ahead read_ahead{read_ahead_ports()};
  segment_scans scans;
  std::unique_ptr<block_offsets_loader> offsets;
  std::deque<std::function<void()>> later; ///< one for each `wake` on its way
  std::uint64_t last = 0;
};

} // namespace weir
