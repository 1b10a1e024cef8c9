# What `make run` and `make test` need, on any Linux with glibc and without root:
#
#   micromamba create -f environment.yml && micromamba run -n muster make run
#   conda env create -f environment.yml && conda activate muster && make run
#
# The system must have bash, coreutils, sed and grep, and for the tests gzip and util-linux.
name: muster
channels: [conda-forge, nodefaults]
dependencies:
- gcc>=16
- conda-gcc-specs # makes programs find the environment's libraries
- binutils
- cmake>=4.4
- ninja>=1.10
- make
- pkg-config
- yaml>=0.2.2
- xxhash>=0.8
- libcurl>=7.81
- libevent>=2.1.10
- openssl>=3.0
- pcre2>=10.37
- libutf8proc
- zlib
# Only for the tests. Minimal systems lack the last three.
- jansson
- python>=3.15
- diffutils
- findutils
- gawk
