cmake_minimum_required(VERSION 4.4)
if("$ENV{CXX}" STREQUAL "" AND NOT CMAKE_TOOLCHAIN_FILE)
  find_program(CMAKE_CXX_COMPILER NAMES g++-16 c++) # The system's own c++ may be older.
endif()
project(hearsay VERSION 0.14.0 DESCRIPTION "Fault-injection chaos testing for gossip" LANGUAGES CXX)

include(cmake/compiler.cmake)
include(cmake/modules.cmake)

# The modules: the name, the group that it is compiled with, the modules that it uses, and the libraries that it
# owns. tests/house checks that all includes follow these arrows.
set(json nlohmann_json::nlohmann_json)
module(base       IN core      FOLDER src/base               USES fmt::fmt PkgConfig::XXHASH OWNS ${UTF8PROC} ${RE2})
module(scenario   IN parsers   FOLDER src/scenario           USES base OWNS tomlplusplus::tomlplusplus ${RE2} ${JQ} ${FYAML} Threads::Threads)
module(protocol   IN core      FOLDER src/gossip/protocol    USES base scenario)
module(wire       IN io        FOLDER src/gossip/wire        USES base protocol OWNS ${json})
module(metrics    IN core      FOLDER src/metrics            USES base)
module(faults     IN core      FOLDER faults                 USES base scenario metrics)
module(testgen    IN analyses  FOLDER src/testgen            USES base scenario metrics faults)
module(engine     IN core      FOLDER src/gossip/engine      USES base scenario metrics faults protocol wire)
module(control    IN parsers   FOLDER src/http_nodes/control USES base scenario metrics faults OWNS ${json})
module(batch      IN core      FOLDER src/sim/batch          USES base scenario metrics faults engine)
module(sim        IN core      FOLDER src/sim WITHOUT batch theory USES engine batch)
module(theory     IN core      FOLDER src/sim/theory         USES base scenario)
module(history    IN checkers  FOLDER src/history            USES base scenario metrics ${json})
module(workload   IN checkers  FOLDER src/workload           USES history)
module(checks     IN checkers  FOLDER src/checks             USES history workload)
module(verdict    IN results   FOLDER src/verdict            USES base scenario metrics checks OWNS Boost::headers)
module(regression IN results   FOLDER src/regression         USES base scenario metrics faults checks verdict)
module(record     IN results   FOLDER src/store/record       USES base verdict OWNS ${json})
module(baseline   IN results   FOLDER src/store/baseline     USES base scenario metrics regression record OWNS ${json})
module(store      IN results   FOLDER src/store WITHOUT baseline record USES base metrics record OWNS PkgConfig::SQLITE ${json})
module(report     IN formats   FOLDER src/report WITHOUT page USES base scenario metrics faults checks verdict regression record OWNS ${json} pugixml::pugixml)
module(page       IN formats   FOLDER src/report/page        USES base scenario metrics faults engine report OWNS ${json} ${CRYPTO} ZLIB::ZLIB)
module(http_nodes IN io        FOLDER src/http_nodes WITHOUT control USES engine control page OWNS PkgConfig::EVENT CURL::libcurl)
module(host       IN io        FOLDER src/host               USES base OWNS Threads::Threads PkgConfig::DW ${LDNS})
module(images     IN formats   FOLDER src/harness/images     USES host scenario OWNS ${json} ${ARCHIVE} ${ZSTD} ${CRYPTO} ZLIB::ZLIB)
module(harness    IN processes FOLDER src/harness WITHOUT images USES host images checks faults engine OWNS Threads::Threads ${HTTP_PARSER} ${CRYPTO})
module(drafting   IN analyses  FOLDER src/discovery/drafting USES harness)
module(runner     IN results   FOLDER src/runner             USES sim http_nodes harness verdict report OWNS Threads::Threads)
module(triage     IN analyses  FOLDER src/triage             USES runner page testgen)
module(compare    IN analyses  FOLDER src/compare            USES triage baseline)
module(search     IN analyses  FOLDER src/search             USES compare)
module(discovery  IN commands  FOLDER src/discovery WITHOUT drafting USES runner drafting)
module(cli        IN commands  FOLDER src/cli                USES compare search discovery theory store CLI11::CLI11)

# The page consists of plain JavaScript modules, which are compiled into the program.
set(page ${PROJECT_BINARY_DIR}/generated/page.cpp)
file(GLOB page_files CONFIGURE_DEPENDS src/report/page/*.html src/report/page/*.css src/report/page/*.js)
add_custom_command(OUTPUT ${page} DEPENDS ${page_files} cmake/page.cmake
  COMMAND ${CMAKE_COMMAND} -DSOURCE=${PROJECT_SOURCE_DIR}/src/report/page -DOUTPUT=${page}
          -P ${PROJECT_SOURCE_DIR}/cmake/page.cmake)
get_target_property(page_library hearsay_page NAME)
target_sources(${page_library} PRIVATE ${page})
set_source_files_properties(${page} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # lint does not make it

add_subdirectory(src/discovery)
add_subdirectory(src/cli)
add_subdirectory(tools/bench)
add_subdirectory(tools/study)

install(DIRECTORY scenarios/ DESTINATION ${CMAKE_INSTALL_DATADIR}/hearsay/scenarios)
install(DIRECTORY examples/ DESTINATION ${CMAKE_INSTALL_DATADIR}/hearsay/examples USE_SOURCE_PERMISSIONS)

# tools/package makes the package, and the files in share.
install(DIRECTORY ${PROJECT_BINARY_DIR}/share/ DESTINATION ${CMAKE_INSTALL_DATADIR} OPTIONAL)
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_CONTACT "The Hearsay authors <hearsay@localhost>")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
include(CPack)
add_executable(hearsay-launcher EXCLUDE_FROM_ALL tools/packaging/launcher.cpp)
target_link_options(hearsay-launcher PRIVATE -static)

if(BUILD_TESTING)
  add_subdirectory(tests)
endif()

if(HEARSAY_FUZZ)
  add_subdirectory(tests/fuzz)
endif()
