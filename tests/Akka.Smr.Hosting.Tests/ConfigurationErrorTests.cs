using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Serialization;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;

namespace Akka.Smr.Hosting.Tests;

/// <summary>Checks that each configuration mistake produces an error that names the cause and the remedy.</summary>
[Trait("Category", "Slow")]
public sealed class ConfigurationErrorTests
{
    [Fact]
    public async Task Address_in_use_is_reported()
    {
        await using var hosts = new TestHosts(1);
        using var taken = new TcpListener(IPAddress.Loopback, hosts.PortOf(0));
        taken.Start();
        var port = hosts.PortOf(0);
        await Fails(
            hosts,
            $"Another process listens on 127.0.0.1:{port}: stop it, or give this node another port, as in WithRemoting(\"127.0.0.1\", "
            + $"{port + 1}), and in the list of members.");
    }

    [Fact]
    public async Task Port_in_use_is_accepted_if_a_later_call_replaces_it()
    {
        await using var hosts = new TestHosts(1);
        using var taken = new TcpListener(IPAddress.Loopback, hosts.PortOf(1));
        taken.Start();

        var host = await hosts.Start(1, akka => akka
            .WithReplicatedActor<Account>("accounts", options =>
            {
                options.Members = hosts.Members;
                options.DataFolder = hosts.FolderOf(0);
            })
            .WithRemoting("127.0.0.1", hosts.PortOf(0)));

        var system = (ExtendedActorSystem)host.System();
        Assert.Equal(hosts.PortOf(0), system.Provider.DefaultAddress.Port);
        Assert.Null(Record.Exception(() => new Akka.Serialization.Serialization(system)));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Check_of_the_port_does_not_displace_a_serializer_of_the_application(bool isInSetup, bool isAddedFirst)
    {
        await using var hosts = new TestHosts(1);

        var host = await hosts.Start(0, akka =>
        {
            if (isAddedFirst)
                AddSerializer(akka);
            akka.WithReplicatedActor<Account>("accounts", options =>
            {
                options.Members = hosts.Members;
                options.DataFolder = hosts.FolderOf(0);
            });
            if (!isAddedFirst)
                AddSerializer(akka);
        });

        Assert.IsType<NullSerializer>(host.System().Serialization.FindSerializerForType(typeof(Uri)));

        void AddSerializer(AkkaConfigurationBuilder akka) => _ = isInSetup
            ? akka.AddSetup(SerializationSetup.Create(system => [SerializerDetails.Create("own", Create(system), [typeof(Uri)])]))
            : akka.WithCustomSerializer("own", [typeof(Uri)], Create);

        static Serializer Create(ExtendedActorSystem system) => new NullSerializer(system);
    }

    [Fact]
    public async Task Node_name_missing_from_the_members_is_reported()
    {
        await using var hosts = new TestHosts(3);
        await Fails(
            hosts,
            $"akka.smr.groups.accounts.members = \"n1, n2, n3\": this node, n9 at akka.tcp://bank@127.0.0.1:{hosts.PortOf(0)}, is not in "
            + $"the list: correct the list or akka.smr.node-name, or set bootstrap = join.",
            options => options.NodeName = "n9");
    }

    [Fact]
    public async Task Malformed_member_address_is_reported()
    {
        await using var hosts = new TestHosts(1);
        await Fails(
            hosts, "akka.smr.groups.accounts.members: \"bank-0:4051\" is not a member, as in: \"n1=akka.tcp://store@10.0.0.1:4051\".",
            options => options.Members = ["bank-0:4051"]);
    }

    [Fact]
    public async Task Out_of_range_option_is_reported()
    {
        await using var hosts = new TestHosts(1);
        await Fails(
            hosts, "akka.smr.groups.accounts.request-timeout = 3600000 ms: it must be between 10 ms and 600000 ms.", options =>
                options.RequestTimeout = TimeSpan.FromHours(1));
    }

    [Fact]
    public async Task Unknown_setting_is_reported()
    {
        await using var hosts = new TestHosts(1);
        var refusal = await Refusal(hosts, akka => akka
            .AddHocon("akka.smr.groups.accounts.requesttimeout = 1 s", HoconAddMode.Append)
            .WithReplicatedActor<Account>("accounts", options => (options.Members, options.InMemory) = (hosts.Members, true)));
        Assert.Contains("akka.smr.groups.accounts.requesttimeout", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Missing_storage_configuration_is_reported()
    {
        await using var hosts = new TestHosts(1);
        await Fails(
            hosts,
            "The replicated actor \"accounts\" has no persistent storage. "
            + "Set a folder on this node's disk, as in options.DataFolder = \"data\", " +
            "or a journal, with akka.persistence.journal.plugin or options.JournalPluginId. In tests, set options.InMemory = true.",
            options => options.DataFolder = null);
    }

    [Fact]
    public async Task Unusable_data_folder_is_reported()
    {
        await using var hosts = new TestHosts(1);
        await File.WriteAllTextAsync(hosts.FolderOf(0), "a file is in its place");
        var refusal = await Refusal(
            hosts, akka => akka.WithReplicatedActor<Account>(
                "accounts", options => (options.Members, options.DataFolder) = (hosts.Members, hosts.FolderOf(0))));
        Assert.StartsWith(
            $"The replicated actor \"accounts\" can't use its DataFolder, \"{hosts.FolderOf(0)}\": ",
            refusal.Message,
            StringComparison.Ordinal);
        Assert.EndsWith("Choose a folder that this process can write to.", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Wildcard_address_without_a_public_hostname_is_reported()
    {
        await using var hosts = new TestHosts(1);
        var port = hosts.PortOf(0);
        var refusal = await Refusal(hosts, akka => akka
            .WithRemoting("0.0.0.0", port)
            .WithReplicatedActorProxy<Account>("accounts", options => options.Members = hosts.Members));
        Assert.Equal(
            $"The replicated actor \"accounts\": this node advertises the address akka.tcp://bank@0.0.0.0:{port}, which other nodes "
            + $"cannot reach. " +
            $"Set a reachable public host name, as in WithRemoting(\"0.0.0.0\", {port}, publicHostname: \"10.0.0.1\").",
            refusal.Message);
    }

    [Fact]
    public async Task Data_folder_of_another_node_is_reported_by_the_readiness_check()
    {
        await using var hosts = new TestHosts(2);
        var first = await hosts.Start(0);
        var second = await hosts.Start(1, options => options.DataFolder = hosts.FolderOf(0));

        // A journal opens in the background, so either node may get the folder.
        var polls = 0;
        var health = await Polling.Until(
            "a reason",
            () => (polls++ % 2 == 0 ? second : first).Health("ready"),
            health => health.Description!.Contains("folder", StringComparison.Ordinal));
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        Assert.Contains(hosts.FolderOf(0), health.Description, StringComparison.Ordinal);
    }

    private static async Task Fails(TestHosts hosts, string message, Action<ReplicatedActorOptions>? configure = null) =>
        Assert.Equal(message, (await Assert.ThrowsAsync<ConfigurationException>(() => hosts.Start(0, configure))).Message);

    private static Task<ConfigurationException> Refusal(TestHosts hosts, Action<AkkaConfigurationBuilder> configure) =>
        Assert.ThrowsAsync<ConfigurationException>(() => hosts.Start(0, akka => configure(akka.WithClustering())));
}
