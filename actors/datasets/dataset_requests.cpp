#include "actors/datasets/dataset_requests.hpp"

#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/dataset_records.hpp"

namespace weir::schema {

WEIR_DEFINE_SCHEMA_TYPE(dataset_state, enumeration("active paused failed completed removed"))
WEIR_DEFINE_SCHEMA_TYPE(preparation_step, enumeration("idle scanning generating indexing removing"))

void describe(builder& f, dataset& d) {
  f.named("Dataset");
  f("id", d.id);
  f("name", d.name);
  f("owner", d.owner);
  f("path", d.path);
  f("dealSize", d.deal_size);
  f("minSize", d.min_size);
  f("maxSize", d.max_size);
  f("skipUnreadable", d.skip_unreadable);
  f("public", d.is_public);
  f("created", d.created);
  f("state", d.state);
  f("problem", d.problem);
  f("scan", d.scan, "1, and one more for each rescan.");
  f("scanned", d.scanned, "Whether the scan is complete, so that the totals are final.");
  f("generations", d.generations, "CARs planned.");
  f("generated", d.generated, "CARs written.");
  f("files", d.files);
  f("bytes", d.bytes);
  f("bytesGenerated", d.bytes_generated);
  f("skipped", d.skipped, "Paths that the current scan left out.");
  f("index", d.index, "The root of the index; empty until the first preparation completes.");
}

void describe(builder& f, worker_status& w) {
  f.named("PreparationWorker");
  f("id", w.id);
  f("step", w.step);
  f("dataset", w.dataset);
  f("generation", w.generation);
  f("bytes", w.bytes, "Read so far for that generation.");
  f("updatedAt", w.updated, "When a busy worker last reported progress.");
}

void describe(builder& f, worker_list& list) {
  f("items", list.workers);
}

} // namespace weir::schema

namespace weir::datasets {

result<dataset> visible_dataset(const caller& who, const records::reader& state, const std::string& id) {
  auto found = find_dataset(state, id);
  if (const auto index = cid::parse(id); !found && index) {
    WEIR_TRY(const auto cars, cars_named(state, *index));
    std::optional<dataset> earlier;
    for (const auto& car : cars) {
      auto set = find_dataset(state, car.dataset);
      WEIR_TRY(const auto mark, managed_content(state, car.place.content));
      if (!set || !who.sees(set->value.owner) || !mark || !mark->is_index || car.place.root != *index
          || car.place.part + 1 != car.place.parts)
        continue;
      if (set->value.index == *index)
        return std::move(set->value);
      earlier = std::move(set->value);
      earlier->index = *index;
      earlier->index_content = car.place.content;
    }
    if (earlier)
      return *std::move(earlier);
  }
  if (!found)
    return found.error();
  if (!who.sees(found->value.owner))
    return no_such("data set", id);
  return std::move(found->value);
}

void new_dataset_request::describe(schema::builder& f) {
  f("name", wanted.name, "A unique name.").required();
  f("path", wanted.path, "A folder under a --reference-root of the node, or s3://BUCKET/PREFIX.").required();
  f("dealSize", wanted.deal_size,
    "The largest piece, a power of two. The default is `pieceSize`, or 32GiB. In warm storage it is "
    "the largest that the providers take.")
      .in(schema::unit::bytes);
  f("minSize", wanted.min_size, "A CAR is closed at this size. The default is 60 % of the deal size.")
      .in(schema::unit::bytes);
  f("maxSize", wanted.max_size, "No CAR is larger. The default is 90 % of the deal size.").in(schema::unit::bytes);
  f("skipUnreadable", wanted.skip_unreadable, "Leave out paths that cannot be read, instead of stopping.");
  f("public", wanted.is_public, "Announce the data set, and let anyone download its files and their names.");
  f("noStore", no_store, "Keep no CARs. Generate each again from the source when it is needed.");
  f("preserveMode", preserve_mode, "Keep the permissions of files and folders in the index. The default is true.")
      .omit_empty();
  f("preserveMtime", options.preserve_mtime, "Keep their modification times in the index.");
  f("pieceSize", options.piece_size, "Pad smaller pieces to this size, a power of two up to the deal size.")
      .in(schema::unit::bytes);
  f("encryption", options.encryption,
    "Whether providers and exports get only ciphertext. The default is the node's setting, unless the data set is "
    "public.");
  f("owner", wanted.owner, "The user who gets the data set. The default is the caller.");
  f("storage", options.storage, "The kind of its copies. The default is the node's setting.");
  f("exclude", options.exclude, "Leave out the paths that match these patterns, also in rescans.");
  f("ignoreCtime", options.ignores_ctime, "Let rescans take a file with the same size and mtime as unchanged.");
}

} // namespace weir::datasets
