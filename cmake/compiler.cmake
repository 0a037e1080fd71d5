# Refuses a compiler that is too old. tools/toolchain applies the same limit before anything is installed.
function(require_version name oldest program version)
  if(version VERSION_LESS oldest)
    message(FATAL_ERROR " Hearsay needs ${name} ${oldest} or later, but ${program} is version ${version}. Remove "
                        "${CMAKE_BINARY_DIR}, and set CXX to a newer one, or let tools/run get GCC from conda-forge.")
  endif()
endfunction()

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  require_version(GCC 16 "${CMAKE_CXX_COMPILER}" ${CMAKE_CXX_COMPILER_VERSION})
  # CMake does not find the folder of Debian's libraries if the path of the compiler has a space.
  if(CMAKE_CXX_COMPILER AND NOT CMAKE_LIBRARY_ARCHITECTURE)
    execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-multiarch OUTPUT_VARIABLE CMAKE_LIBRARY_ARCHITECTURE
                    OUTPUT_STRIP_TRAILING_WHITESPACE)
  endif()
elseif(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  require_version(clang 22 "${CMAKE_CXX_COMPILER}" ${CMAKE_CXX_COMPILER_VERSION})
  # By itself, clang takes the C++ library of the system's GCC, which may be older. cmake/arm64.cmake names its own.
  if(NOT CMAKE_CROSSCOMPILING)
    find_program(HEARSAY_GCC NAMES g++-16 c++ REQUIRED)
    execute_process(COMMAND ${HEARSAY_GCC} -print-libgcc-file-name OUTPUT_VARIABLE libgcc COMMAND_ERROR_IS_FATAL ANY)
    cmake_path(GET libgcc PARENT_PATH gcc_folder)
    cmake_path(GET gcc_folder FILENAME gcc_version)
    require_version("the library of GCC" 16 ${HEARSAY_GCC} ${gcc_version})
    string(APPEND CMAKE_CXX_FLAGS " \"--gcc-install-dir=${gcc_folder}\"")
  endif()
endif()
