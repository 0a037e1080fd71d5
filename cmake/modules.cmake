# Compiler settings, the libraries, and `module`, which makes one library of one folder.

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_FLAGS_RELEASE "-O3 -DNDEBUG")
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # There are none, and the scan would prevent unity builds.
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)

# Debian's libstdc++ is older than the compiler, so each program has its own. libgcc stays shared: with a second copy of
# it, a program aborts when a library throws an exception.
add_link_options(-static-libstdc++)

find_program(CCACHE ccache)
if(CCACHE AND NOT DEFINED CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_DEPEND=1 ${CCACHE})
endif()

include(CTest)
include(GNUInstallDirs)
find_package(PkgConfig REQUIRED)

# Each version is the oldest that is tested: that of Debian 12. docs/contributing/dependencies.md says what each is for.
find_package(fmt 9.1 REQUIRED)
find_package(tomlplusplus 3.3 REQUIRED)
find_package(CURL 7.88 REQUIRED)
find_package(Boost 1.74 CONFIG REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)
find_package(CLI11 2.1 REQUIRED)
find_package(pugixml 1.13 REQUIRED)
find_package(Threads REQUIRED)
find_package(ZLIB REQUIRED)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash>=0.8)
pkg_check_modules(SQLITE REQUIRED IMPORTED_TARGET sqlite3>=3.40)
pkg_check_modules(EVENT REQUIRED IMPORTED_TARGET libevent>=2.1.12)
pkg_check_modules(DW REQUIRED IMPORTED_TARGET libdw>=0.188)
find_library(LDNS ldns REQUIRED)
find_library(RE2 re2 REQUIRED)
find_library(UTF8PROC utf8proc REQUIRED)
find_library(JQ jq REQUIRED)
find_library(FYAML fyaml REQUIRED)
find_library(ZSTD zstd REQUIRED) # for the static libarchive
find_library(CRYPTO crypto REQUIRED)
find_library(ARCHIVE NAMES libarchive.a archive REQUIRED) # The shared one brings 35 MB of XML and ICU along.
find_library(HTTP_PARSER http_parser REQUIRED)
find_path(RANDOM123_HEADERS Random123/philox.h REQUIRED)
find_path(ROBIN_MAP_HEADERS tsl/robin_map.h REQUIRED)

option(HEARSAY_FUZZ "Build the fuzzers; needs clang (preset asan)" OFF)
option(HEARSAY_LINT "Leave out the tests that tools/lint-exempt lists" OFF)
set(HEARSAY_UNUSED_MODULES "" CACHE STRING "Modules that no test of this preset needs")
set(HEARSAY_CHOSEN_MODULES "" CACHE STRING "If set, the debug build compiles only these modules file by file")
set(HEARSAY_SANITIZE "" CACHE STRING "Sanitizers to build with, as -fsanitize= takes them")

# For everything that we compile, no compiler may fuse floating-point steps, since a fused one rounds
# differently. A char has a sign on every processor.
add_library(hearsay_options INTERFACE)
target_compile_options(hearsay_options INTERFACE -Wall -Wextra -Wpedantic -Wshadow -Wconversion
                       -Wnon-virtual-dtor -Wold-style-cast -Woverloaded-virtual -ffp-contract=off -fsigned-char)
# Warnings are errors for the compilers of the gate. A new warning of another one must not stop a user's build.
if("${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" MATCHES "^(GNU 16|Clang 22)\\.")
  target_compile_options(hearsay_options INTERFACE -Werror)
endif()
target_compile_options(hearsay_options INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-psabi>)
# With this, g++ collects its garbage less often, and takes a tenth less time.
target_compile_options(hearsay_options INTERFACE $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1000000>)
# With clang, -Wconversion also turns on -Wsign-conversion. With g++ it does not.
target_compile_options(hearsay_options INTERFACE $<$<CXX_COMPILER_ID:Clang>:-Wno-sign-conversion>)
# clang blames our code for the deprecated std::aligned_storage in the headers of RapidCheck.
target_compile_options(hearsay_options INTERFACE $<$<CXX_COMPILER_ID:Clang>:-Wno-deprecated-declarations>)
target_include_directories(hearsay_options INTERFACE ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR})
target_include_directories(hearsay_options SYSTEM INTERFACE ${RANDOM123_HEADERS} ${ROBIN_MAP_HEADERS})
if(HEARSAY_SANITIZE)
  target_compile_options(hearsay_options INTERFACE -fsanitize=${HEARSAY_SANITIZE}
                         -fno-sanitize-recover=all -fno-omit-frame-pointer)
  target_link_options(hearsay_options INTERFACE -fsanitize=${HEARSAY_SANITIZE})
endif()
# Leave out the check for use after return, which makes every call slower.
if(HEARSAY_SANITIZE MATCHES address)
  target_compile_options(hearsay_options INTERFACE -fsanitize-address-use-after-return=never)
elseif(HEARSAY_SANITIZE STREQUAL "thread")
  target_compile_definitions(hearsay_options INTERFACE HEARSAY_THREAD_SANITIZER)
endif()

# optimise(TARGET LEVEL): a release build optimises this target less than -O3, so that it compiles sooner.
function(optimise target level)
  target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:${level}>)
endfunction()

set(batch_of_processes 32) # This group is one module, but too large for one file.

# All presets but `debug` compile the modules as a few files, since most of the time goes into the headers of
# libraries. The groups are about equally large, so that several processors can share them. Those that handle every
# message are optimised most. `analyses` and `commands` change most often, and only call the others.
if(CMAKE_UNITY_BUILD)
  set(ring core io checkers processes parsers results formats)
  foreach(group ${ring} analyses commands)
    add_library(hearsay_${group} STATIC)
    # Fuzzers need to know which branches were taken. Tracing comparisons as well would slow down all tests.
    if(HEARSAY_FUZZ)
      target_compile_options(hearsay_${group} PRIVATE -fsanitize-coverage=inline-8bit-counters,pc-table)
    endif()
  endforeach()
  set(before formats)
  foreach(group ${ring})
    target_link_libraries(hearsay_${group} PUBLIC hearsay_${before})
    set(before ${group})
  endforeach()
  set_property(TARGET hearsay_core PROPERTY LINK_INTERFACE_MULTIPLICITY 4)
  target_link_libraries(hearsay_analyses PUBLIC hearsay_formats)
  target_link_libraries(hearsay_commands PUBLIC hearsay_analyses)
  set_property(TARGET hearsay_processes PROPERTY UNITY_BUILD_BATCH_SIZE ${batch_of_processes})
  optimise(hearsay_io -O2)
  optimise(hearsay_checkers -O2)
  optimise(hearsay_processes -O2)
  optimise(hearsay_parsers -O1)
  optimise(hearsay_results -O1)
  optimise(hearsay_formats -Og)
  optimise(hearsay_analyses -Og)
  optimise(hearsay_commands -Og)
  # Without this, tests under the address sanitizer take twice as long.
  if(HEARSAY_SANITIZE MATCHES address)
    set_property(TARGET hearsay_core hearsay_io hearsay_checkers hearsay_processes APPEND PROPERTY COMPILE_OPTIONS -O2)
  endif()
  # The linker keeps the first copy of each inline function. So programs list these objects first.
  set(HEARSAY_HOT_OBJECTS $<TARGET_OBJECTS:hearsay_core> $<TARGET_OBJECTS:hearsay_io>
                          $<TARGET_OBJECTS:hearsay_checkers> $<TARGET_OBJECTS:hearsay_processes>)
endif()

# compile_together(LIBRARY): makes it a unity build. A twin that is never built tells editors the flags of each file.
function(compile_together library)
  set_target_properties(${library} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
  add_library(${library}_files OBJECT EXCLUDE_FROM_ALL)
  foreach(property SOURCES LINK_LIBRARIES)
    get_target_property(value ${library} ${property})
    set_property(TARGET ${library}_files PROPERTY ${property} ${value})
  endforeach()
endfunction()

# module(NAME IN group FOLDER dirs... WITHOUT subfolders... USES modules... OWNS libraries...): the static library
# hearsay_NAME of the .cpp files of `dirs`, without the subfolders that are other modules.
# Modules that use this one may not include a library that it owns. Most presets compile its
# files together, so no two of them may have helpers with the same name.
function(module name)
  cmake_parse_arguments(MODULE "" "IN" "FOLDER;WITHOUT;USES;OWNS" ${ARGN})
  list(TRANSFORM MODULE_FOLDER REPLACE "(.+)" "${PROJECT_SOURCE_DIR}/\\1/*.cpp" OUTPUT_VARIABLE patterns)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${patterns})
  foreach(inner IN LISTS MODULE_WITHOUT)
    list(FILTER sources EXCLUDE REGEX /${MODULE_FOLDER}/${inner}/)
  endforeach()
  list(FILTER sources EXCLUDE REGEX /main.cpp$)
  if(CMAKE_UNITY_BUILD)
    set(library hearsay_${MODULE_IN})
    add_library(hearsay_${name} ALIAS ${library})
    list(FILTER MODULE_USES INCLUDE REGEX ::)
  else()
    set(library hearsay_${name})
    add_library(${library} STATIC)
    list(TRANSFORM MODULE_USES PREPEND hearsay_ REGEX "^[a-z_]+$")
  endif()
  if(NOT name IN_LIST HEARSAY_UNUSED_MODULES)
    target_sources(${library} PRIVATE ${sources})
  endif()
  target_link_libraries(${library} PUBLIC hearsay_options ${MODULE_USES} PRIVATE ${MODULE_OWNS})
  if(HEARSAY_CHOSEN_MODULES AND NOT name IN_LIST HEARSAY_CHOSEN_MODULES)
    compile_together(${library})
    if(MODULE_IN STREQUAL "processes")
      set_property(TARGET ${library} PROPERTY UNITY_BUILD_BATCH_SIZE ${batch_of_processes})
    endif()
  endif()
endfunction()
