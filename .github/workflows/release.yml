# CONTRIBUTING.md has the steps of a release, and the variable and secrets that this needs.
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
    - if: vars.REGISTRY == '' || env.HAS_LOGIN != 'true'
      run: echo "Set the variable REGISTRY and the secrets REGISTRY_USER and REGISTRY_TOKEN." && exit 1
    - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make python3
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        persist-credentials: false
    - run: |
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        tools/version --tag "$GITHUB_REF_NAME"
        make package
        tools/check-deb build/release/muster_*.deb
    - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
      with:
        name: package-${{ matrix.arch }}
        path: build/release/muster_*_${{ matrix.arch }}.deb
        if-no-files-found: error

  image:
    needs: package
    strategy:
      matrix:
        include:
        - {arch: amd64, runner: ubuntu-24.04}
        - {arch: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    env:
      ARCH: ${{ matrix.arch }}
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        persist-credentials: false
    - run: |
        docker build --platform "linux/$ARCH" --tag "muster:$ARCH" .
        for recording in tests/golden/stored/upstream-*.jsonl tests/golden/stored/muster-gang-fits.jsonl; do
          docker run --rm --read-only --volume "$PWD:/source:ro" "muster:$ARCH" simulate --replay "/source/$recording"
        done
        docker save --output "$ARCH.tar" "muster:$ARCH"
    - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
      with:
        name: image-${{ matrix.arch }}
        path: ${{ matrix.arch }}.tar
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
    - run: |
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        make --keep-going seeds queue-seeds hold-seeds daemon-seeds

  publish:
    needs: [ci, image, seeds]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
    env:
      REGISTRY: ${{ vars.REGISTRY }}
    steps:
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        persist-credentials: false
    - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
      with:
        pattern: image-*
        merge-multiple: true
        path: build/images
    - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
      with:
        pattern: package-*
        merge-multiple: true
        path: build/assets
    - name: Package the chart, with the image as its default
      run: |
        sed -i "s|^  repository: \"\"|  repository: $REGISTRY/muster|" deploy/values.yaml
        helm package deploy --destination build/assets
        helm template build/assets/*.tgz | grep -F "image: $REGISTRY/muster:$(cat VERSION)"
    - name: Push the image and the chart
      env:
        REGISTRY_USER: ${{ secrets.REGISTRY_USER }}
        REGISTRY_TOKEN: ${{ secrets.REGISTRY_TOKEN }}
      run: |
        docker login "${REGISTRY%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_TOKEN"
        helm registry login "${REGISTRY%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_TOKEN"
        image=$REGISTRY/muster:$(cat VERSION)
        # A second run must not replace an image that users may have pulled.
        if ! docker buildx imagetools inspect "$image" >/dev/null 2>&1; then
          for arch in amd64 arm64; do
            docker load --input "build/images/$arch.tar"
            docker tag "muster:$arch" "$image-$arch"
            docker push "$image-$arch"
          done
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
        fi
        # The chart lets muster run on nodes of both architectures.
        for arch in amd64 arm64; do
          docker buildx imagetools inspect "$image" | grep "Platform: *linux/$arch"
        done
        helm push build/assets/*.tgz "oci://$REGISTRY/charts"
    - name: Create the release
      env:
        GH_TOKEN: ${{ github.token }}
      run: |
        (cd build/assets && sha256sum -- *.deb *.tgz >SHA256SUMS)
        gh release create "$GITHUB_REF_NAME" build/assets/* --verify-tag --title "muster $(cat VERSION)" --notes "
        Before you upgrade, read the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md).

            helm install muster oci://$REGISTRY/charts/muster --version $(cat VERSION) -n kube-system"
