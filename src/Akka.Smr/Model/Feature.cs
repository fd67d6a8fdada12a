using Akka.Smr.Runtime;

namespace Akka.Smr;

/// <summary>
/// A stored format or a replicated rule, with the level from which a group may use it. This is the table for all packages: add a row for
/// anything that the previous release could not read, or would apply differently. A row of an earlier level stays only while replay, a
/// follower's snapshot or a validator needs it, because no leader writes such a level.
/// </summary>
/// <param name="Name">Names the feature in an error, as the subject of "needs".</param>
/// <param name="Level">See <see cref="FeatureLevels"/>. It never changes once it is released.</param>
[ExtensionApi]
internal sealed record Feature(string Name, int Level)
{
    /// <summary>Payloads with every member and with comparers, and the names of tables in snapshots.</summary>
    public static Feature StrictFormats { get; } = new("The strict format", 7);

    /// <summary>The entry that raises the level, and the level in a snapshot's header.</summary>
    public static Feature RecordedLevel { get; } = new("A recorded feature level", 8);

    /// <summary>The description of the stored types in a snapshot's header.</summary>
    public static Feature RecordedTypes { get; } = new("A description of the stored types", 8);

    /// <summary>Enum names, former names and a canonical order in the JSON of a ledger's contracts.</summary>
    public static Feature StableContractJson { get; } = new("The stable JSON of contracts", 8);

    /// <summary>A ledger's policy with witnesses, and their cosignatures in its rounds.</summary>
    public static Feature LedgerWitnesses { get; } = new("A policy with witnesses", 8);

    /// <summary>Receipts and digests that ignore the order of hashed collections, whatever serializer writes them.</summary>
    public static Feature UnorderedResults { get; } = new("Comparing results without their order", 8);

    /// <summary>States, rows and replies that rely on their constructors for the comparers of get-only collections.</summary>
    public static Feature OwnersComparers { get; } = new("A comparer from a constructor", 8);

    /// <summary>Receipts and digests that ignore the types of a reply's numbers, times and collections.</summary>
    public static Feature UntypedReplies { get; } = new("Comparing replies without their members' types", 8);

    /// <summary>Receipts and decisions name the leader's major version of .NET, unless it is 11.</summary>
    public static Feature RecordedRuntime { get; } = new("Recording the runtime of a result", 11);

    /// <summary>A subscriber's row may be in any of its regions, and may have the positions of regions that it no longer reads.</summary>
    public static Feature ChangedSubscriberRegions { get; } = new("Changing the regions of a subscriber", 11);

    /// <summary>An idle runner does not write its row, and a projection's positions may be in a second row.</summary>
    public static Feature SparingRunners { get; } = new("Sparing the row of a projection or subscriber", 11);

    /// <summary>An actor's timer with a delay below zero is due at once. Before, its command fails.</summary>
    public static Feature OverdueTimers { get; } = new("A timer that is overdue", 11);

    /// <summary>An actor's timer gets a prefix if its key looks like that of work that is set aside.</summary>
    public static Feature EscapedTimerKeys { get; } = new("A timer key with a reserved prefix", 11);

    /// <summary>An erasure keeps the pending calls of its id, and their refusals that no handler has taken.</summary>
    public static Feature CallsOfErased { get; } = new("Finishing the calls of an erased aggregate", 11);

    /// <summary>The request that makes a leader end a call without an answer.</summary>
    public static Feature DiscardedCalls { get; } = new("Discarding a call", 11);

    /// <summary>Every replica of a shard records its calls. Below this level, a replica of version 2.0.0 may have ignored some.</summary>
    public static Feature RecordedCalls { get; } = new("A complete record of calls", 11);

    /// <summary>The delegates in the copy of an aggregate's state act on that copy, and not on the original.</summary>
    public static Feature CopiedDelegates { get; } = new("A state that its own delegates read or change", 8);

    /// <summary>A node opens its own session even if named sessions fill the table.</summary>
    public static Feature ReservedSessions { get; } = new("A reserved session", 8);

    /// <summary>The users, roles and permissions of etcd's clients in the coordination store.</summary>
    public static Feature StoredUsers { get; } = new("Managing users and roles", 8);

    /// <summary>The nodes of an idle region log no heartbeats, and count as live meanwhile.</summary>
    public static Feature PausedHeartbeats { get; } = new("Pausing a region's heartbeats", 8);

    /// <summary>A shard does not split for its load while its node has no idle core.</summary>
    public static Feature SplitsNeedIdleCores { get; } = new("Splitting only with an idle core", 8);

    /// <summary>A region numbers its new shards from the time of its last fork.</summary>
    public static Feature ShardNumbersByClock { get; } = new("Numbering shards from the time of a fork", 8);

    /// <summary>A region's plan records that a switch-over has stopped it, so that any node can return it to service.</summary>
    public static Feature RecordedPreparation { get; } = new("Recording the preparation of a switch-over", 8);

    /// <summary>One row of the replicated journal's index has the offsets of several events.</summary>
    public static Feature SparseJournalIndex { get; } = new("The journal's sparse index", 8);

    /// <summary>Rows of idempotency keys in the order of expiry, and a table file for the keys of a state machine in memory.</summary>
    public static Feature IndexedKeys { get; } = new("Writing each idempotency key once", 8);

    /// <summary>A tombstone does not expire while it is the last record of its partition.</summary>
    public static Feature KeptLastRecord { get; } = new("Keeping a partition's last record", 8);

    /// <summary>One command of the topics' cleaner visits many partitions, and a long retention is applied less often.</summary>
    public static Feature BatchedCleaning { get; } = new("Cleaning several partitions in one command", 8);

    /// <summary>Kafka's further topic settings, static members of consumer groups, and the deletion of single offsets.</summary>
    public static Feature KafkaAdministration { get; } = new("Kafka's administration of topics and groups", 8);

    /// <summary>Values in JSON that version 1.2.0 cannot restore, and the identity of singletons and enumeration classes.</summary>
    public static Feature CommonTypes { get; } = new(
        "Storing an enumeration class, a value object with a converter, an F# Map, a nested protobuf message or an ActivityContext", 8);

    /// <summary>
    /// Values that version 1.3.0 cannot restore from JSON, the identity of an enumeration class with a method, and the failure of a
    /// command whose reply is unreadable.
    /// </summary>
    public static Feature DomainValues { get; } = new(
        "Storing a value without a usable constructor, an IP or mail address, a time zone or a ReadOnlyMemory<byte>", 9);

    /// <summary>The leases that exist when authentication is enabled can be renewed without a token for some minutes.</summary>
    public static Feature LeaseGrace { get; } = new("Renewing earlier leases after authentication is enabled", 9);

    /// <summary>The coordination store marks the password that an import has verified, and the next run replaces or removes it.</summary>
    public static Feature ImportedPasswords { get; } = new("Replacing the passwords of an earlier import", 9);

    /// <summary>A topic with records can become compacted, so the compactor also reads compressed and keyless records.</summary>
    public static Feature LateCompaction { get; } = new("Enabling compaction for a topic that has records", 9);

    /// <summary>An import into a replicated journal stores the replay filter of its source, with which actors then recover.</summary>
    public static Feature ImportedReplayFilter { get; } = new("Keeping the replay filter of an import's source", 10);

    /// <summary>A region's plan records the nodes that depart or are lost, and a replica move follows a node to its new address.</summary>
    public static Feature DepartingNodes { get; } = new("Moving the replicas of a departing node", 9);

    /// <summary>The time of a shard's state machine decides about its splits and merges, and a single busy slice causes no split.</summary>
    public static Feature SplitsByBusyTime { get; } = new("Splitting a shard whose state machine is the limit", 9);

    /// <summary>The plan of a region that is bootstrapped on disk records that its shards split at a larger size.</summary>
    public static Feature LargeShards { get; } = new("The default size of shards on disk", 9);

    /// <summary>A recovery or a promotion records the terms of the log that it keeps, so that other logs can be compared with it.</summary>
    public static Feature ComparableForks { get; } = new("Recording the terms of a fork", 9);

    /// <summary><c>Persist</c> without events succeeds in a shard that replicates commands.</summary>
    public static Feature EmptyDecisions { get; } = new("Persisting no events", 9);

    /// <summary>A shard that replicates commands fails one whose handler has applied its events already.</summary>
    public static Feature RepeatedEventCheck { get; } = new("Refusing events that would be applied twice", 9);

    /// <summary>A former event is upcast although the handler of a base type would take it.</summary>
    public static Feature UpcastInFamily { get; } = new("Upcasting an event that the handler of its base type takes", 9);

    /// <summary>An aggregate's command with a version or metadata, and the cause of a failure in sessions and keys.</summary>
    public static Feature TypedCalls { get; } = new("A typed call, or a transaction with metadata,", 9);

    /// <summary>
    /// An effect needs no handler of its failure, and work that would be dropped is set aside: an effect that is given up, a result whose
    /// aggregate has ended, and the timer or result of a replicated actor whose handler throws.
    /// </summary>
    public static Feature KeptWork { get; } = new("Retrying or discarding the work of a replicated actor", 10);

    /// <summary>A pending effect records that it is ordered.</summary>
    public static Feature OrderedEffects { get; } = new("Effects.RunInOrder", 10);

    /// <summary>The payloads of a call from a state machine to an aggregate, and of its answer.</summary>
    public static Feature AggregateCalls { get; } = new("Effects.Execute", 10);

    /// <summary>Topics count their consumer groups, and refuse a new one past a limit.</summary>
    public static Feature CountedConsumerGroups { get; } = new("A limit on the number of consumer groups", 10);

    /// <summary>An event has its aggregate's version and links to earlier events, and a shard stores where those chains begin.</summary>
    public static Feature EventLinks { get; } = new("Linking the events of an aggregate", 10);

    /// <summary>An aggregate's first event names the initial state with which it has begun, and a shard stores those states.</summary>
    public static Feature StartStates { get; } = new("Recording the start state of an aggregate", 11);

    /// <summary>A shard records that an imported snapshot has replaced events.</summary>
    public static Feature RecordedImportGaps { get; } = new("Recording the gaps of an import", 10);

    /// <summary>An actor's log lists the properties that a command fills, and its timers, effects and events keep private fields.</summary>
    public static Feature WholeRequests { get; } = new("Logging the filled properties of a command", 10);

    /// <summary>A caller's command fails if it starts a timer of an actor under a new key that is too long.</summary>
    public static Feature LimitedTimerKeys { get; } = new("The limit on the length of a timer key", 10);

    /// <summary>A shard stamps every change, and the stamp replaces the time of its events in the feed.</summary>
    public static Feature EventOrder { get; } = new("One order for the events of all shards", 10);

    /// <summary>An erasure removes its aggregate's effects, and is listed until a purge has replaced the aggregate's events with stubs.</summary>
    public static Feature Erasure { get; } = new("A purge", 10);

    /// <summary>The key of an event or an effect belongs to its reader, is renewed by a retry, and keeps no exception.</summary>
    public static Feature IssuedKeys { get; } = new("Renewing the key of an event or an effect", 11);

    /// <summary>A region records its members' starts, and the stamp up to which it has all erasures of the backup directory.</summary>
    public static Feature SettledErasures { get; } = new("Recording a complete purge", 11);

    /// <summary>A row of a shard on disk has room for a state of the largest size, and for the one that its lock has staged.</summary>
    public static Feature LargeRows { get; } = new("An aggregate of more than 64 MiB on disk", 11);

    /// <summary>A logged message reaches its handler as the union that has it as a case, or as the case that it holds.</summary>
    public static Feature UnionCases { get; } = new("Converting a message between a union and its case", 11);
}
