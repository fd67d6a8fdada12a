using Akka.Actor;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Replicas.Lifecycle.Earlier;

/// <summary>
/// Keeps a group from opening a region's storage from before version 1.2.0, which records no owner. It looks for entries and snapshot parts
/// that only regions write, so it needs neither the plan nor a running region.
/// </summary>
internal sealed class RegionDataCheck(GroupSettings settings, JournalRecovered found) : UntypedActor
{
    private const int AggregateSerializerId = 4110;
    private const int PlanSerializerId = 4111;

    // The header, the sessions, the scheduled work and the first two parts of the state.
    private const int MaxFrames = 5;

    private readonly SnapshotStoreClient _store = new(Context, settings);
    private readonly FrameReader _frames = new(int.MaxValue);
    private int _frameCount;

    private string Refusal => StorageIdActor.DescribeOtherOwner(settings, settings.Name.Split('.')[0]);

    /// <summary>Returns true for a group outside regions with a name that a shard could have.</summary>
    public static bool AppliesTo(GroupSettings settings) =>
        settings.Region.Length == 0 && settings.Name.Split('.') is [_, [_, ..] number] && number.All(char.IsAsciiDigit);

    public static Props Props(GroupSettings settings, JournalRecovered found) =>
        Actor.Props.Create(() => new RegionDataCheck(settings, found));

    protected override void PreStart()
    {
        if (found.State!.Entries.Any(IsOfRegion))
            Finish(Refusal);
        else if (found.State.Snapshot is { } snapshot)
            SnapshotReader.Open(_store, new SnapshotIds(settings, found.Storage), snapshot, (reader, failure) => Read(reader, 0, failure));
        else
            Finish(null);
    }

    protected override void OnReceive(object message) => _store.OnAnswered((SnapshotStoreCall.Answered)message);

    private static bool IsOfRegion(Entry entry)
    {
        var kind = entry.Kind.Unchecked;
        if (kind == EntryKind.SessionCommand || kind == EntryKind.VettedSessionCommand)
            return SessionCommand.TryDecode(entry.Payload, out var command) && IsRegionPayload(command.Body.Span);
        return kind == EntryKind.Command || kind == EntryKind.VettedCommand
            ? IsRegionPayload(entry.Payload.Span)
            : kind == EntryKind.DecisionsOn || kind == EntryKind.AllUpgraded || kind == EntryKind.Decision;
    }

    /// <summary>The serializer alone proves nothing, because an application may store a region's events or plan in its own group.</summary>
    private static bool IsRegionPayload(ReadOnlySpan<byte> payload) =>
        UserPayload.TypeOf(payload) is (AggregateSerializerId, "c1" or "p1")
            or (PlanSerializerId, "enlist-1" or "state-1" or "give-1" or "piece-1" or "holdings-1");

    private void Read(SnapshotReader? reader, int piece, SnapshotReadFailure? failure)
    {
        if (failure is not null || reader is null || piece == reader.Pieces || _frameCount >= MaxFrames)
        {
            // The restore reports a corrupt snapshot.
            Finish(failure is { IsCorrupt: false } transient ? transient.Reason : null);
            return;
        }

        reader.Read(piece, (bytes, unread) =>
        {
            if (HasRegionPart(bytes))
                Finish(Refusal);
            else
                Read(reader, piece + 1, unread);
        });
    }

    private bool HasRegionPart(ReadOnlyMemory<byte> piece)
    {
        try
        {
            for (; _frameCount < MaxFrames && _frames.TryRead(ref piece, out var frame); _frameCount++)
            {
                if (IsRegionPayload(frame.Span))
                    return true;
            }
        }
        catch (InvalidDataException)
        {
            // The restore reports invalid frames.
            _frameCount = MaxFrames;
        }

        return false;
    }

    private void Finish(string? refusal) => Context.Parent.Tell(new Completed(refusal), Self);

    /// <summary>Sent to the parent once, with the reason why the storage cannot be opened, or null.</summary>
    internal sealed record Completed(string? Refusal) : ILocalMessage;
}
