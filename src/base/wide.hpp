#pragma once

// `HEARSAY_WIDE` compiles the function that follows twice, with and without AVX2, and selects a version at
// program start. Use it for loops over arrays of integers, whose results are the same either way. The
// selection would run before the sanitizers are initialized, so sanitizer builds have only one version.

#if defined(__x86_64__) && defined(__GNUC__) && !defined(__clang__) && !defined(__SANITIZE_ADDRESS__) && \
    !defined(__SANITIZE_THREAD__)
#define HEARSAY_WIDE __attribute__((target_clones("avx2", "default")))
#else
#define HEARSAY_WIDE
#endif
