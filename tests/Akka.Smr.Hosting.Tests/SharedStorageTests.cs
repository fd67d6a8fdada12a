using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Coordination;
using Akka.Event;
using Akka.Hosting;
using Akka.Smr.Coordination.Leases;
using Xunit;

namespace Akka.Smr.Hosting.Tests;

/// <summary>Tests a DataFolder together with a storage-name that is set after the builder call.</summary>
[Trait("Category", "Slow")]
public sealed class SharedStorageTests
{
    private const string Shared = "akka.smr.group.storage-name = shared\n";

    [Fact]
    public async Task DataFolder_is_used_with_any_storage_name()
    {
        await using var hosts = new TestHosts(1);
        Assert.Equal(9.5m, await DepositOnce(hosts, hosts.FolderOf(0), ""));

        Assert.Equal(19m, await DepositOnce(hosts, hosts.FolderOf(0), Shared));
    }

    [Fact]
    public async Task Existing_data_in_the_common_folder_stays_in_use()
    {
        await using var hosts = new TestHosts(1);
        var hocon = Shared + Folder("log", hosts.FolderOf(1));
        Assert.Equal(9.5m, await DepositOnce(hosts, hosts.FolderOf(1), hocon));

        Assert.Equal(19m, await DepositOnce(hosts, hosts.FolderOf(0), hocon));
    }

    [Fact]
    public async Task Folder_of_a_named_storage_overrides_the_common_folder()
    {
        await using var hosts = new TestHosts(1);
        Assert.Equal(9.5m, await DepositOnce(hosts, hosts.FolderOf(0), ""));
        var own = Folder("smr.shared.journal", hosts.FolderOf(0)) + Folder("smr.shared.snapshot-store", hosts.FolderOf(0));

        Assert.Equal(19m, await DepositOnce(hosts, hosts.FolderOf(0), Shared + Folder("log", hosts.FolderOf(1)) + own));
    }

    [Fact]
    public async Task Second_folder_for_one_storage_logs_a_warning()
    {
        await using var hosts = new TestHosts(1);
        var warned = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);

        await hosts.Start(0, akka => Accounts(akka, hosts, hosts.FolderOf(0), Shared + "akka.loglevel = WARNING")
            .StartActors((system, _) =>
                system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new WarningListener(warned))), typeof(Warning)))
            .WithReplicatedActor<SharedStorageTests>(
                "others", (_, _, resolver) =>
                    resolver.Props<Account>(), new ReplicatedActorOptions { Members = hosts.Members, DataFolder = hosts.FolderOf(1) }));

        Assert.Contains($"is kept in {hosts.FolderOf(0)}", await warned.Task.WaitAsync(Polling.DefaultTimeout), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Leases_and_an_actor_share_a_storage_in_their_folder()
    {
        await using var hosts = new TestHosts(1);
        var host = await hosts.Start(0, akka => Accounts(akka, hosts, hosts.FolderOf(0), Shared)
            .WithSmrLease(options => (options.Members, options.DataFolder) = (hosts.Members, hosts.FolderOf(0))));

        await host.UntilReady();
        Assert.True(
            await LeaseProvider.Get(host.System()).GetLease("any", SmrLease.ConfigPath, "owner").Acquire()
                .WaitAsync(Polling.DefaultTimeout));
        Assert.Single(Directory.GetFiles(hosts.FolderOf(0), "events.db"));
    }

    private static string Folder(string section, string folder) => $"akka.persistence.{section}.folder = \"{folder.Replace('\\', '/')}\"\n";

    private static AkkaConfigurationBuilder Accounts(AkkaConfigurationBuilder akka, TestHosts hosts, string folder, string hocon) => akka
        .WithClustering()
        .WithReplicatedActor<Account>("accounts", options => (options.Members, options.DataFolder) = (hosts.Members, folder))
        .AddHocon(hocon, HoconAddMode.Prepend);

    /// <summary>Starts a node, makes a deposit and stops the node. Returns the balance.</summary>
    private static async Task<decimal> DepositOnce(TestHosts hosts, string folder, string hocon)
    {
        var host = await hosts.Start(0, akka => Accounts(akka, hosts, folder, hocon));
        await host.UntilReady();
        var balance = await host.Accounts().Ask<Balance>(new Deposit(10), Polling.DefaultTimeout);
        await host.StopAsync();
        return balance.Value;
    }

    private sealed class WarningListener(TaskCompletionSource<string> warned) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if ($"{((Warning)message).Message}" is var text && text.StartsWith("The DataFolder of \"others\"", StringComparison.Ordinal))
                warned.TrySetResult(text);
        }
    }
}
