using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Hashes;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>The parts of a shard that its handlers share, and the slice whose message is being handled.</summary>
internal sealed class ShardContext
{
    public required AggregateBase Aggregate { get; init; }

    public required ShardOptions Options { get; init; }

    public required StateMachineApi Api { get; init; }

    public required ApplyContext Apply { get; init; }

    public required AggregateStore Store { get; init; }

    public required StateCopies Copies { get; init; }

    public required StateHasher Hasher { get; init; }

    public required HandoverParticipant Handovers { get; init; }

    public required PendingAggregateUpdate Pending { get; init; }

    public required Akka.Serialization.Serialization Serialization { get; init; }

    public AggregateDefinition Definition => Aggregate.Definition;

    public Stamps.OrderPromises Promises => field ??= new(this);

    public Rebuilds.StartStateResolver Starts => field ??= new(this, Serialization);

    public PartialImports Imports => field ??= new(Definition, Apply);

    public TrialRuns Trials => field ??= new(Aggregate, Apply);

    /// <summary>The offsets of the current aggregate's slice.</summary>
    public SliceOffsets Offsets { get; private set; } = SliceOffsets.None;

    /// <summary>
    /// Declares a command for the shard itself. It discards any update staged by a failed command, which would otherwise be applied with
    /// this one.
    /// </summary>
    public void DeclareCommand<T>(Func<T, object?> run) => Api.Declare(new Handler<T>(
        command =>
        {
            Pending.Clear();
            var reply = run(command);
            ReportDisk();
            return reply;
        },
        isQuery: false));

    public WrongShard? Redirect(int slice) => Handovers.Ownership.IsUnconfirmed ? new WrongShard(0)
        : Handovers.Serves(slice) ? null : new WrongShard(Handovers.ShardOf(slice));

    /// <summary>Shifts the index and time to those of an aggregate's slice. Returns a redirect if the slice is not served here.</summary>
    public WrongShard? Enter(string id)
    {
        var slice = Slices.Of(id);
        Api.Watch.WorkFor(slice);
        Offsets = Handovers.OffsetsOf(slice);
        Apply.Shift = (Offsets.Index, Offsets.Ticks);
        return Redirect(slice);
    }

    /// <summary>Returns where the events of an id are. It reads no state.</summary>
    public EventLocation Locate(string id)
    {
        var record = Store.Peek(id);
        return new EventLocation(
            [.. Handovers.OffsetsOf(Slices.Of(id)).PreviousFeedOffsets, new(Options.Number, Api.LastEvent)],
            record?.Transactions?.Lock is { HasChanges: true } held ? held.Ticket : 0)
        {
            Version = record?.Metadata.VersionAt(record.Sequence) ?? AggregateVersion.None,
            Newest = record is { Sequence: > 0 } ? record.LastEvent : Store.BucketEnds.Find(id),
            Unpublished = record?.Metadata.Unpublished ?? 0,
        };
    }

    public void EnterAggregate(AggregateRecord? record, AggregateTurn turn)
    {
        Aggregate.State = record is null ? Copies.ForEvents(null, out _, out _) : Copies.Rebound(record.State);
        Aggregate.AggregateContext.Enter(turn);
    }

    public void ReportDisk()
    {
        if (Store.Rows is { } rows)
            Options.Signals?.Report(Options.Number, rows.IsUpgrading);
    }
}
