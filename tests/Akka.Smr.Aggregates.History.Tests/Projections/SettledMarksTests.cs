using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Projections;
using Akka.Smr.Retries;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>A projection on PostgreSQL releases an event only when its database has had it for a minute.</summary>
public sealed class SettledMarksTests
{
    private readonly SettledMarks _settled = new();

    [Fact]
    public void Marks_settle_a_minute_before_the_latest_write()
    {
        Assert.Equal(0, Observe(second: 0, token: 1, sequence: 10));
        Assert.Equal(0, Observe(second: 59, token: 2, sequence: 20));
        Assert.Equal(10, Observe(second: 60, token: 3, sequence: 30));
        Assert.Equal(30, Observe(second: 120, token: 4, sequence: 30));
    }

    [Fact]
    public void Neither_an_outage_nor_the_failover_after_it_settles_the_last_marks()
    {
        Observe(second: 0, token: 1, sequence: 10);
        Observe(second: 60, token: 2, sequence: 20);

        Assert.Equal(10, Observe(second: 600, token: 2, sequence: 20));
        Assert.InRange(Observe(second: 601, token: 3, sequence: 15), 0, 15);
        Assert.Equal(15, Observe(second: 661, token: 4, sequence: 40));
    }

    [Fact]
    public void Checks_of_an_idle_runner_settle_the_last_marks()
    {
        Observe(second: 0, token: 1, sequence: 10);

        Assert.Equal(10, Observe(second: 60, token: 1, sequence: 10, checks: 24));
    }

    [PostgreSqlFact]
    public async Task Subscription_of_a_projection_on_PostgreSql_stays_behind_that_of_one_on_Sqlite()
    {
        await using var server = await TestDatabase.PostgreSql();
        await using var file = await TestDatabase.Sqlite();
        await using var nodes = new HistoryNodes(more: "history = \"\", shards = 1").Start(withJournal: false);
        await nodes.Send("id", new Write("first"));
        var shard = nodes.Smr.Client($"{HistoryNodes.Region}.1");
        _ = nodes.Smr.RunProjection(HistoryNodes.Region, new Texts("remote"), server.Source);
        _ = nodes.Smr.RunProjection(HistoryNodes.Region, new Texts("local"), file.Source);

        // Each round takes a tick of the subscriptions.
        for (var count = 2; count <= 4; count++)
        {
            await nodes.Send("id", new Write("text"));
            await nodes.Smr.Projection("remote").WaitFor("id", nodes.Deadline);
            await Polling.Until("it has advanced", () => shard.Subscribe("copy to projection local"), position => position.Value == count);
        }

        Assert.Equal(0, (await shard.Subscribe("copy to projection remote")).ValueOrThrow());
    }

    private long Observe(int second, long token, long sequence, long checks = 0)
    {
        var row = new ProjectionRow(1, "feeds", token, [new ExportMark(1, sequence, 0)]) { Checks = checks };
        _settled.Observe(row, TimeSpan.FromSeconds(second));
        return _settled.Marks.SingleOrDefault().Sequence;
    }
}
