using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence.Query;
using Akka.Persistence.Sql.Query;
using Xunit;

namespace Akka.Smr.Aggregates.Migration.Tests;

/// <summary>Events are read through the read journal.</summary>
public sealed class WithoutEventAdaptersTests() : ActorMigrationTests("")
{
    [Fact]
    public async Task Events_that_do_not_fit_one_command_go_in_several()
    {
        await PutIn(Start("ann"), times: 57);

        Assert.Equal(57, await Wordy(letters: 30_000).Finish("account-ann"));

        Assert.Equal(0.57m, await Balance("ann"));
    }

    [Fact]
    public async Task A_repeated_migration_imports_nothing_if_the_aggregate_ends_between_its_requests()
    {
        foreach (var endsBefore in new[] { 1, 2, 3 })
        {
            var id = $"ann{endsBefore}";
            await PutIn(Start(id), times: 2);
            await Migration.Finish($"account-{id}");
            var region = RegionNode.ActorOf(Props.Create(() => new ClosingRelay(Accounts, endsBefore)));

            Assert.Equal(2, await Moving.Of(RegionNode, region).Finish($"account-{id}"));

            Assert.Equal(0m, await Balance(id));
        }
    }

    [Fact]
    public async Task A_second_job_imports_nothing_into_an_aggregate_that_has_ended_meanwhile()
    {
        await PutIn(Start("ann"), times: 2);
        var overtaken = new DelayedRead(PersistenceQuery.Get(RegionNode).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier));
        var second = new ActorMigration(RegionNode, Accounts, new AccountsPast(), overtaken, "akka.persistence.snapshot-store.sql")
            .Copy("account-ann");
        await overtaken.Reached.Task.WaitAsync(Patience);
        await Migration.Finish("account-ann");
        await Moving.Of(RegionNode, RegionNode.ActorOf(Props.Create(() => new ClosingRelay(Accounts, 1)))).Finish("account-ann");

        overtaken.Released.SetResult(true);

        Assert.Equal((2, 0m), (await second.WaitAsync(Patience), await Balance("ann")));
    }

    [Fact]
    public async Task Snapshot_that_exceeds_a_frame_is_imported_in_parts()
    {
        var bob = Start("bob");
        await PutIn(bob, times: 2);
        await Ask(bob, new CleanUp());

        Assert.Equal(2, await Wordy(letters: 400_000).Finish("account-bob"));

        Assert.Equal(0.02m, await Balance("bob"));
    }

    [Fact]
    public async Task Event_that_fits_no_command_is_named_and_stops_no_other_actor()
    {
        var bob = Start("bob");
        await PutIn(Start("ann"), times: 3);
        await PutIn(bob, times: 2);
        await Ask(bob, new CleanUp());

        // Bob's turn comes only after one of the concurrent attempts has failed.
        var ids = Enumerable.Repeat("account-ann", 16).Append("account-bob");
        var failure = await Assert.ThrowsAsync<SmrRejectedException>(() => Wordy(letters: 200_000).Copy(ids));

        Assert.Equal(SmrRejection.TooLarge, failure.Reason);
        Assert.Contains("Event 1 of ann", failure.Message, StringComparison.Ordinal);
        Assert.Equal(0.02m, await Balance("bob"));
    }

    [Fact]
    public void The_manual_shows_the_code_that_is_run()
    {
        var manual = File.ReadAllText(Path.Combine(Folder(), "..", "..", "docs", "guides", "migration.md"));
        var code = File.ReadAllText(Path.Combine(Folder(), "Moving.cs"));
        var shown = code[code.IndexOf("public sealed record", StringComparison.Ordinal)..];
        Assert.Contains($"```csharp\n{shown}```", manual, StringComparison.Ordinal);
    }

    private static string Folder([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;

    /// <summary>Forwards requests to the region, and closes the account before the request with the given number.</summary>
    private sealed class ClosingRelay : ReceiveActor
    {
        public ClosingRelay(IActorRef region, int closesBefore)
        {
            var requests = 0;
            ReceiveAsync<ShardingEnvelope>(async request =>
            {
                if (++requests == closesBefore)
                    await region.Ask<decimal>(new ShardingEnvelope(request.EntityId, new Close()), Patience);
                region.Forward(request);
            });
        }
    }
}
