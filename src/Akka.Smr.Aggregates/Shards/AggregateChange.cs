using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Protocol.Serialization;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// The change that a decision makes to one aggregate, as protocol buffers. A decision that changes nothing has no bytes.
/// <code>
/// message AggregateChange {
///   string id = 1;
///   string fired_timer = 2;       // the key of the single timer whose command this is
///   bool answers_effect = 3;
///   uint64 sequence = 4;          // of the aggregate's last event afterwards; zero if there are no events
///   uint64 created_at_index = 5;  // of an aggregate that did not exist
///   repeated bytes events = 6;    // as they are published
///   repeated Timer timers = 7;
///   repeated bytes effects = 8;
///   bool is_end = 9;
///   fixed64 fingerprint = 10;     // of the state afterwards: its shape in the upper half, its values in the lower
///   bytes timer_answers = 11;     // what IsTimerActive returned to the event handlers
///   uint32 import = 12;           // 1: part of an import; 2: its last part
///   bytes start_state = 13;       // the state before the events: an imported one, or the leader's initial state before the first
///   uint32 summary = 14;          // of the state afterwards, for replicas whose state has another shape
///   uint32 summary_without_defaults = 300;   // only if it differs from summary
///   fixed64 full_fingerprint = 410;          // like fingerprint; only if that is a sample, and not in every change
///   uint64 fork = 100;            // of the slice, with the aggregate's first event after that fork
///   uint64 unpublished = 420;     // events that an imported snapshot has replaced since the last published one
/// }
/// message Timer { string key = 1; bytes command = 2; uint64 delay_ticks = 3; uint64 interval_ticks = 4; }  // no command: cancelled
/// </code>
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

    public long Unpublished { get; set; }

    public List<ReadOnlyMemory<byte>> Events { get; } = new(1);

    public List<TimerChange> Timers { get; } = [];

    public List<ReadOnlyMemory<byte>> Effects { get; } = [];

    public bool IsEnd { get; set; }

    public (uint Shape, uint Value) Fingerprint { get; set; }

    public (uint Shape, uint Value) FullFingerprint { get; set; }

    public uint Summary { get; set; }

    /// <summary>The summary without the members that have their declared defaults; null if it equals <see cref="Summary"/>.</summary>
    public uint? SummaryWithoutDefaults { get; set; }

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
        if (IsEnd || IsEmpty)
            return IsEnd ? null : before;
        var metadata = before is null ? new AggregateMetadata(CreatedAtIndex, 0, null) : Consume(before.Metadata);
        foreach (var timer in Timers)
            metadata = timer.Command.IsEmpty ? metadata.Without(timer.Key) : metadata.With(timer.Key);
        metadata = metadata with { PendingEffects = metadata.PendingEffects + Effects.Count };
        if (Sequence > 0)
            metadata = metadata.AfterEvent(Fork) with { Unpublished = Unpublished };
        if (Import != ImportStage.None)
            metadata = metadata with { IsImporting = Import == ImportStage.Partial, LastImported = Sequence };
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
        writer.Fixed64(10, Join(Fingerprint));
        writer.Bytes(11, TimerAnswers.Span);
        writer.Int64(12, (int)Import);
        writer.Bytes(13, StartState.Span);
        writer.UInt64(14, Summary);
        writer.UInt64(300, SummaryWithoutDefaults ?? 0);
        writer.Fixed64(410, Join(FullFingerprint));
        writer.Int64(100, Sequence > 0 ? Fork : 0);
        writer.Int64(420, Unpublished);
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
                Fingerprint = Split(reader.Fixed64());
                break;
            case 410:
                FullFingerprint = Split(reader.Fixed64());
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
                Summary = (uint)reader.UInt64();
                break;
            case 300:
                SummaryWithoutDefaults = (uint)reader.UInt64();
                break;
            case 100:
                Fork = reader.Count();
                break;
            case 420:
                Unpublished = reader.Count();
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
