using System.Collections.Immutable;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Hashes;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// The change that a decision makes to one aggregate, as protocol buffers. A decision that changes nothing has no bytes. See
/// <c>AggregateChange</c> in <c>aggregates.proto</c>.
/// </summary>
internal sealed class AggregateChange(string id)
{
    private const int ExpectedBytes = 512;

    public enum ImportStage
    {
        None,
        Partial,
        Complete,
    }

    public string Id { get; private set; } = id;

    public string? FiredTimer { get; set; }

    public bool AnswersEffect { get; set; }

    public long Sequence { get; set; }

    public long CreatedAtIndex { get; set; }

    public long Fork { get; set; }

    public long SnapshotId { get; set; }

    /// <summary>The aggregate's <see cref="AggregateMetadata.EventHash"/> after the events so far.</summary>
    public ulong EventHash { get; set; }

    public ImmutableSortedSet<string>? UnstartedTimers { get; set; }

    public long Unpublished { get; set; }

    public List<ReadOnlyMemory<byte>> Events { get; } = new(1);

    public List<TimerChange> Timers { get; } = [];

    public List<ReadOnlyMemory<byte>> Effects { get; } = [];

    public bool IsEnd { get; set; }

    /// <summary>True if its timers and effects belong to an aggregate that has ended. The id's record then stays as it is.</summary>
    public bool IsForEnded { get; set; }

    /// <summary>True if it repeats an erasure that a restore has undone.</summary>
    public bool IsRepeatedErasure { get; set; }

    public StateHashes Hashes { get; set; }

    public ReadOnlyMemory<byte> TimerAnswers { get; set; }

    public ImportStage Import { get; set; }

    public ReadOnlyMemory<byte> StartState { get; set; }

    public bool IsEmpty => FiredTimer is null && !AnswersEffect && Sequence == 0 && Timers.Count == 0 && Effects.Count == 0;

    /// <summary>Returns the aggregate's metadata once the timer or effect that caused the command is consumed.</summary>
    public AggregateMetadata Consume(AggregateMetadata metadata) =>
        FiredTimer is { } key ? metadata.Without(key)
        : AnswersEffect ? metadata with { PendingEffects = metadata.PendingEffects - 1 }
        : metadata;

    /// <summary>Returns the aggregate's record after this change; null if the aggregate does not exist then.</summary>
    /// <param name="before">The record before it; null if the aggregate did not exist.</param>
    /// <param name="state">The state after the events.</param>
    public AggregateRecord? ApplyTo(AggregateRecord? before, object? state)
    {
        if (IsEnd || IsEmpty || IsForEnded)
            return IsEnd ? null : before;
        var metadata = before is null ? new AggregateMetadata(CreatedAtIndex, 0, null) : Consume(before.Metadata);
        foreach (var timer in Timers)
            metadata = timer.Command.IsEmpty ? metadata.Without(timer.Key) : metadata.With(timer.Key);
        metadata = metadata with { PendingEffects = metadata.PendingEffects + Effects.Count };
        if (Sequence > 0)
            metadata = metadata.AfterEvent(Fork, EventHash) with { Unpublished = Unpublished };
        if (Import != ImportStage.None)
        {
            metadata = metadata with
            {
                IsImporting = Import == ImportStage.Partial,
                LastImported = Sequence,
                SnapshotId = SnapshotId,
                UnstartedTimers = UnstartedTimers,
            };
        }

        var after = new AggregateRecord(Sequence > 0 ? Sequence : before?.Sequence ?? 0, metadata, state);
        return after.IsEmpty ? null : after;
    }

    public byte[] Encode()
    {
        if (IsEmpty)
            return [];
        var writer = new ProtoWriter(ExpectedBytes);
        writer.String(1, Id);
        writer.String(2, FiredTimer);
        writer.Bool(3, AnswersEffect);
        writer.Int64(4, Sequence);
        writer.Int64(5, CreatedAtIndex);
        foreach (var published in Events)
            writer.Bytes(6, published.Span);
        foreach (var timer in Timers)
        {
            var start = writer.Begin(7, timer.Command.Length);
            writer.String(1, timer.Key);
            writer.Bytes(2, timer.Command.Span);
            writer.Int64(3, timer.DelayTicks);
            writer.Int64(4, timer.IntervalTicks);
            writer.End(start);
        }

        foreach (var effect in Effects)
            writer.Bytes(8, effect.Span);
        writer.Bool(9, IsEnd);
        writer.Fixed64(10, Join(Hashes.Sample));
        writer.Bytes(11, TimerAnswers.Span);
        writer.Int64(12, (int)Import);
        writer.Bytes(13, StartState.Span);
        writer.UInt64(14, Hashes.Summary);
        writer.Fixed64(410, Join(Hashes.Full));
        writer.Int64(100, Sequence > 0 ? Fork : 0);
        writer.Int64(420, Unpublished);
        writer.Int64(532, SnapshotId);
        foreach (var timer in UnstartedTimers ?? Enumerable.Empty<string>())
            writer.String(534, timer);
        writer.Bytes(540, Hashes.Outline.Span);
        writer.Bytes(821, Hashes.Doubts.Span);
        writer.Fixed64(1130, Sequence > 0 ? EventHash : 0);
        writer.Bool(1210, IsForEnded);
        writer.Bool(1300, IsRepeatedErasure);
        return writer.ToArray();
    }

    public static AggregateChange Decode(ReadOnlyMemory<byte> bytes)
    {
        var change = new AggregateChange("");
        for (var reader = new ProtoReader(bytes); reader.Next();)
            change.ReadField(ref reader);
        return change;
    }

    private void ReadField(ref ProtoReader reader)
    {
        switch (reader.Field)
        {
            case 1:
                Id = reader.String();
                break;
            case 2:
                FiredTimer = reader.String();
                break;
            case 3:
                AnswersEffect = reader.Bool();
                break;
            case 4:
                Sequence = reader.Count();
                break;
            case 5:
                CreatedAtIndex = reader.Int64();
                break;
            case 6:
                Events.Add(reader.Bytes());
                break;
            case 7:
                Timers.Add(ReadTimer(reader.Message()));
                break;
            case 8:
                Effects.Add(reader.Bytes().ToArray());
                break;
            case 9:
                IsEnd = reader.Bool();
                break;
            case 10:
                Hashes = Hashes with { Sample = Split(reader.Fixed64()) };
                break;
            case 410:
                Hashes = Hashes with { Full = Split(reader.Fixed64()) };
                break;
            case 11:
                TimerAnswers = reader.Bytes();
                break;
            case 12:
                Import = (ImportStage)reader.Small((int)ImportStage.Complete);
                break;
            case 13:
                StartState = reader.Bytes();
                break;
            case 14:
                Hashes = Hashes with { Summary = (uint)reader.UInt64() };
                break;
            case 100:
                Fork = reader.Count();
                break;
            case 420:
                Unpublished = reader.Count();
                break;
            case 540:
                Hashes = Hashes with { Outline = reader.Bytes() };
                break;
            case 821:
                Hashes = Hashes with { Doubts = reader.Bytes() };
                break;
            case 1130:
                EventHash = reader.Fixed64();
                break;
            case 1210:
                IsForEnded = reader.Bool();
                break;
            case 1300:
                IsRepeatedErasure = reader.Bool();
                break;
            case 532:
                SnapshotId = reader.Count();
                break;
            case 534:
                UnstartedTimers = AggregateMetadata.Add(UnstartedTimers, reader.String());
                break;
        }
    }

    private static ulong Join((uint Shape, uint Value) fingerprint) => ((ulong)fingerprint.Shape << 32) | fingerprint.Value;

    private static (uint Shape, uint Value) Split(ulong both) => ((uint)(both >> 32), (uint)both);

    private static TimerChange ReadTimer(ProtoReader reader)
    {
        var timer = new TimerChange("", default, 0, 0);
        while (reader.Next())
        {
            // The command is copied, because a timer outlives its entry.
            timer = reader.Field switch
            {
                1 => timer with { Key = reader.String() },
                2 => timer with { Command = reader.Bytes().ToArray() },
                3 => timer with { DelayTicks = reader.Count() },
                4 => timer with { IntervalTicks = reader.Count() },
                _ => timer,
            };
        }

        return timer;
    }
}

/// <summary>The start of a timer, or its cancellation if it has no command.</summary>
internal readonly record struct TimerChange(string Key, ReadOnlyMemory<byte> Command, long DelayTicks, long IntervalTicks);
