using Akka.Actor;
using Akka.Smr.TestKit.Tests.Clusters;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>Tests the replay of a backup with other code, by the replay check and by a restore.</summary>
public sealed class ReplayCheckTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void Check_passes_with_unchanged_code_and_names_the_first_entry_that_changed_code_contradicts()
    {
        var first = 0L;
        Backup(wallets =>
        {
            first = wallets.Await(wallets.Client("n1").Execute<long>(new TopUp(9000))).Index;
            Assert.Throws<SmrCommandFailedException>(() => wallets.TopUp("n1", 20_000));
            wallets.TopUp("n1", 9500);
        });

        Assert.Equal(new ReplayReport(Deployment.Amounts.Length + 3, 0, 0), ReplayCheck.Of(Wallet.Generous, _file));
        var failure = Assert.Throws<ReplayException>(() => ReplayCheck.Of(Wallet.With(8000, static () => 0), _file));
        Assert.Equal(first, failure.Index);
        Assert.Contains($"Entry {first} differs. The command {typeof(TopUp)}", failure.Message);
    }

    [Fact]
    public void Check_decodes_the_snapshot_and_compares_the_entries_after_it()
    {
        Backup(wallets =>
        {
            Assert.True(wallets.Await(wallets.Client("n1").TakeSnapshot()).IsDone);
            wallets.TopUp("n1", 1);
        });

        Assert.Equal(new ReplayReport(1, 0, 1), ReplayCheck.Of(Wallet.Strict, _file));
        Assert.Contains("cannot be decoded", Assert.Throws<ReplayException>(() => ReplayCheck.Of<TillV1>(_file)).Message);
    }

    [Fact]
    public void Check_names_an_entry_whose_handler_was_removed()
    {
        Backup(_ => { });

        Assert.Contains("cannot be run", Assert.Throws<ReplayException>(() => ReplayCheck.Of<Newspaper>(_file)).Message);
    }

    [Fact]
    public void Check_fails_for_a_backup_without_state_or_receipts()
    {
        Backup(_ => { }, "akka.smr.group.digest-interval-entries = 0");

        Assert.Contains("Nothing was checked", Assert.Throws<ReplayException>(() => ReplayCheck.Of(Wallet.Generous, _file)).Message);
    }

    [Fact]
    public void Check_rejects_a_missing_file_another_file_and_another_actor()
    {
        Assert.Throws<FileNotFoundException>(() => ReplayCheck.Of(Wallet.Generous, _file + ".missing"));
        Assert.Throws<InvalidDataException>(() => ReplayCheck.Of(Wallet.Generous, _file));
        Backup(_ => { });
        Assert.Contains("not a state machine", Assert.Throws<InvalidOperationException>(() => ReplayCheck.Of(Props.Empty, _file)).Message);
    }

    [Fact]
    public void Restore_with_changed_code_stops_until_the_code_is_rolled_back()
    {
        Backup(_ => { });
        SimulatedWorld.Run(2, world =>
        {
            var wallets = new Deployment(world, $"akka.smr.group.restore-from = \"{_file.Replace('\\', '/')}\"", members: 1);
            wallets.Group.Start("n1", Wallet.Strict);
            Assert.Contains(typeof(TopUp).FullName!, wallets.AwaitStatus("n1", status => status.Fault is not null).Fault);

            wallets.Redeploy(Wallet.Generous, "n1");

            Assert.Equal(5121, wallets.TopUp("n1", 1));
        });
    }

    [Fact]
    public void Member_with_changed_code_receives_the_restored_state_and_the_id_of_the_new_group()
    {
        Backup(_ => { });
        SimulatedWorld.Run(3, world =>
        {
            var wallets = new Deployment(world, $"akka.smr.group.restore-from = \"{_file.Replace('\\', '/')}\"");
            foreach (var node in wallets.Group.Members)
                wallets.Group.Start(node, node == "n1" ? Wallet.Strict : Wallet.Generous);

            // Only the founder, n3, replays the backup.
            var index = wallets.Await(wallets.Client("n2").Execute<long>(new TopUp(1))).Index;
            wallets.AwaitStatus("n1", status => status is { IsHealthy: true, AppliedIndex: > 0 } && status.AppliedIndex >= index);

            Assert.Equal(5121, wallets.LocalFunds("n1"));
            Assert.Equal(GroupIdOn("n3"), GroupIdOn("n1"));

            string? GroupIdOn(string node) =>
                wallets.Await(wallets.Client(node).Query<string>(new GetGroupId(), ReadConsistency.Local)).Value;
        });
    }

    private void Backup(Action<Deployment> before, string config = "") => SimulatedWorld.Run(1, world =>
    {
        var wallets = Deployment.Funded(world, config, members: 1);
        before(wallets);
        wallets.Backup("n1", _file);
    });
}
