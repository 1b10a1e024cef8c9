# This toolchain builds for arm64 with the cross compiler of Debian or tools/toolchain, and runs the tests under qemu-user.
# `tools/deps --unpack arm64 BUILD_DIRECTORY/sysroot` provides the libraries.

set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_C_COMPILER aarch64-linux-gnu-gcc)
if(NOT CMAKE_SYSROOT) # CMake's trial builds have other directories, and inherit the value.
  set(CMAKE_SYSROOT ${CMAKE_BINARY_DIR}/sysroot)
endif()
# Only Debian's own linker looks there for the libraries that other libraries need.
add_link_options("LINKER:-rpath-link=${CMAKE_SYSROOT}/usr/lib/aarch64-linux-gnu"
                 "LINKER:-rpath-link=${CMAKE_SYSROOT}/lib/aarch64-linux-gnu")
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(ENV{PKG_CONFIG_SYSROOT_DIR} ${CMAKE_SYSROOT})
set(ENV{PKG_CONFIG_LIBDIR} ${CMAKE_SYSROOT}/usr/lib/aarch64-linux-gnu/pkgconfig)
set(ENV{PKG_CONFIG_PATH} "")
# Graviton2 has this core.
set(CMAKE_CROSSCOMPILING_EMULATOR qemu-aarch64 -cpu neoverse-n1 -L ${CMAKE_SYSROOT})
