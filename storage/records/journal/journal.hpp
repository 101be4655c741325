#pragma once
// The journal: every transaction in the order of its revision (internal to
// storage/records). It is the store's only log: what is in it is committed, and
// what the records lost in a crash is written to them again from here.
//
// It lies in files that are named by their first revision. Entries are only
// appended; whole files go when nobody needs their revisions any more. See
// journal_entry.hpp for what is in them.
//
// One thread at a time appends, and one at a time rewrites; any thread may read.
#include "storage/records/journal/journal_reader.hpp"
#include "storage/records/journal/sync_mark.hpp"

#include <array>
#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <set>

namespace weir::records {

class journal {
public:
  /// Opens what is in the folder and cuts off what a power cut tore; an empty
  /// one begins behind `applied`, the newest revision that the records have.
  /// With a `mark`, it keeps the newest acknowledged revision in that file. errc::corrupt, with nothing cut off, if
  /// neither the records nor the journal have that revision, or if the journal is missing.
  static result<std::unique_ptr<journal>> open(std::filesystem::path folder, revision applied, std::size_t file_size,
                                               const std::filesystem::path& mark = {});
  ~journal();
  journal(const journal&) = delete;

  bool empty() const;
  /// The oldest revision that it has; the next one when it is empty.
  revision first() const;
  revision last() const { return revision{last_.load()}; }
  /// The first revisions of its files.
  std::vector<revision> starts() const;

  /// A group up to `upto`, durable when it returns. After a failure nothing of
  /// it is there, unless that is errc::outcome_unknown.
  status append(std::string_view entries, revision upto);

  /// Returns whether it wants another one.
  using visitor = std::function<bool(const journal_entry&)>;
  /// Those behind `after`, in order. errc::compacted; errc::corrupt names the first that is damaged.
  status each(revision after, const visitor& visit) const;

  /// Files that end before `oldest` go.
  status drop_before(revision oldest);
  /// What becomes of a transaction; nothing leaves it out, which only the oldest ones may be.
  using change = std::function<result<std::optional<std::string>>(const journal_entry&)>;
  /// The file that grows is done: what comes next begins another one.
  status end_file();
  /// Writes the file anew that has the revision, and returns the last one in it.
  /// It must not be the one that grows; others may be changed meanwhile.
  /// `ready` is called when all is known and nothing is written yet.
  result<revision> rewrite(revision of, const change& change, const std::function<status()>& ready = {});

private:
  /// Where an entry begins that somebody may want next.
  struct place {
    std::uint64_t rev = 0, file = 0, offset = 0;
  };
  struct opened {
    journal_reader reader;
    std::uint64_t file = 0, era = 0;
  };
  struct rewritten;

  journal(std::filesystem::path folder, std::size_t file_size) : folder_{std::move(folder)}, file_size_{file_size} {}
  std::filesystem::path path_of(std::uint64_t first) const;
  status list();
  status find_end(revision applied, revision acknowledged);
  status begin_file();
  status put_in_place(std::uint64_t file, const rewritten& made);
  status settle();
  void make_room(std::uint64_t upto);
  result<opened> reader_at(std::uint64_t wanted) const;
  void remember(std::uint64_t rev, const opened& at) const;

  const std::filesystem::path folder_;
  const std::size_t file_size_;
  std::atomic<std::uint64_t> last_{0};

  // Of who appends.
  file_descriptor file_;   ///< that grows; none: the next group begins one
  std::uint64_t end_ = 0;  ///< of what is whole in it
  std::uint64_t room_ = 0; ///< up to here it was written, if only with zeros
  bool unsettled_ = false; ///< more may be behind that
  std::optional<sync_mark> acknowledged_;

  mutable std::mutex lock_; ///< guards what follows
  std::set<std::uint64_t> files_;
  mutable std::array<place, 16> places_;
  mutable std::size_t next_place_ = 0;
  std::uint64_t era_ = 0; ///< grows when a file is written anew: no place in it is as it was
};

} // namespace weir::records
