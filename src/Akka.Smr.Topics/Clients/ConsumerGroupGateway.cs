using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Google.Protobuf;

namespace Akka.Smr.Topics.Clients;

/// <summary>The requests about consumer groups that take several messages: those that wait, and those that have pages.</summary>
internal sealed class ConsumerGroupGateway(TopicsGateway gateway)
{
    // A replica that is cut off has no news, so a waiting member asks the leader this often.
    private static readonly TimeSpan ConfirmInterval = TimeSpan.FromSeconds(5);

    /// <summary>Joins a group, and waits until its next generation starts.</summary>
    public async Task<Joined> Join(JoinGroup command, CancellationToken cancellation = default)
    {
        command.MaxBytes = gateway.MaxBatchBytes;
        var joined = await gateway.Execute<Joined>(command, cancellation).ConfigureAwait(false);
        var query = new GetJoined { Group = command.Group, Member = joined.Member, Instance = command.Instance };
        return joined.IsPending
            ? await Poll<Joined>(command.Group, query, static reply => reply.IsPending, cancellation).ConfigureAwait(false)
            : joined;
    }

    /// <summary>Waits for a member's assignment, which the group's leader sends in the same way.</summary>
    public async Task<Synced> Sync(SyncGroup command, CancellationToken cancellation = default)
    {
        var synced = await gateway.Execute<Synced>(command, cancellation).ConfigureAwait(false);
        var query =
            new GetSynced { Group = command.Group, Member = command.Member, Generation = command.Generation, Instance = command.Instance };
        return synced.IsPending
            ? await Poll<Synced>(command.Group, query, static reply => reply.IsPending, cancellation).ConfigureAwait(false)
            : synced;
    }

    /// <summary>Commits any number of offsets, and returns the error of each.</summary>
    public Task<ErrorCode[]> Commit(CommitOffsets command, CancellationToken cancellation = default) => Commit(command, null, cancellation);

    /// <summary>Commits offsets with a producer's open transaction, or at once if that is null.</summary>
    public async Task<ErrorCode[]> Commit(CommitOffsets command, TransactionalProducer? producer, CancellationToken cancellation)
    {
        var errors = new List<ErrorCode>();
        while (errors.Count < command.Offsets.Count)
        {
            var part = new CommitOffsets { Group = command.Group, Member = command.Member, Generation = command.Generation };
            (part.Instance, part.Origin) = (command.Instance, command.Origin);
            for (var (i, bytes) = (errors.Count, 0); i < command.Offsets.Count && bytes < Limits.PageBytes / 2; i++)
            {
                part.Offsets.Add(command.Offsets[i]);
                bytes += CodedOutputStream.ComputeMessageSize(command.Offsets[i]);
            }

            var committing = producer is null
                ? gateway.Execute<Committed>(part, cancellation)
                : gateway.Records.Execute<Committed>(new StageOffsets { Producer = producer, Commit = part });
            errors.AddRange((await committing.ConfigureAwait(false)).Errors);
        }

        return [.. errors];
    }

    public async Task<List<GroupOffset>> Offsets(string group, CancellationToken cancellation = default)
    {
        for (var (all, query) = (new List<GroupOffset>(), new ListOffsets { Group = group }); ;)
        {
            var page = await gateway.Query<OffsetPage>(query, cancellation).ConfigureAwait(false);
            all.AddRange(page.Offsets);
            if (!page.HasMore)
                return all;
            query = new ListOffsets { Group = group, AfterTopic = all[^1].Topic, AfterPartition = all[^1].Partition };
        }
    }

    /// <summary>Returns the partitions in which open transactions will move a group. Call it before <see cref="Offsets"/>.</summary>
    public async Task<HashSet<(string Topic, int Partition)>> Unstable(string group)
    {
        var page = await gateway.Query<OffsetPage>(new ListOffsets { Group = group, ListsUnstable = true }).ConfigureAwait(false);
        return [.. page.Unstable.SelectMany(static one => one.Partitions, static (one, partition) => (one.Topic, partition))];
    }

    /// <summary>Returns all groups, without their members.</summary>
    public async Task<List<GroupDetails>> List(CancellationToken cancellation = default)
    {
        var (all, query) = (new List<GroupDetails>(), new ListGroups());
        while ((await gateway.Query<GroupPage>(query, cancellation).ConfigureAwait(false)).Groups is [.., var last] page)
        {
            all.AddRange(page);
            query = new ListGroups { After = last.Group };
        }

        return all;
    }

    public async Task<GroupDetails> Describe(string group, CancellationToken cancellation = default)
    {
        var details = await Page(0).ConfigureAwait(false);
        while (details.Members.Count < details.MemberCount)
        {
            var page = await Page(details.Members.Count).ConfigureAwait(false);
            details.Members.AddRange(page.Members);
            if ((page.Generation, page.Phase, page.MemberCount) != (details.Generation, details.Phase, details.MemberCount))
                details = await Page(0).ConfigureAwait(false);
        }

        return details;

        Task<GroupDetails> Page(int skip) => gateway.Query<GroupDetails>(
            new DescribeGroup { Group = group, SkipMembers = skip, MaxBytes = gateway.MaxBatchBytes }, cancellation);
    }

    private async Task<T> Poll<T>(string group, IMessage query, Predicate<T> isPending, CancellationToken cancellation)
    {
        // The query is linearizable, so it reflects at least the last signal.
        for (var signaled = 0L; ;)
        {
            var (reply, index) = await gateway.QueryAt<T>(query, 0, cancellation).ConfigureAwait(false);
            if (!isPending(reply))
                return reply;
            signaled = await gateway.Changes.Wait([ChangeKey.OfGroup(group)], Math.Max(index, signaled), ConfirmInterval, cancellation)
                .ConfigureAwait(false) ?? 0;
        }
    }
}
