using Akka.Persistence.Journal;

namespace Akka.Smr.Aggregates.Migration.Tests;

/// <summary>An event adapter that converts, splits and drops events with special amounts.</summary>
public sealed class LegacyAmounts : IReadEventAdapter
{
    public const int Converted = -1;
    public const int Split = -2;
    public const int Dropped = -3;

    public IEventSequence FromJournal(object evt, string manifest) => ((WasPutIn)evt).Cents switch
    {
        Converted => EventSequence.Single(new WasPutIn(70_000)),
        Split => EventSequence.Create(new WasPutIn(200), new WasPutIn(30)),
        Dropped => EventSequence.Empty,
        _ => EventSequence.Single(evt),
    };
}
