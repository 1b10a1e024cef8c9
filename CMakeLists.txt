# muster's build. Files are found, not listed: put src/<folder>/<module>/x.c, tests/unit/test_x.c,
# tests/fuzz/fuzz_x.c or bench/micro/bench_x.c in place and build again.
#
#   cmake --preset debug && cmake --build --preset debug && ctest --preset debug
#   make test ONLY=json      the tests with that word in their name

cmake_minimum_required(VERSION 4.4)
file(STRINGS VERSION version)
project(muster VERSION ${version} LANGUAGES C
        DESCRIPTION "A gang scheduler for Kubernetes")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS VERSION)

set(MST_SANITIZE "" CACHE STRING "value of -fsanitize=, for example address,undefined")
option(MST_TRAP_UNDEFINED "undefined behaviour raises a signal instead of printing its kind" OFF)
option(MST_SLOW_ASSERTS "also check assertions that cost O(n) or more" OFF)
option(MST_FUZZ "build tests/fuzz as libFuzzer programs (clang)" OFF)
option(MST_WERROR "a warning stops the build, as in .ci/run" OFF)
option(MST_SHARED_TESTS "link the tests with one shared library, so that an edit relinks none" OFF)
option(MST_COVERAGE "count executed lines (gcov)" OFF)

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "" FORCE)
endif()
# Profiles and backtraces need only lines. Describing the variables takes a quarter of the build.
set(CMAKE_C_FLAGS_RELEASE "-O3 -g1")
# On arm64, -fno-plt gives each function a GOT entry, and the static glibc reaches only 4,096.
if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  string(APPEND CMAKE_C_FLAGS_RELEASE " -fno-plt")
endif()
set(CMAKE_C_FLAGS_DEBUG "-Og -g")
set(CMAKE_C_STANDARD 23)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

# ccache is used where it is installed. -DCMAKE_C_COMPILER_LAUNCHER= turns it off.
find_program(CCACHE ccache)
if(CCACHE AND NOT DEFINED CMAKE_C_COMPILER_LAUNCHER)
  set(CMAKE_C_COMPILER_LAUNCHER ${CCACHE})
endif()

include(GNUInstallDirs)
find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)

# --- flags ----------------------------------------------------------------------------------------

add_library(mst_flags INTERFACE)
target_compile_options(mst_flags INTERFACE
  -Wall -Wextra -Wshadow -Wvla -Wstrict-prototypes -Wmissing-prototypes -Wswitch-enum
  $<$<BOOL:${MST_WERROR}>:-Werror> -ffp-contract=off -fno-common
  $<$<NOT:$<CONFIG:Release>>:-fno-omit-frame-pointer>)
# Bytes beyond ASCII must compare as on amd64, but char is unsigned on arm64.
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  target_compile_options(mst_flags INTERFACE -fsigned-char)
endif()
# __FILE__ in assertions and logs is relative to the project, whatever directory it was built in.
target_compile_options(mst_flags INTERFACE -fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)
target_compile_definitions(mst_flags INTERFACE _GNU_SOURCE)
target_link_libraries(mst_flags INTERFACE Threads::Threads m)
target_link_options(mst_flags INTERFACE -Wl,--as-needed)
# Debian's hardening flags; tools/check-hardening looks for them in the program.
if(CMAKE_BUILD_TYPE STREQUAL Release)
  target_compile_options(mst_flags INTERFACE
    -fstack-protector-strong -Wformat -Wformat-security -fPIE)
  if(NOT CMAKE_C_FLAGS MATCHES _FORTIFY_SOURCE) # a packager may have chosen a level
    target_compile_options(mst_flags INTERFACE -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2)
  endif()
  target_link_options(mst_flags INTERFACE -pie -Wl,-z,relro -Wl,-z,now)
endif()
if(MST_SLOW_ASSERTS)
  target_compile_definitions(mst_flags INTERFACE MST_SLOW_ASSERTS)
endif()
if(MST_SANITIZE)
  target_compile_options(mst_flags INTERFACE -fsanitize=${MST_SANITIZE} -fno-sanitize-recover=all
                         -g1) # reports need only line numbers, and the build is faster
  target_link_options(mst_flags INTERFACE -fsanitize=${MST_SANITIZE})
endif()
if(MST_TRAP_UNDEFINED) # The messages need 20 MB of data, which each run relocates and scans for leaks.
  target_compile_options(mst_flags INTERFACE -fsanitize-trap=undefined)
endif()
if(MST_SHARED_TESTS)
  target_compile_options(mst_flags INTERFACE -fPIC -fno-semantic-interposition)
  set(CMAKE_LINK_DEPENDS_NO_SHARED ON)
  # Otherwise the linker reads all of libcurl's libraries again for each test.
  target_link_options(mst_flags INTERFACE -Wl,--allow-shlib-undefined)
endif()
if(MST_FUZZ)
  target_compile_options(mst_flags INTERFACE -fsanitize=fuzzer-no-link)
endif()
if(MST_COVERAGE)
  # As written: without optimization every && is a branch, every inline function is itself, and a
  # loop is there once.
  target_compile_options(mst_flags INTERFACE --coverage -fprofile-update=atomic -O0)
  target_compile_definitions(mst_flags INTERFACE MST_NO_CLONES)
  target_link_options(mst_flags INTERFACE --coverage)
endif()

# The version and the commit, for what people run: `muster version` and the lines of bench/.
set(MST_COMMIT "unknown")
find_package(Git QUIET)
if(GIT_FOUND AND EXISTS ${PROJECT_SOURCE_DIR}/.git)
  execute_process(COMMAND ${GIT_EXECUTABLE} rev-parse --short=12 HEAD
                  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE git_commit
                  OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET RESULT_VARIABLE git_result)
  if(git_result EQUAL 0)
    set(MST_COMMIT ${git_commit})
  endif()
  foreach(head .git/HEAD .git/logs/HEAD)
    if(EXISTS ${PROJECT_SOURCE_DIR}/${head})
      set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${head})
    endif()
  endforeach()
endif()
add_library(mst_version INTERFACE)
target_compile_definitions(mst_version INTERFACE
  MST_VERSION="${PROJECT_VERSION}" MST_COMMIT="${MST_COMMIT}"
  MST_COMPILER="${CMAKE_C_COMPILER_ID} ${CMAKE_C_COMPILER_VERSION}")

# --- rooms ----------------------------------------------------------------------------------------

file(STRINGS src/layers.txt rooms REGEX "^[a-z]")
list(TRANSFORM rooms REPLACE " .*" "")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS src/layers.txt)
# pkg-config modules that a room is linked with.
set(packages_codec yaml-0.1 libcrypto)
set(packages_cel libpcre2-8)
set(packages_credentials libcurl libevent openssl)
set(packages_server libevent libevent_openssl openssl zlib)

set(below mst_flags)
foreach(path IN LISTS rooms)
  cmake_path(GET path FILENAME room)
  cmake_path(GET path PARENT_PATH folder)
  target_include_directories(mst_flags INTERFACE ${PROJECT_SOURCE_DIR}/src/${folder})
  file(GLOB sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/src/${path}/*.c)
  list(FILTER sources EXCLUDE REGEX "/src/commands/cli/(main|static_start)\\.c$")
  if(NOT sources)
    continue()
  endif()
  add_library(mst_${room} STATIC ${sources})
  target_link_libraries(mst_${room} PUBLIC ${below})
  if(packages_${room})
    pkg_check_modules(pkg_${room} REQUIRED IMPORTED_TARGET ${packages_${room}})
    target_link_libraries(mst_${room} PUBLIC PkgConfig::pkg_${room})
    list(APPEND all_packages PkgConfig::pkg_${room})
  endif()
  list(APPEND all_objects $<TARGET_OBJECTS:mst_${room}>)
  set(below mst_${room})
endforeach()
set(everything ${below})
# xxHash is compiled from its header. At -Og it would take a tenth of the tests' time, and version
# 0.8.3 could not force its functions inline. Coverage overrides the level with -O0.
pkg_check_modules(xxhash REQUIRED libxxhash)
target_include_directories(mst_base SYSTEM PRIVATE ${xxhash_INCLUDE_DIRS})
target_compile_options(mst_base PRIVATE $<$<CONFIG:Debug>:-O2>)
# utf8proc's flags for pkg-config are those of its own build, so only its paths are taken.
pkg_check_modules(utf8proc REQUIRED libutf8proc)
target_include_directories(mst_base SYSTEM PRIVATE ${utf8proc_INCLUDE_DIRS})
target_link_libraries(mst_base PUBLIC ${utf8proc_LINK_LIBRARIES})
list(APPEND all_packages ${utf8proc_LINK_LIBRARIES})
if(TARGET mst_cli)
  target_link_libraries(mst_cli PRIVATE mst_version)
  include(cmake/rbac.cmake)
  file(GLOB web_files CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/web/*)
  add_custom_command(OUTPUT web_assets.c DEPENDS ${web_files} cmake/embed.cmake VERBATIM
    COMMAND ${CMAKE_COMMAND} -DWEB=${PROJECT_SOURCE_DIR}/web -DOUTPUT=web_assets.c
            -P ${PROJECT_SOURCE_DIR}/cmake/embed.cmake)
  target_sources(mst_inspect PRIVATE ${PROJECT_BINARY_DIR}/web_assets.c)
endif()

if(EXISTS ${PROJECT_SOURCE_DIR}/src/commands/cli/main.c)
  add_executable(muster src/commands/cli/main.c)
  target_link_libraries(muster PRIVATE ${everything} mst_version)
  include(cmake/static.cmake)
  install(TARGETS muster RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})
  # The program tells by its name that kubectl runs it.
  foreach(link kubectl-muster kubectl_complete-muster)
    install(CODE "
      file(CREATE_LINK muster
           \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_BINDIR}/${link}\" SYMBOLIC)
      message(STATUS \"Installing: \$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_BINDIR}/${link}\")")
  endforeach()
endif()

# --- tests ----------------------------------------------------------------------------------------

enable_testing()
set(CMAKE_TEST_BUILD_DEPENDS ON) # The target test_prep/NAME builds what that test runs.
set(test_environment MST_BUILD_DIR=${PROJECT_BINARY_DIR} TZ=) # The expected outputs are in UTC.
if(CMAKE_CROSSCOMPILING_EMULATOR)
  # Scripts need a single file to run. qemu passes its name on, since the name can select a command.
  list(JOIN CMAKE_CROSSCOMPILING_EMULATOR "' '" emulator)
  file(GENERATE OUTPUT muster-emulated
       CONTENT "#!/bin/sh\nQEMU_ARGV0=$0 exec '${emulator}' '$<TARGET_FILE:muster>' \"$@\"\n"
       FILE_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE)
  list(APPEND test_environment MUSTER=${PROJECT_BINARY_DIR}/muster-emulated
              "MST_EMULATOR='${emulator}'")
elseif(TARGET muster)
  list(APPEND test_environment MUSTER=$<TARGET_FILE:muster>)
endif()

# A peer to compare JSON with; the tests that use it need it, nothing else does.
pkg_check_modules(jansson IMPORTED_TARGET jansson)

function(register_test name label)
  add_test(NAME ${name} COMMAND ${ARGN} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES LABELS ${label} TIMEOUT 600
                       ENVIRONMENT "${test_environment}")
endfunction()

set(under_test ${everything})
if(MST_SHARED_TESTS)
  add_library(mst_shared SHARED ${all_objects})
  target_link_libraries(mst_shared PUBLIC mst_flags ${all_packages})
  set(under_test mst_shared)
  if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|aarch64)$")
    pkg_get_variable(curl_folder libcurl libdir)
    target_sources(muster PRIVATE tests/support/lazy_curl.c)
    target_compile_definitions(muster PRIVATE MST_LIBCURL="${curl_folder}/libcurl.so")
    target_link_libraries(muster PRIVATE ${CMAKE_DL_LIBS})
  endif()
endif()

# tests/support is compiled once. A fake replaces functions of src/, so only the tests that include
# its header are linked with it.
set(fakes "fake_client|writer_helper")
file(GLOB support_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/support/*.c)
list(FILTER support_sources EXCLUDE REGEX "/(${fakes}|lazy_curl)\\.c$")
add_library(support STATIC ${support_sources})
target_include_directories(support PUBLIC tests/support ${PROJECT_SOURCE_DIR})
target_link_libraries(support PUBLIC ${under_test} $<TARGET_NAME_IF_EXISTS:PkgConfig::jansson>)
string(REPLACE "|" ";" fake_names ${fakes})
foreach(fake IN LISTS fake_names)
  add_library(${fake} OBJECT tests/support/${fake}.c)
  target_link_libraries(${fake} PUBLIC support)
endforeach()

foreach(label unit sim golden)
  file(GLOB sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/${label}/test_*.c)
  foreach(source IN LISTS sources)
    cmake_path(GET source STEM name)
    file(STRINGS ${source} included REGEX "^#include")
    string(REGEX MATCHALL ${fakes} used_fakes "${included}")
    add_executable(${name} ${source})
    target_link_libraries(${name} PRIVATE ${used_fakes} support)
    register_test(${name} ${label} ${name})
  endforeach()
endforeach()

target_link_libraries(test_static_start PRIVATE static_start)

# The daemon's simulation replaces what lies below the daemon: see tests/daemon_sim/sim.h.
file(GLOB daemon_sim_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/daemon_sim/*.c)
add_executable(test_daemon_sim ${daemon_sim_sources})
target_link_libraries(test_daemon_sim PRIVATE ${everything})
foreach(function clock_gettime pthread_create pthread_join eventfd eventfd_read eventfd_write close
                 getpid gethostname mst_collector_due mst_collector_run mst_writer_effect)
  target_link_options(test_daemon_sim PRIVATE -Wl,--wrap=${function})
endforeach()
register_test(test_daemon_sim sim test_daemon_sim)
register_test(sim_nominee_awaits_own_claim sim test_daemon_sim --from 16931477 --seeds 1)

# The end-to-end tests of crash loops need a scheduler that certain jobs crash.
add_executable(muster-faulty EXCLUDE_FROM_ALL src/commands/cli/main.c tests/e2e/planted_faults.c)
target_link_libraries(muster-faulty PRIVATE ${everything} mst_version)
target_link_options(muster-faulty PRIVATE -Wl,--wrap=mst_work_begin -Wl,--wrap=mst_cluster_pod_add)

# Only the daemon keeps accounts. This program keeps them in `muster simulate`, for months at a time.
add_executable(muster-with-accounts src/commands/cli/main.c tests/golden/with_accounts.c
               tests/support/accounts_server.c)
target_include_directories(muster-with-accounts PRIVATE tests/support)
target_link_libraries(muster-with-accounts PRIVATE ${everything} mst_version)
foreach(function new event step free)
  target_link_options(muster-with-accounts PRIVATE -Wl,--wrap=mst_engine_${function})
endforeach()

file(GLOB engine_sim_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/sim/engine/*.c)
target_sources(test_engine_sim PRIVATE ${engine_sim_sources})
# These seeds of `make hold-seeds` reach states that the default seeds do not.
set(with_holds --with queues --with pools --with moves --without no_holds --without racks)
register_test(sim_class_comes_back sim test_engine_sim ${with_holds} --from 12811777 --seeds 1)
register_test(sim_group_joins_victims sim test_engine_sim ${with_holds} --from 12812820 --seeds 1)
register_test(sim_trial_reorders_claims sim test_engine_sim ${with_holds} --from 13221451 --seeds 1)
register_test(sim_update_closes_pools sim test_engine_sim ${with_holds} --from 13222239 --seeds 1)
register_test(sim_hold_beside_excess sim test_engine_sim ${with_holds} --from 13830315 --seeds 1)
register_test(sim_placeholders_lose_rights sim test_engine_sim ${with_holds} --without rollovers
              --from 14300676 --seeds 1)
register_test(sim_passed_starts_tie sim test_engine_sim ${with_holds} --from 1530632 --seeds 1)
register_test(sim_twin_stops_no_holder sim test_engine_sim ${with_holds} --from 1760603 --seeds 1)
register_test(sim_hold_hears_of_refusal sim test_engine_sim ${with_holds} --from 1760297 --seeds 1)
register_test(sim_patience_ends_in_pass sim test_engine_sim ${with_holds} --from 16920030 --seeds 1)
register_test(sim_exempt_holder_makes_way sim test_engine_sim --with queues --from 20270238 --seeds 1)
register_test(sim_stopped_behind_two_holders sim test_engine_sim --with queues --from 1860153 --seeds 1)
register_test(sim_rest_after_new_queues sim test_engine_sim --with queues --from 1860255 --seeds 1)
register_test(sim_units_read_amid_update sim test_engine_sim --with queues --from 16900610 --seeds 1)
register_test(sim_later_victim_is_no_choice sim test_engine_sim --with queues --from 16901435 --seeds 1)
register_test(sim_explanation_wakes_no_heir sim test_engine_sim --only muster --with queues
              --with allocations --from 17520153 --seeds 1)
register_test(sim_line_begins_in_idle_step sim test_engine_sim --only muster --with queues
              --with allocations --from 17520755 --seeds 1)
register_test(sim_without_queues sim test_engine_sim --without queues --seeds 10)
register_test(sim_without_owners sim test_engine_sim --without owners --without devices --seeds 10)

file(GLOB scripts CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/golden/*.sh)
foreach(script IN LISTS scripts)
  cmake_path(GET script STEM name)
  register_test(golden_${name} golden sh ${script} BUILD_DEPENDS muster)
endforeach()
file(GLOB scripts CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/golden/*.py)
foreach(script IN LISTS scripts)
  cmake_path(GET script STEM name)
  register_test(golden_${name} golden python3 -B ${script} BUILD_DEPENDS muster muster-with-accounts)
  set_property(TEST golden_${name} APPEND PROPERTY
               ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/support)
endforeach()

# In this dump, the trial of one gated gang starts a member that the next trial must not see.
register_test(golden_agreement_of_gated_gangs golden python3 -B tests/golden/agreement.py
              --only dumps --first 453 --count 1 BUILD_DEPENDS muster)
set_property(TEST golden_agreement_of_gated_gangs APPEND PROPERTY
             ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/support)

# The longest tests start first, and take minutes under sanitizers.
set_tests_properties(test_engine_sim golden_oracle PROPERTIES COST 100 TIMEOUT 1500)
if(CMAKE_CROSSCOMPILING) # Its thousands of runs take half an hour of CPU time under emulation.
  set_tests_properties(golden_oracle PROPERTIES TIMEOUT 3600)
endif()

file(GLOB fuzz_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/fuzz/fuzz_*.c)
foreach(source IN LISTS fuzz_sources)
  cmake_path(GET source STEM name)
  string(REGEX REPLACE "^fuzz_" "" subject ${name})
  if(MST_FUZZ)
    add_executable(${name} ${source})
    target_link_options(${name} PRIVATE -fsanitize=fuzzer)
  else()
    add_executable(${name} ${source} tests/fuzz/replay_main.c)
    register_test(${name} fuzz ${name} tests/fuzz/corpus/${subject})
  endif()
  target_link_libraries(${name} PRIVATE support)
  if(jansson_FOUND)
    target_compile_definitions(${name} PRIVATE MST_HAVE_JANSSON)
    target_link_libraries(${name} PRIVATE PkgConfig::jansson)
  endif()
endforeach()

# --- benchmarks -----------------------------------------------------------------------------------

if(CMAKE_BUILD_TYPE STREQUAL Release)
  file(GLOB bench_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/bench/micro/bench_*.c)
  file(GLOB bench_shared CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/bench/micro/*.c)
  list(FILTER bench_shared EXCLUDE REGEX "/bench_[^/]*$")
  add_custom_target(benchmarks)
  add_library(bench_support STATIC ${bench_shared})
  target_include_directories(bench_support PUBLIC bench/micro)
  target_link_libraries(bench_support PUBLIC support mst_version)
  foreach(source IN LISTS bench_sources)
    cmake_path(GET source STEM name)
    add_executable(${name} ${source})
    add_dependencies(benchmarks ${name})
    target_link_libraries(${name} PRIVATE bench_support)
  endforeach()
endif()

# --- install --------------------------------------------------------------------------------------

file(GLOB man_pages CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/docs/man/*.1)
foreach(page IN LISTS man_pages)
  cmake_path(GET page FILENAME name)
  configure_file(${page} man/${name} @ONLY)
  install(FILES ${PROJECT_BINARY_DIR}/man/${name} DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
endforeach()
foreach(kept "muster.bash;muster;bash-completion/completions" "_muster;_muster;zsh/site-functions")
  list(GET kept 0 file)
  list(GET kept 1 as)
  list(GET kept 2 dir)
  if(EXISTS ${PROJECT_SOURCE_DIR}/docs/completion/${file})
    install(FILES docs/completion/${file} DESTINATION ${CMAKE_INSTALL_DATADIR}/${dir} RENAME ${as})
  endif()
endforeach()
install(PROGRAMS tools/kueue-to-values DESTINATION ${CMAKE_INSTALL_DATADIR}/muster)
install(DIRECTORY examples DESTINATION ${CMAKE_INSTALL_DOCDIR} MESSAGE_NEVER)
foreach(file LICENSE README.md)
  if(EXISTS ${PROJECT_SOURCE_DIR}/${file})
    install(FILES ${file} DESTINATION ${CMAKE_INSTALL_DOCDIR})
  endif()
endforeach()

# CPack takes the package's architecture and dependencies from the machine that it runs on.
if(TARGET muster AND EXISTS ${PROJECT_SOURCE_DIR}/deploy/debian AND NOT CMAKE_CROSSCOMPILING)
  include(cmake/package.cmake)
endif()
