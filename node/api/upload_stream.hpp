#pragma once
// The body of a PUT on its way to the content actor, in chunks whose answers
// are the credit: the socket is read only while fewer than `upload_window`
// chunks are on their way. Memory does not depend on the file's size.
#include "node/api/core/call.hpp"

namespace weir::api {

/// Answers 201 {"cid","size"}, or abandons the file and says why.
void receive_file(const call& c, const upload_id& upload, std::string path);
/// A CAR that is the whole content; ?root= chooses its root. The answer also has "unreachable" and "warnings".
void receive_car(const call& c, const upload_id& upload);
/// `[{"path":"a","size":3},…]`, a line feed, and the bytes of these files; within the limits of `add_batch`. Answers
/// 201 {}.
void receive_batch(const call& c, const upload_id& upload);

} // namespace weir::api
