// Uploads: open one, add to it, and commit it to make a content. The bytes arrive by each transport's own streams.
#include "node/operations/contents/uploads.hpp"

#include "actors/model/accounts/user_limits.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/ffs/instances.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/store/holdings/room_requests.hpp"
#include "node/operations/contents/reference_paths.hpp"
#include "storage/filecoin/provider_filter.hpp"
#include "storage/support/data_folder_guard.hpp"

#include <filesystem>

namespace weir::api {

void placement_options::describe(schema::builder& f) {
  f("providers", providers, "Use only these providers.");
  f("excludeProviders", excluded, "Never use these providers.");
  f("allowPadding", allow_padding, "Make deals even for a piece that is over 90% padding. Operator only.");
  f("encryption", encryption,
    "Whether providers get the data encrypted. The default is the bucket's or node's setting.");
  f("storage", storage, "The kind of the copies. The default is the bucket's or node's setting.");
}

result<provider_filter> placement_options::checked(const caller& who) const {
  if (allow_padding && !who.admin)
    return fail(errc::forbidden, "Only the operator may allow padding.");
  WEIR_TRY(auto filter, parse_provider_filter(providers, excluded));
  filter.storage = storage;
  return filter;
}

void upload_request::describe(schema::builder& f) {
  f("name", name, "The name of the content.").required();
  f("bucket", bucket, "The name of one of your buckets. The default is the global bucket.");
  f("copies", copies, "The number of copies to keep with providers. The default is 6, or 2 in warm storage.")
      .range(1, max_content_copies);
  f("mayBeDropped", may_be_dropped, "Allow deleting the data if it cannot be placed for three months.");
  f("instance", instance, "Stage the content for this FFS instance. Operator only.");
  f("ipfsIndexing", ipfs_indexing,
    "Warm providers announce its blocks to IPFS. It applies to the copies that are made while the content is public.");
  placement_options::describe(f);
}

namespace {

/// Records a choice for Warm Storage in the upload, because the default number of copies depends on it.
status choose_upload_storage(const context& c, const upload_request& q, storage_choice required, open_upload& opened) {
  const auto state = c.newest();
  const auto* archive = c.node->actors.archive.get();
  WEIR_TRY(const auto of_bucket, warm::choice_of_bucket(*state, opened.owner, q.bucket));
  opened.providers.storage = first_choice(required, q.storage);
  WEIR_TRY(const bool is_warm,
           warm::resolves_to_warm(*state, archive, first_choice(opened.providers.storage, of_bucket)));
  if (is_warm)
    opened.providers.storage = storage_choice::warm;
  if (!q.ipfs_indexing)
    return {};
  WEIR_CHECK(authorize(c.who, allow::writer));
  WEIR_TRY(const bool encrypts, resolves_to_encryption(*state, archive, q.encryption));
  if (!is_warm || encrypts)
    return fail(errc::invalid_argument, "`ipfsIndexing` needs warm storage and no encryption.");
  opened.providers.ipfs_indexing = true;
  return {};
}

} // namespace

result<open_upload> prepare_upload(const context& c, const upload_request& q) {
  open_upload opened{c.who.owner, q.name, q.bucket};
  if (q.instance && ffs::owner_of(*q.instance) != c.who.owner) {
    if (!c.who.admin)
      return fail(errc::forbidden, "Only the operator may upload for another owner.");
    WEIR_CHECK(ffs::find(*c.newest(), *q.instance));
    opened.owner = ffs::owner_of(*q.instance);
  }
  WEIR_TRY(opened.providers, q.checked(c.who));
  WEIR_TRY(const auto limits, accounts::limits_of(*c.newest(), opened.owner));
  WEIR_CHECK(accounts::check_placement(limits, q.copies.value_or(0), q.storage));
  WEIR_CHECK(choose_upload_storage(c, q, limits.storage, opened));
  opened.copies = q.copies.value_or(limits.cap(default_copies_for(opened.providers)));
  opened.may_be_dropped = q.may_be_dropped;
  opened.allow_padding = q.allow_padding;
  opened.encryption = q.encryption;
  return opened;
}

result<upload_id> find_upload(const context& c, const upload_reference& q) {
  const auto* owner = c.node->uploads.find(q.id);
  if (owner == nullptr || !c.who.sees(*owner))
    return fail(errc::not_found, "There is no such upload. It may have been committed or abandoned.", q.id);
  return upload_id{q.id};
}

namespace upload_ops {

task<upload_reference> open(const context& c, const open_upload_request& q) {
  WEIR_CO_TRY(auto request, prepare_upload(c, q));
  if (q.size != 0 && c.node->actors.content)
    WEIR_AWAIT_CHECK(c.ask(check_upload_room{q.size}));
  WEIR_AWAIT(const auto id, c.ask(ask_time, c.node->actors.content, std::move(request)));
  c.node->uploads.add(id.value, c.who);
  co_return upload_reference{id.value};
}

struct reference_request : upload_path {
  std::string file;
  std::optional<std::uint64_t> size;
  std::optional<std::uint32_t> more;
  void describe(schema::builder& f) {
    upload_path::describe(f);
    f("file", file, "The absolute path on the node's machine, under --reference-root.");
    f("size", size, "The size that the client sees, in bytes. The request fails if the node sees another.");
    f("more", more, "Continue the file: `more` from the previous response.").range(1, UINT32_MAX);
  }
};

struct reference_progress {
  std::optional<std::uint64_t> more, done, size;
  weir::cid cid;
  void describe(schema::builder& f) {
    f("cid", cid).omit_empty();
    f("size", size).omit_empty();
    f("more", more, "Present until the whole file has been read.").omit_empty();
    f("done", done, "Bytes read so far.").omit_empty();
  }
};

/// Returns the file's whole path. It may block, because the folder can be on a network file system.
result<std::string> check_reference(const std::string& root, const reference_request& q) {
  WEIR_TRY(std::string file, allowed_reference(root, q.file));
  WEIR_CHECK(check_outside_data_folders(file));
  if (std::error_code ignored; q.size && *q.size != std::filesystem::file_size(file, ignored))
    return fail(errc::changed, "The node sees a file of another size at this path. Is it the same machine?", file);
  return file;
}

task<reference_progress> add_reference(const context& c, const reference_request& q) {
  WEIR_CO_TRY(const auto upload, find_upload(c, q));
  refer_file request{upload, {}, {}, q.more.value_or(0)};
  if (!q.more) {
    auto check = [root = c.node->options.reference_root, q] { return check_reference(root, q); };
    WEIR_AWAIT(request.file, c.run_blocking(pool_lane::file, check));
    request.path = q.path;
  }
  WEIR_AWAIT(const auto f, c.ask(slow_ask_time, c.node->actors.content, std::move(request)));
  co_return f.more != 0 ? reference_progress{f.more, f.done} : reference_progress{{}, {}, f.made.size, f.made.cid};
}

empty_object added(nothing /* answer */) {
  return {};
}

task<empty_object> symlink(const context& c, const upload_symlink_request& q) {
  WEIR_TRY(const auto upload, find_upload(c, q));
  return c.ask(ask_time, c.node->actors.content, add_symlink{upload, q.path, q.target}).map(added);
}

task<empty_object> folder(const context& c, const upload_folder_request& q) {
  WEIR_TRY(const auto upload, find_upload(c, q));
  return c.ask(ask_time, c.node->actors.content, add_folder{upload, q.path}).map(added);
}

template <class Atom, class Request>
task<typename Request::response> finish(const context& c, const Request& q) {
  WEIR_TRY(const auto upload, find_upload(c, q));
  return c.ask(slow_ask_time, c.node->actors.content, Atom::value, upload).map([&c, upload](auto response) {
    c.node->uploads.forget(upload.value);
    return response;
  });
}

operations table() {
  return {
      define<open>("uploads.open", "POST /uploads", allow::uploader, "Open an upload, which becomes one content.",
                   {.status = 201})
          .as_upload(upload_step::of_content),
      define<add_reference>("uploads.reference", "POST /uploads/{id}/references", allow::admin,
                            "Add a file that stays in place on the node's machine.",
                            {.status = 201,
                             .description = "A large file is read in parts. While the response has `more`, repeat the "
                                            "request with only that field."})
          .local(),
      define<symlink>("uploads.symlink", "POST /uploads/{id}/symlinks", allow::uploader, "Add a symbolic link.",
                      {.status = 201})
          .local(),
      define<folder>("uploads.folder", "POST /uploads/{id}/folders", allow::uploader, "Add an empty folder.",
                     {.status = 201})
          .local(),
      define<finish<atom::commit, commit_upload_request>>(
          "uploads.commit", "POST /uploads/{id}/commit", allow::uploader, "Finish an upload and create its content.",
          {.status = 201, .description = "The response is sent when the data is durable."})
          .as_upload(upload_step::last_of_content),
      define<finish<atom::abort, abandon_upload_request>>("uploads.abandon", "DELETE /uploads/{id}", allow::uploader,
                                                          "Abandon an upload and discard its data.")
          .local(),
  };
}

} // namespace upload_ops

} // namespace weir::api
