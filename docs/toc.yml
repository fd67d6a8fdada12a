- { name: Overview, href: index.md }
- href: getting-started.md
- name: Concepts
  items:
    - href: concepts/replication.md
    - href: concepts/guarantees.md
    - href: concepts/sessions.md
    - href: concepts/reads.md
    - href: concepts/forks.md
    - href: concepts/protocols.md
    - href: concepts/glossary.md
- name: Replicated actors
  items:
    - href: guides/state-machines.md
    - href: guides/hosting.md
    - href: guides/timers-and-effects.md
    - href: guides/events.md
    - href: guides/idempotency-keys.md
    - href: guides/state-on-disk.md
    - href: guides/ledger.md
    - href: guides/testing.md
    - href: guides/byzantine.md
    - href: guides/changing-your-application.md
    - href: guides/versioning.md
    - href: guides/serialization.md
- name: Aggregates
  items:
    - href: guides/aggregates.md
    - href: guides/regions.md
    - href: guides/split-and-merge.md
    - href: guides/transactions.md
    - href: guides/aggregate-keys.md
    - href: guides/aggregate-history.md
    - href: guides/migration.md
- name: Persistent actors
  items:
    - href: guides/replicated-journal.md
    - href: operations/journal-import-export.md
- name: Topics
  items:
    - href: guides/topics.md
- name: Coordination
  items:
    - href: guides/coordination/overview.md
    - href: guides/coordination/keys.md
    - href: guides/coordination/sessions.md
    - href: guides/coordination/cache.md
    - href: guides/coordination/locks.md
    - href: guides/coordination/services.md
    - href: guides/coordination/leases.md
    - href: guides/coordination/etcd.md
- name: Operations
  items:
    - href: operations/server.md
    - href: operations/deployment.md
    - href: operations/storage.md
    - href: operations/transport.md
    - href: operations/security.md
    - href: operations/zones.md
    - href: operations/quorums.md
    - href: operations/monitoring.md
    - href: operations/membership.md
    - href: operations/backup-and-restore.md
    - href: operations/restore-to-a-time.md
    - href: operations/upgrading.md
    - href: operations/troubleshooting.md
    - href: operations/runbooks.md
    - href: operations/recovery.md
    - href: operations/standby.md
    - href: operations/site-lease.md
    - href: operations/site-runbooks.md
    - href: operations/performance.md
    - href: operations/capacity.md
- name: Reference
  items:
    - href: reference/configuration.md
    - href: reference/errors.md
    - href: reference/analyzer-rules.md
    - href: reference/cli.md
    - href: reference/http-api.md
- name: Internals
  items:
    - href: internals/architecture.md
    - href: internals/raft.md
    - href: internals/specification.md
    - href: internals/site-lease.md
    - href: internals/byzantine.md
    - href: internals/formats.md
    - href: internals/testing.md
    - href: internals/contributing.md
