using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Aggregates.Tests.Regions;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Hosting;

/// <summary>A region that cannot work because of a typo in its configuration reports the cause at startup.</summary>
public sealed class RegionMistakeTests
{
    private readonly int _port = FreePorts.Take(1)[0];

    [Theory]
    [InlineData("")]
    [InlineData(" ")]
    public async Task An_empty_data_folder_is_refused(string folder) => Assert.StartsWith(
        $"The region \"orders\" can't use its DataFolder, \"{folder}\": It is empty.",
        await Refusal(options => (options.Members, options.DataFolder) = ([$"n1=akka.tcp://shop@127.0.0.1:{_port}"], folder)));

    [Theory]
    [InlineData("shop@localhost", null, "but the list has akka.tcp://shop@localhost:")]
    [InlineData("Shop@127.0.0.1", null, "but the list has akka.tcp://Shop@127.0.0.1:")]
    [InlineData("shop@127.0.0.1", "N1", "this node is named N1, but the list has n1")]
    public async Task A_node_that_is_listed_in_another_spelling_is_refused(string listed, string? name, string cause)
    {
        var refusal = await Refusal(options =>
            (options.Members, options.NodeName, options.InMemory) = ([$"n1=akka.tcp://{listed}:{_port}"], name, true));

        Assert.StartsWith("akka.smr.regions.orders.members = ", refusal);
        Assert.Contains(cause, refusal);
    }

    [Fact]
    public async Task Section_whose_name_differs_in_case_is_reported() => Assert.Contains(
        "akka.smr.regions.Orders does not apply to \"orders\"",
        await Refusal(options => options.InMemory = true, $"akka.smr.regions.Orders.members = \"n1=akka.tcp://shop@127.0.0.1:{_port}\""));

    [Fact]
    public async Task Erasing_after_a_short_duration_without_a_unit_is_refused() => Assert.StartsWith(
        "akka.smr.regions.orders.erase-after = \"10\" has no unit",
        await Refusal(options => options.InMemory = true, "akka.smr.region.erase-after = 10"));

    [Fact]
    public async Task Durations_without_a_unit_get_a_warning()
    {
        var system = ActorSystem.Create("shop", """
            akka { loglevel = WARNING, stdout-loglevel = OFF, loggers = [] }
            akka.smr.region.growth.merge-after = 10
            akka.smr.regions.orders { shards = -1, group.request-timeout = 5000 }
            """);
        using var inbox = Inbox.Create(system);
        system.EventStream.Subscribe(inbox.Receiver, typeof(Warning));

        Assert.Throws<ConfigurationException>(() => Smr.Get(system).StartAggregates("orders", Props.Create<Ledger>()));

        string[] settings = ["akka.smr.region.growth.merge-after = 10", "akka.smr.regions.orders.group.request-timeout = 5000"];
        foreach (var setting in settings)
            Assert.StartsWith($"{setting} has no unit", $"{((Warning)await inbox.ReceiveAsync(RegionNodes.DefaultTimeout)).Message}");
        await system.Terminate();
    }

    private async Task<string> Refusal(Action<AggregatesOptions> configure, string hocon = "")
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkka("shop", akka => akka
            .WithRemoting("127.0.0.1", _port)
            .WithAggregates<Ledger>("orders", configure: configure)
            .AddHocon(hocon, HoconAddMode.Prepend));
        using var host = builder.Build();
        var refusal = await Assert.ThrowsAsync<ConfigurationException>(() => host.StartAsync().WaitAsync(RegionNodes.DefaultTimeout));
        await host.StopAsync();
        return refusal.Message;
    }
}
