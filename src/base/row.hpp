#pragma once

/// A row of a table of kinds. It declares the function that returns one `Kind`, and calls it.
#define ROW(name)       \
  [] {                  \
    extern Kind name(); \
    return name();      \
  }()
