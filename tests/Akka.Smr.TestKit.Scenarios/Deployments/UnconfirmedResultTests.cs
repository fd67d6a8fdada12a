using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.TestKit.Scenarios.Sites;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>Tests reads, backups and cuts that follow a command before its receipt does.</summary>
public sealed class UnconfirmedResultTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Query_through_a_diverging_follower_returns_the_acknowledged_state(bool isHistorical) => SimulatedWorld.Run(1, world =>
    {
        var wallets = Deployment.Funded(world);
        var (leader, follower) = (wallets.Leader, wallets.Followers[0]);
        wallets.Redeploy(Wallet.With(8000, static () => 0), follower);
        wallets.LocalFunds(follower);
        var (client, index) = (wallets.Client(follower), TopUpWithoutReceipt(world, wallets, leader));

        var read = isHistorical ? client.Query<long>(new GetFunds(), new StateAt(index)) : client.Query<long>(new GetFunds());

        Assert.Equal(14_121, wallets.Await(read).Value);
        wallets.AwaitDiverged(follower);
    });

    [Theory]
    [InlineData(3, false)]
    [InlineData(5, true)]
    public void Follower_answers_without_waiting_for_the_interval_of_receipts(int members, bool isBusy) => SimulatedWorld.Run(2, world =>
    {
        var wallets = Deployment.Funded(world, members: members);
        var (leader, follower) = (wallets.Leader, wallets.Followers[^1]);
        if (isBusy)
            KeepWriting(wallets, leader);

        for (var i = 0; i < 8; i++)
        {
            wallets.TopUp(leader, 1);
            var start = world.Now;
            Assert.Equal(ReplyKind.Done, wallets.Await(Read(world, wallets, follower)).Replies[0].Kind);
            Assert.InRange((world.Now - start).TotalMilliseconds, 0, 40);
        }
    });

    [Fact]
    public void Follower_without_a_receipt_refuses_a_linearizable_query_and_answers_weaker_ones() => SimulatedWorld.Run(3, world =>
    {
        var wallets = Deployment.Funded(world);
        var (leader, follower) = (wallets.Leader, wallets.Followers[0]);
        var index = TopUpWithoutReceipt(world, wallets, leader);

        // The read index arrives after one round trip, and the commit of the receipt would after two.
        world.Network.Around(leader).Delay(Latency.Of(TimeSpan.FromMilliseconds(20)));
        var read = Read(world, wallets, follower);
        world.RunFor(TimeSpan.FromMilliseconds(50));
        world.Network.Around(follower).Partition();

        Assert.Equal(ReplyKind.Refused, wallets.Await(read).Replies[0].Kind);
        Assert.Equal(14_121, wallets.Await(wallets.Client(follower).Query<long>(new GetFunds(), ReadConsistency.Local)).Value);
        Assert.Equal(14_121, wallets.Await(wallets.Client(follower).Query<long>(new GetFunds(), ReadBound.AtLeast(index))).Value);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Backup_under_continuous_writes_has_the_receipt_of_every_command(bool isOfCluster)
    {
        List<byte[]> backups = [];
        SimulatedWorld.Run(4, world =>
        {
            var wallets = Deployment.Funded(world, "akka.smr.group.backup.max-pause = 20 ms");
            var (leader, follower) = (wallets.Leader, wallets.Followers[0]);
            KeepWriting(wallets, leader);
            KeepWriting(wallets, follower);
            for (var i = 0; i < 2; i++)
            {
                world.RunFor(TimeSpan.FromMilliseconds(20));
                using var file = new MemoryStream();
                wallets.Await(isOfCluster ? Smr.Get(world[follower].System).Backup(file) : wallets.Client(follower).Backup(file));
                backups.Add(file.ToArray());
            }
        });

        foreach (var backup in backups)
        {
            File.WriteAllBytes(_file, backup);
            SmrBackups.Verify(_file);
            var (_, withoutReceipt, _) = ReplayCheck.OfGroupIn(Wallet.Generous, _file, "wallet");
            Assert.Equal(0, withoutReceipt);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Restore_with_changed_code_fails_at_its_last_command(bool isAtIndex)
    {
        var index = 0L;
        SimulatedWorld.Run(5, world =>
        {
            var wallets = Deployment.Funded(world, "akka.smr.group.backup.max-pause = 20 ms", members: 1);
            index = TopUpWithoutReceipt(world, wallets, "n1");
            using var file = new MemoryStream();
            wallets.Await(isAtIndex ? wallets.Client("n1").Backup(file) : Smr.Get(world["n1"].System).Backup(file));
            File.WriteAllBytes(_file, file.ToArray());
        });

        SimulatedWorld.Run(6, world =>
        {
            var config = $"akka.smr.group {{ restore-from = \"{_file.Replace('\\', '/')}\", restore-at = {(isAtIndex ? index : 0)} }}";
            var wallets = new Deployment(world, config, members: 1);
            wallets.Group.Start("n1", Wallet.With(8000, static () => 0));
            Assert.Contains($"failed at entry {index}", wallets.AwaitStatus("n1", status => status.Fault is not null).Fault);

            wallets.Redeploy(Wallet.Generous, "n1");

            Assert.Equal(14_122, wallets.TopUp("n1", 1));
        });
    }

    [Fact]
    public void Standby_with_changed_code_stops_at_the_first_cut_that_has_the_command() => SiteWorld.RunStopped(
        7,
        sites =>
        {
            sites.Link.Delay(Latency.Of(TimeSpan.FromMilliseconds(1)));
            sites.Machine = Wallet.Generous;
            sites.Start(SiteWorld.East);
            sites.Machine = Wallet.Strict;
            sites.Start(SiteWorld.West);
            sites.AwaitCaughtUp("w1");

            // Writes make the cuts frequent. A gap in their indexes is a receipt, so the next regular one is a whole interval away.
            var (index, busyUntil) = (0L, sites.World.Now + TimeSpan.FromSeconds(1));
            for (var previous = 0L; sites.World.Now < busyUntil || index == previous + 1; sites.World.RunFor(TimeSpan.FromMilliseconds(5)))
                (previous, index) = (index, sites.Await(sites["e1"].Execute<int>(new DrawVoucher())).Index);
            index = sites.Await(sites["e1"].Execute<long>(new TopUp(5000))).Index;
            for (var end = sites.World.Now + SiteWorld.Long; sites.World.Now < end; sites.World.RunFor(TimeSpan.FromMilliseconds(1)))
            {
                if (SiteWorld.West.All(node => sites.Await(sites[node].Status()).CommitIndex >= index))
                    break;
            }

            sites.Crash(SiteWorld.East);

            Assert.Contains(typeof(TopUp).FullName!, sites.Rejection(sites.Site("w1").Promote(SiteWorld.Confirmed)));
        },
        "akka.loglevel = OFF\nakka.smr.site.cut-interval = 20 ms");

    /// <summary>The first command gets its receipt at once. All members apply the second, whose receipt waits for the interval.</summary>
    private static long TopUpWithoutReceipt(SimulatedWorld world, Deployment wallets, string leader)
    {
        wallets.TopUp(leader, 1);
        var index = wallets.Await(wallets.Client(leader).Execute<long>(new TopUp(9000))).Index;
        world.RunFor(TimeSpan.FromMilliseconds(20));
        return index;
    }

    private static void KeepWriting(Deployment wallets, string node) => wallets.Group.Ask(node, new DrawVoucher(), reply =>
    {
        if (reply is int)
            KeepWriting(wallets, node);
    });

    private static Task<ReplyBatch> Read(SimulatedWorld world, Deployment wallets, string node)
    {
        var query = new Request { Id = 1, Payload = UserPayload.Encode(world[node].System.Serialization, new GetFunds()) };
        return wallets.Group.Replica(node).Ask<ReplyBatch>(new QueryBatch(ReadConsistency.Linearizable, [query]), Timeout.InfiniteTimeSpan);
    }
}
