#pragma once

#include "programs/host/descriptor.hpp"

namespace hearsay::host {

/// Makes a user namespace, in which a process may mount. It has all users and groups that this process could
/// become, with the same numbers. If that fails, errno says why.
Descriptor make_user_namespace();

}  // namespace hearsay::host
