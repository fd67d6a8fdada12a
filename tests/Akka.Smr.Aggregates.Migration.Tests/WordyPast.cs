namespace Akka.Smr.Aggregates.Migration.Tests;

/// <summary>Adds a remark to each event and snapshot, to make it large.</summary>
internal sealed class WordyPast(string remark) : IPastAdapter
{
    private readonly AccountsPast _plain = new();

    public string? AggregateIdOf(string persistenceId) => _plain.AggregateIdOf(persistenceId);

    public object Event(object persisted) => (Deposited)_plain.Event(persisted) with { Remark = remark };

    public object State(object snapshot) => (AccountState)_plain.State(snapshot) with { Remark = remark };
}
