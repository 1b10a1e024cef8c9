# muster in an image: built on Debian 12, run on Debian 12 without a shell's worth of extras.
#
#   docker build -t muster .
#   docker run --rm --read-only muster version
#
# That image has only the builder's architecture. docs/install.md explains this command for both:
#
#   docker buildx build --platform linux/amd64,linux/arm64 -t REGISTRY/muster:TAG --push .
#
# The other architecture compiles slowly under QEMU, from Docker Desktop or the package qemu-user-static.
#
# The build context is the checkout; .dockerignore leaves out what is built in it. With .git in the
# context `muster version` names the commit.

FROM mambaorg/micromamba:2 AS micromamba

FROM debian:12 AS build
RUN apt-get update \
    && apt-get install -y --no-install-recommends git ca-certificates \
    && rm -rf /var/lib/apt/lists/*
WORKDIR /src
# The packages first: they change less often than the sources.
COPY --from=micromamba /bin/micromamba /usr/local/bin/
COPY tools/deps tools/toolchain tools/
ENV PATH=/opt/toolchain/bin:/usr/local/bin:/usr/sbin:/usr/bin
RUN tools/toolchain /opt/toolchain && tools/deps --install build
COPY . .
RUN git config --global --add safe.directory /src \
    && cmake --preset release -B /build \
    && cmake --build /build --parallel --target muster \
    && DESTDIR=/out cmake --install /build --prefix /usr --strip \
    && rm -rf /out/usr/share

FROM debian:12-slim
RUN apt-get update \
    && apt-get install -y --no-install-recommends \
        ca-certificates libcurl4 libevent-2.1-7 libevent-openssl-2.1-7 libpcre2-8-0 libssl3 libutf8proc2 libyaml-0-2 \
    && rm -rf /var/lib/apt/lists/* /var/log/* /var/cache/debconf/*
COPY --from=build /out/ /
# A library that is missing should stop the build, not the first start.
RUN ["muster", "version"]
USER 65532:65532
EXPOSE 10259
ENTRYPOINT ["muster"]
CMD ["scheduler"]
