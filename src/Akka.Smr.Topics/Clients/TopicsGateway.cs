using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Extensibility;
using Akka.Smr.Retries;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Google.Protobuf;

namespace Akka.Smr.Topics.Clients;

/// <summary>The members of a group that store its topics, and those of them that keep up with the leader.</summary>
internal sealed record ReplicaSet(GroupMember? Leader, IReadOnlyList<GroupMember> Members, IReadOnlyList<GroupMember> InSync);

/// <summary>
/// Sends the messages of topics.proto to one group, for the native client and the Kafka listener. A request without a reply throws
/// <see cref="SmrRejectedException"/> if it had no effect, and <see cref="SmrUnknownOutcomeException"/> otherwise. Thread-safe.
/// </summary>
internal sealed class TopicsGateway
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(2);

    private readonly PackageGroup _group;
    private long _commandIndex;

    public TopicsGateway(ExtendedActorSystem system, PackageGroup group, TopicsSettings settings)
    {
        (System, Group, Settings, _group) = (system, group.Client, settings, group);
        MaxBatchBytes = group.MaxMessageBytes - Limits.EnvelopeBytes;
        (Records, Consumers, Changes) = (new RecordGateway(this), new ConsumerGroupGateway(this), new TopicWatch(this));
    }

    public ExtendedActorSystem System { get; }

    public SmrClient Group { get; }

    public TopicsSettings Settings { get; }

    /// <summary>The maximum size of a batch, and of all batches in one message.</summary>
    public int MaxBatchBytes { get; }

    public RecordGateway Records { get; }

    public ConsumerGroupGateway Consumers { get; }

    public TopicWatch Changes { get; }

    public TaskClock Clock => new(System);

    /// <summary>True if this node's site has only a copy of the topics, which may lag behind the other site.</summary>
    public bool IsCopy => _group.Site.HasCopies;

    /// <summary>A log index that this node has recently seen committed.</summary>
    public long KnownIndex => Math.Max(Volatile.Read(ref _commandIndex), Records.KnownIndex);

    public async Task<T> Execute<T>(IMessage command, CancellationToken cancellation = default)
    {
        var result = await Group.Execute<T>(command, cancellation).ConfigureAwait(false);
        var reply = ValueOf(result, cancellation);
        Volatile.Write(ref _commandIndex, result.Index);
        return reply;
    }

    /// <summary>Runs a query linearizably. At a standby it reads the copy instead.</summary>
    public async Task<T> Query<T>(IMessage query, CancellationToken cancellation = default) =>
        (await QueryAt<T>(query, 0, cancellation).ConfigureAwait(false)).Value;

    /// <summary>
    /// Runs a query on any state that has applied a log index. It runs as in <see cref="Query"/> if the index is zero, or if a fork has
    /// lost it. Returns the reply and the index of the state.
    /// </summary>
    public async Task<(T Value, long Index)> QueryAt<T>(IMessage query, long atLeast, CancellationToken cancellation)
    {
        var result = atLeast > 0 ? await Group.Query<T>(query, ReadBound.AtLeast(atLeast), cancellation).ConfigureAwait(false) : default;
        if (atLeast == 0 || result is { Outcome: SmrOutcome.Rejected, Rejection: SmrRejection.NotHandled or SmrRejection.StateTooOld })
            result = await Group.Query<T>(query, ReadConsistency.Linearizable, cancellation).ConfigureAwait(false);
        if (result is { Outcome: SmrOutcome.Rejected, Rejection: SmrRejection.NotPrimary } && IsCopy)
            result = await Group.Query<T>(query, ReadBound.AtLeast(1), cancellation).ConfigureAwait(false);
        return (ValueOf(result, cancellation), result.Index);
    }

    /// <summary>Repeats an idempotent call while the group is unavailable, or while this node's site is not the primary.</summary>
    public Task<T> Retry<T>(Func<Task<T>> call, CancellationToken cancellation) => new RetryLoop(System, RetryDelay)
    {
        AlsoAfter = static failure => failure
            is SmrUnknownOutcomeException or SmrRejectedException { Reason: SmrRejection.NotPrimary or SmrRejection.StateTooOld },
    }.Run(call, cancellation);

    /// <summary>Describes a topic. Throws a <see cref="TopicException"/> if it does not exist.</summary>
    public async Task<TopicDetails> Describe(string topic, bool withPartitions, CancellationToken cancellation)
    {
        var query = new DescribeTopic { Name = topic, WithPartitions = withPartitions };
        var details = await Query<TopicDetails>(query, cancellation).ConfigureAwait(false);
        return details.Topic is null ? throw TopicException.UnknownTopic(topic) : details;
    }

    public async Task<List<TopicEntry>> Topics(CancellationToken cancellation = default)
    {
        var (all, query) = (new List<TopicEntry>(), new ListTopics());
        while ((await Query<TopicPage>(query, cancellation).ConfigureAwait(false)).Topics is [.., var last] page)
        {
            all.AddRange(page);
            query = new ListTopics { After = last.Name };
        }

        return all;
    }

    /// <summary>Returns those of the named topics that exist, and possibly others. It runs at least one query.</summary>
    public async Task<List<TopicEntry>> Topics(IEnumerable<string> names, CancellationToken cancellation = default)
    {
        var (found, valid) = (new List<TopicEntry>(), names.Where(Limits.IsTopicName).Distinct().DefaultIfEmpty("").ToList());
        if (valid.Count > Limits.Partitions)
            return await Topics(cancellation).ConfigureAwait(false);
        foreach (var part in valid.Chunk(Limits.PageTopics))
            found.AddRange((await Query<TopicPage>(new ListTopics { Names = { part } }, cancellation).ConfigureAwait(false)).Topics);
        return found;
    }

    /// <summary>Returns the topics that were ever filled from a topic or an export's source, directly or through others.</summary>
    public async Task<List<string>> DerivedFrom(string topic, CancellationToken cancellation)
    {
        List<string> found = [topic];
        for (var i = 0; i < found.Count; i++)
        {
            var query = new ListOutputs { Topic = found[i] };
            while ((await Query<OutputPage>(query, cancellation).ConfigureAwait(false)).Topics is [.., var last] page)
                (found, query) = ([.. found.Union(page)], new ListOutputs { Topic = query.Topic, After = last });
        }

        return found[1..];
    }

    /// <summary>Asks the leader which members keep up. Without a leader, none is in sync.</summary>
    public async Task<ReplicaSet> Replicas(CancellationToken cancellation = default)
    {
        var status = await Group.Status(cancellation).ConfigureAwait(false);
        var leader = status.Members.FirstOrDefault(member => member.Name == status.Leader);
        if (leader is not null && leader.Name != status.Node)
        {
            using var timeout = Clock.Timeout(LeaderTimeout, cancellation);
            try
            {
                status = await Group.StatusOf(leader, timeout.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
            {
                // The follower has not noticed yet that its leader is gone.
            }
        }

        var members = status.Members.Where(static member => member.Kind != "witness").ToList();
        var behind = status.UnreachableMembers.Concat(status.LaggingMembers);
        return status.Leader == status.Node
            ? new ReplicaSet(leader, members, [.. members.ExceptBy(behind, static member => member.Name)])
            : new ReplicaSet(null, members, []);
    }

    private static T ValueOf<T>(SmrResult<T> result, CancellationToken cancellation)
    {
        if (!result.IsDone)
            cancellation.ThrowIfCancellationRequested();
        return result.ValueOrThrow()!;
    }
}
