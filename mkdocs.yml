# `make docs` builds this site.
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
  /spec/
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
nav:
- First steps:
  - index.md
  - getting-started.md
  - how-muster-decides.md
  - repository/examples/README.md
- For users:
  - guide/run-a-job.md
  - guide/why-a-job-waits.md
  - guide/serve-a-model.md
  - guide/terms.md
- For administrators:
  - guide/evaluate.md
  - guide/pilot.md
  - guide/install.md
  - guide/teams.md
  - guide/launchers.md
  - guide/autoscaler.md
  - guide/operate.md
  - guide/kueue.md
  - guide/switch.md
- Reference:
  - Lists: [arguments.md, labels.md, metrics.md, alerts.md]
  - Gangs: [inferred-gangs.md, adapters.md, gang-health.md, restarts.md]
  - Placement: [packing.md, topology.md, devices.md, faulty-nodes.md, extenders.md]
  - Full clusters: [queues.md, node-pools.md, preemption.md, reservations.md, consolidation.md, autoscalers.md]
  - Commands: [jobs.md, explain.md, history.md, ui.md, simulate.md, traces.md, workloads.md, input.md]
  - Running muster: [repository/deploy/README.md, operations.md, versions.md, compatibility.md, repository/SECURITY.md]
- Man pages:
  - man/muster.md
  - man/muster-config.md
  - man/muster-doctor.md
  - man/muster-explain.md
  - man/muster-forecast.md
  - man/muster-history.md
  - man/muster-jobs.md
  - man/muster-preflight.md
  - man/muster-scheduler.md
  - man/muster-simulate.md
  - man/muster-snapshot.md
  - man/muster-status.md
  - man/muster-top.md
  - man/muster-ui.md
- benchmarks.md
- repository/CHANGELOG.md
- Developers: [repository/CONTRIBUTING.md, architecture.md, style.md, testing.md, spec/README.md]
