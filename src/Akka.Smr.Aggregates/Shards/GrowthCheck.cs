using Akka.Smr.Aggregates.Shards.Transactions;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Finds out whether a decision enlarges an aggregate. It serializes states, so the leader asks only near a limit.</summary>
internal sealed class GrowthCheck(AggregateRecordCodec codec)
{
    // An aggregate may grow up to the next multiple of this size, so that a balance can gain a digit.
    private const int StepBytes = 64;
    private const int BytesPerTimerOrEffect = 256;

    /// <summary>Compares two serialized sizes.</summary>
    public static bool Grows(long before, long after) => after / StepBytes > before / StepBytes;

    /// <summary>Returns the serialized size of a state; zero if it cannot be serialized.</summary>
    public long Measure(object? state) => state is null ? 0 : codec.MeasureState(new AggregateRecord(0, default, state)) ?? 0;

    /// <param name="staged">The result of a single command or of a transaction's message.</param>
    public bool Grows(object? staged) => staged switch
    {
        Staged { Change.IsEmpty: false } single => Grows(single.Before, single.After),
        StagedTransaction transaction =>
            transaction.Parts.Exists(part => Grows(part.Replaced, part.After?.Transactions?.Lock?.Staged ?? part.After)),
        _ => false,
    };

    private bool Grows(AggregateRecord? before, AggregateRecord? after) => StepsOf(after) > StepsOf(before);

    private long StepsOf(AggregateRecord? record)
    {
        if (record is not { Exists: true, Metadata: var metadata })
            return 0;
        var work = (long)(metadata.Timers?.Count ?? 0) + metadata.PendingEffects;
        return 1 + (((codec.MeasureState(record) ?? 0) + (work * BytesPerTimerOrEffect)) / StepBytes);
    }
}
