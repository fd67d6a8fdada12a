using System.Buffers;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Storage.Tables;

/// <summary>Fetches one page at a time from another replica. It stays with a source until that is silent or cannot help.</summary>
internal sealed class PagePuller(IActorContext context, ActorTimers timers, GroupSettings settings, GroupId group)
{
    private const int AttemptsPerSource = 5;

    private readonly Queue<IActorRef> _sources = [];
    private ArrayBufferWriter<byte> _received = new();
    private (CopyPosition Position, long MinIndex)? _wanted;
    private long _id;
    private ulong _digest;
    private int _attempts;

    public bool IsActive => _wanted is not null;

    /// <summary>Requests a page from the current source.</summary>
    public void Request(CopyPosition position, long minIndex)
    {
        Stop();
        _wanted = (position, minIndex);
        Send();
    }

    /// <summary>Requests a page from the next source, after a delay.</summary>
    public void RequestElsewhere(CopyPosition position, long minIndex)
    {
        Stop();
        _wanted = (position.ForAnotherSource(), minIndex);
        _sources.TryDequeue(out _);
        StartTimer();
    }

    public void Stop()
    {
        (_wanted, _attempts, _received) = (null, 0, new ArrayBufferWriter<byte>());
        _id++;
        timers.Cancel(Due.Instance);
    }

    public void OnSources(TableSources sources)
    {
        if (_sources.Count > 0 || sources.Replicas.Count == 0 || _wanted is not { } wanted)
            return;
        foreach (var replica in sources.Replicas)
            _sources.Enqueue(replica);
        Request(wanted.Position.ForAnotherSource(), wanted.MinIndex);
    }

    public void OnDue()
    {
        if (_wanted is not { } wanted)
            return;
        if (++_attempts < AttemptsPerSource)
        {
            Send();
            return;
        }

        _sources.TryDequeue(out _);
        Request(wanted.Position.ForAnotherSource(), wanted.MinIndex);
    }

    /// <summary>Handles a chunk, and returns the encoded page if it is now complete.</summary>
    public ReadOnlyMemory<byte>? OnChunk(TablePageChunk chunk)
    {
        if (chunk.Id != _id || _wanted is null)
            return null;

        // A source that has restarted produces the page again, possibly from a newer checkpoint.
        if (chunk.Digest != _digest)
            (_digest, _received) = (chunk.Digest, new ArrayBufferWriter<byte>());
        if (chunk.Offset != _received.WrittenCount)
            return null;
        _received.Write(chunk.Bytes.Span);
        _attempts = 0;
        if (_received.WrittenCount >= chunk.Length)
        {
            var page = _received.WrittenMemory;
            _received = new ArrayBufferWriter<byte>();
            return SnapshotDigest.Of(page.Span) == _digest ? page : (ReadOnlyMemory<byte>?)null;
        }

        if (chunk.EndsWindow)
            Send();
        else
            StartTimer();
        return null;
    }

    private void Send()
    {
        var (position, minIndex) = _wanted!.Value;
        if (_sources.TryPeek(out var source))
            source.Tell(new ReadTablePage(group, _id, minIndex, position.Encode(), _received.WrittenCount), context.Self);
        else
            context.Parent.Tell(new GetTableSources(), context.Self);
        StartTimer();
    }

    private void StartTimer() => timers.StartSingleTimer(Due.Instance, Due.Instance, settings.SnapshotRetryInterval);

    /// <summary>The source has not answered in time.</summary>
    public sealed record Due : ILocalMessage
    {
        public static Due Instance { get; } = new();
    }
}
