using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

public sealed class TransactionWaitTests
{
    [Fact]
    [Hazard(117)]
    public async Task Wait_until_current_includes_a_transaction_whose_lock_has_not_ended()
    {
        await using var nodes = new HistoryNodes().Start();
        await nodes.Send("a", new Write("first"));
        await nodes.Current();
        await nodes.EventsOf("a");
        await AcknowledgedTransaction.Commit(nodes);

        await nodes.Current();

        var events = await nodes.EventsOf(AcknowledgedTransaction.Locked);
        Assert.Equal([new Written("first"), new Written("moved")], events.Select(static read => read.Event));
    }
}
