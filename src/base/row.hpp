#pragma once

/// One entry in a registry table, such as that of fault kinds or checks. Declares the function `Kind name()`,
/// which another source file defines, and calls it. So a new kind needs no header.
#define ROW(name)       \
  [] {                  \
    extern Kind name(); \
    return name();      \
  }()
