using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Aggregates.Tests.Manual;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Calls;
using Akka.Smr.Model;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Hosting;

/// <summary>Tests the Akka.Hosting methods that run a region in an application.</summary>
[Trait("Category", "Slow")]
public sealed class HostedRegionTests : IAsyncLifetime
{
    private readonly int[] _ports = FreePorts.Take(2);
    private readonly string _folder = Directory.CreateTempSubdirectory("smr-region-").FullName;
    private readonly List<IHost> _hosts = [];

    private string[] Members => [$"n1=akka.tcp://shop@127.0.0.1:{_ports[0]}"];

    [Fact]
    public async Task Node_is_leaving_as_soon_as_its_host_begins_to_stop()
    {
        var host = await Start(FreePorts.Take(1)[0], static akka => akka.WithAggregatesProxy<Ledger>(
            "orders", configure: static options => options.Members = [$"n1=akka.tcp://shop@127.0.0.1:{FreePorts.Take(1)[0]}"]));
        var system = host.Services.GetRequiredService<ActorSystem>();
        Assert.False(FollowReports.Of(system).IsLeaving);

        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        Assert.True(FollowReports.Of(system).IsLeaving);
    }

    [Fact]
    public async Task Region_persists_aggregates_in_its_data_folder_and_serves_a_proxy_node()
    {
        var first = await StartNode();
        Assert.Equal(1, await Tell(first, 1));
        var outside = await Start(
            _ports[1], akka => akka.WithAggregatesProxy<Ledger>("orders", configure: options => options.Members = Members));
        Assert.Equal(2, await Tell(outside, 2));

        await first.StopAsync();
        Assert.NotEmpty(Directory.GetFiles(_folder));
        Assert.Equal(3, await Tell(await StartNode(), 3));
    }

    [Fact]
    public async Task State_option_moves_an_existing_region_to_table_files_in_its_data_folder()
    {
        var first = await StartNode();
        Assert.Equal(1, await Tell(first, 1));
        await first.StopAsync();

        var second = await StartNode("akka.smr.region { beacon-interval = 100 ms, group.raft.snapshot-after-entries = 10 }", onDisk: true);
        var (tables, sent) = (Path.Combine(_folder, "tables"), 1);
        while (!Directory.Exists(tables) || Directory.GetFiles(tables, "*", SearchOption.AllDirectories).Length == 0)
            Assert.InRange(await Tell(second, ++sent), sent, Math.Min(sent, 5000));
        await second.StopAsync();

        Assert.Equal(sent + 1, await Tell(await StartNode(onDisk: true), 0));
    }

    [Fact]
    public async Task Past_states_option_lets_a_region_on_disk_be_read_at_a_stamp()
    {
        var host = await Start(_ports[0], akka => akka.WithAggregates<Ledger>("orders", configure: options =>
        {
            (options.Members, options.DataFolder, options.RequestTimeout) = (Members, _folder, TimeSpan.FromSeconds(20));
            (options.State, options.PastStates, options.MaxPastStateBytes) = (AggregateStorage.Disk, TimeSpan.FromMinutes(5), 3L << 30);
        }));
        var smr = Smr.Get(host.Services.GetRequiredService<ActorSystem>());
        await Tell(host, 1);
        var stamp = await smr.CurrentStamp("orders");
        await Tell(host, 2);

        Assert.Equal([1], Assert.Single(await smr.ReadAllAt<History>(stamp.Value, "orders", new GetHistory()).ToListAsync()).Value.Numbers);
        Assert.Equal(3L << 30, RegionSettings.Create("orders", smr.System.Settings.Config).MaxPastStateBytes);
    }

    [Fact]
    public async Task Data_folder_is_used_with_a_custom_storage_name()
    {
        var first = await StartNode();
        Assert.Equal(1, await Tell(first, 1));
        await first.StopAsync();

        Assert.Equal(2, await Tell(await StartNode("akka.smr.region.group.storage-name = shared"), 2));
    }

    [Fact]
    public async Task Folder_configured_for_the_storage_overrides_the_data_folder()
    {
        var host = await StartNode($"""
            akka.smr.region.group.storage-name = shared
            akka.persistence.log.folder = "{_folder.Replace('\\', '/')}/other"
            """);

        Assert.Equal(1, await Tell(host, 1));
        Assert.Equal([Path.Combine(_folder, "other")], Directory.GetFileSystemEntries(_folder));
    }

    [Fact]
    public async Task Hosted_shop_example_of_the_manual_accepts_an_order()
    {
        var host = await Start(_ports[0], akka => HostedShop.Configure(akka, Members, _folder));

        var orders = host.Services.GetRequiredService<IRequiredActor<Order>>().ActorRef;
        Assert.Equal(new Accepted(12), await Shop.Buy(orders, "order-1", new Line("book", 12)));
    }

    [Fact]
    public async Task Backup_options_set_the_schedule_of_the_region_and_the_manuals_example_backs_it_up()
    {
        var host = await Start(_ports[0], akka => akka.WithAggregates<Ledger>("orders", configure: options =>
        {
            (options.Members, options.InMemory, options.Shards, options.RequestTimeout) = (Members, true, 2, TimeSpan.FromSeconds(20));
            (options.BackupDirectory, options.BackupInterval, options.BackupsToKeep) = (_folder, TimeSpan.FromHours(3), 5);
            options.BackupArchiveInterval = TimeSpan.FromHours(1);
        }));
        var system = host.Services.GetRequiredService<ActorSystem>();
        await Tell(host, 1);

        var info = await ShopBackups.BackUpRegion(system, Path.Combine(_folder, "orders.backup"), progress: null);

        Assert.Equal(["orders.1", "orders.2"], info.Groups.Select(group => group.Group));
        Assert.Equal(
            new BackupSettings { Directory = _folder, Interval = TimeSpan.FromHours(3), Keep = 5, ArchiveInterval = TimeSpan.FromHours(1) },
            RegionSettings.Create("orders", system.Settings.Config).Group.Backup);
    }

    [Fact]
    public async Task One_class_serves_several_regions_of_which_the_first_keeps_the_key_and_the_manuals_saga_calls_them()
    {
        var host = await Start(_ports[0], akka => Manual.Recipes.Trip.Register(
            OnOneNode(akka).WithAggregates<Ledger>("orders").WithAggregates<Ledger, History>("returns")));
        var smr = Smr.Get(host.Services.GetRequiredService<ActorSystem>());
        var (registry, trips) = (host.Services.GetRequiredService<ActorRegistry>(), smr.Aggregates("trips"));

        (await trips.Execute("t1", new Manual.Recipes.BookTrip("12A", "301", "van"))).ValueOrThrow();

        Assert.Equal(smr.StartAggregatesProxy("seats"), await registry.GetAsync<Manual.Recipes.Reservation>());
        Assert.Equal(smr.StartAggregatesProxy("returns"), await registry.GetAsync<History>());
        using var timeout = new CancellationTokenSource(RegionNodes.DefaultTimeout);
        while ((await trips.Query<Manual.Recipes.TripState>("t1", new Manual.Recipes.GetTrip())).Value?.Claimed != 3)
            timeout.Token.ThrowIfCancellationRequested();
    }

    [Fact]
    public async Task Second_region_with_the_same_explicit_key_is_refused()
    {
        var failure = await Assert.ThrowsAnyAsync<Exception>(() => Start(
            _ports[0], akka => OnOneNode(akka).WithAggregates<Ledger>("orders").WithAggregates<Ledger, Ledger>("returns")));

        Assert.Contains("Give each region a key of its own", Assert.IsType<ConfigurationException>(failure.GetBaseException()).Message);
    }

    [Fact]
    public async Task Second_registration_of_a_region_is_refused_if_its_effect_handlers_would_be_ignored()
    {
        var failure = await Assert.ThrowsAnyAsync<Exception>(() => Start(_ports[0], akka => OnOneNode(akka).WithAggregates<Ledger>("orders")
            .WithAggregates<Ledger>("orders", configure: options =>
                options.WithEffect<Decisions.EffectHandlerWorldTests.Price, Decisions.EffectHandlerWorldTests.Catalogue>())));

        Assert.Contains("in one call of WithAggregates", Assert.IsType<ConfigurationException>(failure.GetBaseException()).Message);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await host.StopAsync();
            host.Dispose();
        }

        Directory.Delete(_folder, recursive: true);
    }

    private static Task<int> Tell(IHost host, int number) =>
        host.Services.GetRequiredService<IRequiredActor<Ledger>>().ActorRef.Ask<int>(
            new ShardingEnvelope("order-1", new Add(number)), RegionNodes.DefaultTimeout);

    private AkkaConfigurationBuilder OnOneNode(AkkaConfigurationBuilder akka) => akka.AddHocon($$"""
        akka.persistence.journal.plugin = akka.persistence.journal.log
        akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.files
        akka.persistence.log.folder = "{{_folder.Replace('\\', '/')}}"
        akka.smr.region { members = ["{{Members[0]}}"], replicas = 1, group.request-timeout = 20 s }
        """, HoconAddMode.Prepend);

    private Task<IHost> StartNode(string hocon = "", bool onDisk = false) =>
        Start(_ports[0], akka => akka.WithAggregates<Ledger>("orders", configure: options =>
    {
        options.State = onDisk ? AggregateStorage.Disk : null;
        options.Members = Members;
        options.DataFolder = _folder;
        options.Shards = 2;
        options.RequestTimeout = TimeSpan.FromSeconds(20);
    }).AddHocon(hocon, HoconAddMode.Prepend));

    private async Task<IHost> Start(int port, Action<AkkaConfigurationBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkka("shop", akka => configure(akka.WithRemoting("127.0.0.1", port)));
        var host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync().WaitAsync(RegionNodes.DefaultTimeout);
        return host;
    }
}
