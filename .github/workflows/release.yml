# CONTRIBUTING.md has the steps of a release, and the variables that choose the registry.
# If CI and the seeded simulations pass, this pushes REGISTRY/muster and oci://REGISTRY/charts/muster. It attaches
# the chart, the archives and their SBOMs, the krew manifest, the Debian packages and glibc's source to the release.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  package:
    strategy:
      matrix:
        include:
        - {arch: amd64, runner: ubuntu-24.04}
        - {arch: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    container: debian:12
    env:
      HAS_LOGIN: ${{ secrets.REGISTRY_USER != '' && secrets.REGISTRY_TOKEN != '' }}
    steps:
    - if: vars.REGISTRY == '' && vars.PACKAGES_HOST == ''
      run: echo "Set the variable PACKAGES_HOST or REGISTRY; see Releasing in CONTRIBUTING.md." && exit 1
    - if: vars.REGISTRY != '' && env.HAS_LOGIN != 'true'
      run: echo "The variable REGISTRY needs the secrets REGISTRY_USER and REGISTRY_TOKEN." && exit 1
    - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        persist-credentials: false
    - uses: ./.github/actions/tools
    - run: |
        tools/version --tag "$GITHUB_REF_NAME"
        make package
        tools/release/check-deb build/release/muster_*.deb
        make dist-source
        MUSTER=$(echo build/dist/*/muster) sh tests/golden/stored.sh
        mkdir build/assets
        cp build/release/muster_*.deb build/dist/*muster-*.tar.gz build/dist/*.spdx.json build/assets
        tar -cf "build/assets/glibc-source-$(dpkg --print-architecture).tar" --transform 's|.*/||' build/dist/glibc_*
    - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
      with:
        name: package-${{ matrix.arch }}
        path: build/assets
        if-no-files-found: error

  ci:
    needs: package
    uses: ./.github/workflows/ci.yml

  seeds:
    needs: package
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    container: {image: "debian:12", options: --init}
    steps:
    - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        persist-credentials: false
    - uses: ./.github/actions/tools
    - run: make --keep-going seeds queue-seeds hold-seeds daemon-seeds

  publish:
    needs: [ci, seeds]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
      packages: write
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        persist-credentials: false
    - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
      with:
        pattern: package-*
        merge-multiple: true
        path: build/assets
    - uses: ./.github/actions/tools
    - run: sudo tools/deps --install oci
    - name: Choose the registry
      env:
        NAME: ${{ vars.REGISTRY || format('{0}/{1}', vars.PACKAGES_HOST, github.repository_owner) }}
      run: echo "REGISTRY=${NAME,,}" >>"$GITHUB_ENV"
    - name: Package the chart, with the image as its default
      run: |
        sed -i "s|^  repository: \"\"|  repository: $REGISTRY/muster|" deploy/values.yaml
        helm package deploy --destination build/assets
        helm template build/assets/*.tgz | grep -F "image: $REGISTRY/muster:$(cat VERSION)"
    - name: Push the image and the chart
      env:
        # The workflow's own token never goes to the host in the variable REGISTRY.
        REGISTRY_USER: ${{ vars.REGISTRY == '' && github.actor || secrets.REGISTRY_USER }}
        REGISTRY_TOKEN: ${{ vars.REGISTRY == '' && github.token || secrets.REGISTRY_TOKEN }}
        REGISTRY_AUTH_FILE: ${{ runner.temp }}/auth.json
      run: |
        skopeo login "${REGISTRY%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_TOKEN"
        helm registry login "${REGISTRY%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_TOKEN"
        image=$REGISTRY/muster:$(cat VERSION)
        # A second run must not replace an image that users may have pulled.
        if ! skopeo inspect --raw "docker://$image" >/dev/null 2>&1; then
          tools/release/image --push "$image" build/assets/muster-*.tar.gz
        fi
        # The chart lets muster run on nodes of both architectures.
        for arch in amd64 arm64; do
          skopeo --override-arch "$arch" inspect --format '{{.Architecture}}' "docker://$image" | grep -x "$arch"
        done
        helm push build/assets/*.tgz "oci://$REGISTRY/charts"
    - name: Create the release
      env:
        GH_TOKEN: ${{ github.token }}
      run: |
        tools/release/krew-manifest "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME" \
          build/assets/krew-*.tar.gz >build/assets/muster.yaml
        (cd build/assets && sha256sum -- *.deb *.tgz *.tar.gz *.tar *.yaml *.json >SHA256SUMS)
        gh release create "$GITHUB_REF_NAME" build/assets/* --verify-tag --title "muster $(cat VERSION)" --notes "
        Before you upgrade, read the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md).

            helm install muster oci://$REGISTRY/charts/muster --version $(cat VERSION) -n kube-system"
