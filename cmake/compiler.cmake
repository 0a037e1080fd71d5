# Refuses a compiler that is too old. tools/setup applies the same limits before it installs packages.
if((CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 12) OR
   (CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16))
  message(FATAL_ERROR "Hearsay needs at least g++ 12 or clang 16, but ${CMAKE_CXX_COMPILER} is version "
                      "${CMAKE_CXX_COMPILER_VERSION}. Remove ${CMAKE_BINARY_DIR}/CMakeCache.txt, and set CXX.")
endif()
