using System.Collections.Concurrent;
using Akka.Smr.Aggregates.Shards.Disk;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>The options of a shard's state machine.</summary>
internal sealed record ShardOptions
{
    /// <summary>
    /// The maximum number of active aggregates, which may be zero. All others are kept serialized. Replicas may use different values.
    /// </summary>
    public int MaxActive { get; init; } = 1000;

    /// <summary>False in a test, which applies every decision again as a follower does, and throws if the states differ.</summary>
    public bool TriesDeterminism { get; init; } = true;

    /// <summary>The name of the shard's region.</summary>
    public string Region { get; init; } = "";

    /// <summary>Returns true if another region was started on this node, at least as a proxy.</summary>
    public Func<Actor.ActorSystem, string, bool> IsRegionStarted { get; init; } = static (_, _) => true;

    /// <summary>Returns the size of the largest command of a region; null if the region was not started on this node.</summary>
    public Func<Actor.ActorSystem, string, int?> MaxCommandBytes { get; init; } = static (_, _) => int.MaxValue;

    /// <summary>Describes this node; null for a shard outside a region.</summary>
    public Func<Actor.ActorSystem, Protocol.ShardHost?> DescribeHost { get; init; } = static _ => null;

    /// <summary>The journal of the region's history, according to this node's settings; null for none.</summary>
    public string? History { get; init; }

    /// <summary>True if this node has a backup directory for the region.</summary>
    public bool HasBackupDirectory { get; init; }

    /// <summary>Returns the time at which this node has started the region, in UTC ticks; zero while it starts.</summary>
    public Func<Actor.ActorSystem, long> StartedAt { get; init; } = static _ => 0;

    /// <summary>Returns the reader of the region's history, or else of the feeds; null while the region starts.</summary>
    public Func<Actor.ActorSystem, Protocol.IHistoryReader?> HistoryReader { get; init; } = static _ => null;

    /// <summary>How long this node, as the leader, has an idempotency key kept.</summary>
    public TimeSpan KeyRetention { get; init; } = TimeSpan.FromDays(1);

    /// <summary>The same for the outcome of a session's transaction.</summary>
    public TimeSpan NumberRetention { get; init; } = TimeSpan.FromDays(1);

    /// <summary>How long this node keeps replaced records; zero if it keeps none, and stamps no decisions.</summary>
    public TimeSpan PastStates { get; init; }

    /// <summary>Returns this shard's share of the node's memory for those records.</summary>
    public Func<Actor.ActorSystem, long> MaxPastBytes { get; init; } = static _ => long.MaxValue;

    /// <summary>The serialized size past which no command grows a state. Only tests change it.</summary>
    public long MaxStateBytes { get; init; } = 64 << 20;

    /// <summary>Returns the size of the largest reply that this node sends in one message.</summary>
    public Func<Actor.ActorSystem, int> MaxReplyBytes { get; init; } = static _ => int.MaxValue;

    /// <summary>The shard's group number.</summary>
    public int Number { get; init; } = 1;

    /// <summary>
    /// The region's initial shard count. It determines the shard's initial slices; a shard that was added later has none.
    /// </summary>
    public int InitialShards { get; init; } = 1;

    /// <summary>
    /// The <see cref="Definitions.DefinitionChecks"/> warnings already logged. The shards of a region on one node share it, so that each is
    /// logged once.
    /// </summary>
    public ConcurrentDictionary<string, bool> LoggedWarnings { get; init; } = new(StringComparer.Ordinal);

    /// <summary>Receives the shard's reports once it is on disk; null for a shard outside a region.</summary>
    public DiskSignals? Signals { get; init; }

    /// <summary>The codecs that the versions of one state machine share. The newest version creates it and passes it on.</summary>
    public Dictionary<int, AggregateRecordCodec>? Upgrades { get; init; }
}
