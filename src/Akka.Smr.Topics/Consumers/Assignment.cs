using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Consumers;

/// <summary>The partitions that a member has in one generation of its group, and its commits to them. Thread-safe.</summary>
/// <param name="gateway">The gateway.</param>
/// <param name="topic">The topic.</param>
/// <param name="member">The group, the member and the generation.</param>
/// <param name="partitions">The partitions.</param>
/// <param name="revoked">Cancelled when the member must stop reading.</param>
/// <param name="released">Cancelled when the member no longer waits for commits.</param>
internal sealed class Assignment(
    TopicsGateway gateway, TopicEntry topic, Heartbeat member, int[] partitions, CancellationToken revoked, CancellationToken released)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<int, long> _highest = [];
    private readonly Dictionary<int, long> _emitted = [];
    private readonly SortedSet<int> _changed = [];
    private TaskCompletionSource<bool>? _next;
    private bool _isCommitting;

    public bool IsRevoked => revoked.IsCancellationRequested;

    /// <summary>Completes with the last commit that was requested.</summary>
    public Task LastCommit { get; private set; } = Task.CompletedTask;

    /// <summary>True if the commits of all emitted records have been answered.</summary>
    public bool IsDrained
    {
        get
        {
            lock (_lock)
                return LastCommit.IsCompleted && _emitted.All(emitted => emitted.Value <= _highest.GetValueOrDefault(emitted.Key));
        }
    }

    /// <summary>Notes that the record before an offset goes to the application. Returns false once the partitions are revoked.</summary>
    public bool TryEmit(int partition, long offset)
    {
        lock (_lock)
        {
            if (IsRevoked)
                return false;
            _emitted[partition] = offset;
            return true;
        }
    }

    /// <summary>Returns a cursor at the group's offsets, and those offsets.</summary>
    public async Task<(TopicCursor, Dictionary<int, long>)> Open(CancellationToken cancellation)
    {
        var begin = new BeginReading { Group = member.Group, Topic = topic.Name };
        await gateway.Retry(() => gateway.Execute<Ack>(begin, cancellation), cancellation).ConfigureAwait(false);
        var stored = await gateway.Retry(() => gateway.Consumers.Offsets(member.Group, cancellation), cancellation).ConfigureAwait(false);
        var offsets = stored.Where(one => one.TopicId == topic.Id).ToDictionary(static one => one.Partition);
        var cursor = new TopicCursor(gateway, topic) { IsOfGroup = true };
        foreach (var partition in partitions)
        {
            var own = offsets.GetValueOrDefault(partition);
            cursor.Add(partition, own?.Offset >= 0 ? own.Offset : null, mark: own?.Offset > 0 ? new(own.CompactedAtStart, 0) : null);
        }

        return (cursor, offsets.ToDictionary(static one => one.Key, static one => one.Value.Offset));
    }

    /// <summary>Returns a cursor's next records; null once the partitions are revoked.</summary>
    public async Task<List<ConsumedRecord>?> Next(TopicCursor cursor)
    {
        try
        {
            return IsRevoked ? null : await cursor.Next(revoked).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (IsRevoked)
        {
            return null;
        }
    }

    /// <summary>Moves an offset forward. Returns false if the generation has ended.</summary>
    public Task<bool> Commit(int partition, long offset)
    {
        Task<bool> result;
        bool starts;
        lock (_lock)
        {
            _highest[partition] = Math.Max(offset, _highest.GetValueOrDefault(partition));
            _changed.Add(partition);
            LastCommit = result = (_next ??= new TaskCompletionSource<bool>(Continuations.In(gateway.System))).Task;
            (starts, _isCommitting) = (!_isCommitting, true);
        }

        if (starts)
            _ = SendCommits();
        return result;
    }

    private async Task SendCommits()
    {
        while (TakeCommit() is (var command, { } result))
        {
            try
            {
                var errors = await gateway.Retry(() => gateway.Consumers.Commit(command), released).ConfigureAwait(false);
                result.SetResult(Array.TrueForAll(errors, static error => error == ErrorCode.None));
            }
            catch (OperationCanceledException)
            {
                result.SetResult(false);
            }
            catch (Exception failure)
            {
                result.SetException(failure);
            }
        }
    }

    private (CommitOffsets, TaskCompletionSource<bool>?) TakeCommit()
    {
        var command = new CommitOffsets { Group = member.Group, Member = member.Member, Generation = member.Generation };
        lock (_lock)
        {
            foreach (var number in _changed)
                command.Offsets.Add(
                    new GroupOffset { Topic = topic.Name, TopicId = topic.Id, Partition = number, Offset = _highest[number] });
            _changed.Clear();
            (var result, _next, _isCommitting) = (_next, null, _next is not null);
            return (command, result);
        }
    }
}
