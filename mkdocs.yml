# `make docs` builds this site. The hooks take its navigation from docs/getting-started.md.
site_name: muster
site_description: A gang scheduler for Kubernetes
site_dir: build/site
strict: true
use_directory_urls: false
hooks: [tools/docs_hooks.py]
extra_css: [assets/site.css]
exclude_docs: |
  /man/*.1
  /completion/
not_in_nav: |
  /repository/
  /index.md
validation: {omitted_files: warn, unrecognized_links: warn, anchors: warn}
theme:
  name: material
  font: false
  features: [navigation.tabs, navigation.sections, navigation.footer, content.code.copy, search.highlight]
  palette:
  - {media: "(prefers-color-scheme: light)", scheme: default}
  - {media: "(prefers-color-scheme: dark)", scheme: slate}
markdown_extensions:
- pymdownx.highlight
- pymdownx.superfences
- toc:
    permalink: true
    # The anchors are the same as on GitHub.
    slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
