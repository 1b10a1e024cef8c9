# muster-static links the objects of muster with static libraries. tools/release/dist builds it, after
# tools/release/static-curl has put libcurl into this build directory.

add_library(static_start OBJECT src/commands/cli/static_start.c)
target_link_libraries(static_start PRIVATE mst_flags PkgConfig::pkg_credentials)

# OpenSSL's own dependencies differ between distributions.
pkg_check_modules(tls REQUIRED libssl libcrypto)

add_executable(muster-static EXCLUDE_FROM_ALL
  ${all_objects} $<TARGET_OBJECTS:muster> $<TARGET_OBJECTS:static_start>)
target_link_libraries(muster-static PRIVATE
  ${PROJECT_BINARY_DIR}/curl/build/lib/libcurl.a
  nghttp2 z event_openssl event ${tls_STATIC_LIBRARIES} pcre2-8 utf8proc yaml m)
# tools/release/licenses reads the map.
target_link_options(muster-static PRIVATE
  -static-pie -Wl,-z,relro,-z,now,--gc-sections -Wl,-Map=muster-static.map)
if(CMAKE_SYSROOT) # The cross compiler would prefer its own glibc, which gets no security updates.
  target_link_options(muster-static PRIVATE -B${CMAKE_SYSROOT}/usr/lib/${CMAKE_LIBRARY_ARCHITECTURE})
endif()
