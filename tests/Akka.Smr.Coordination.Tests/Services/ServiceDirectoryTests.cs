using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.Services;
using Akka.Smr.Coordination.Tests.Simulated;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Services;

[Trait("Category", "Slow")]
public sealed class ServiceDirectoryTests
{
    private static readonly ServiceQuery Healthy = new() { Worst = ServiceHealth.Warning };

    [Fact]
    public void Instances_are_found_by_name_tag_and_health_the_nearest_first() => CoordinationWorld.Run(1, world =>
    {
        var registrations = CoordinationWorld.Nodes.ToDictionary(
            node => node, node => Register(world, node, node == "n3" ? "blue" : "green"));
        Register(world, "n1", "green", service: "other");
        Assert.Equal(["other", "shop"], world.Await(world["n2"].Services.Names()));

        var all = world.Await(world["n2"].Services.Find("shop"));
        Assert.Equal(["n2", "n1"], all.Instances.Take(2).Select(one => one.Id));
        Assert.Equal(["guest", "n3"], all.Instances.Skip(2).Select(one => one.Id).Order());
        Assert.Equal(["east", "east", "west", "west"], all.Instances.Select(one => one.Zone));
        var found = all.Instances[1];
        Assert.Equal(("n1:80", "akka.tcp://sim@n1:2552", "1"), (found.Address, found.Node, found.Metadata["version"]));

        world.Await(registrations["n1"].Report(ServiceHealth.Critical, "out of memory"));
        world.Await(registrations["n2"].Report(ServiceHealth.Warning));
        Assert.Equal(["n2", "guest"], Ids(world, new ServiceQuery { Tag = "green", Worst = ServiceHealth.Warning }));
        Assert.Equal(["guest"], Ids(world, new ServiceQuery { Tag = "green", Worst = ServiceHealth.Passing }));
        Assert.Equal("out of memory", world.Await(world["n2"].Services.Find("shop")).Instances[1].Note);

        world.Await(registrations["n2"].DisposeAsync());
        Assert.Equal(["n1", "guest"], Ids(world, new ServiceQuery { Tag = "green" }));
    });

    [Fact]
    public void Instance_is_removed_while_its_node_is_unreachable_and_registered_again_afterwards() => CoordinationWorld.Run(2, world =>
    {
        var guest = Register(world, "guest");
        Register(world, "n1");
        world.World.Network.Around("guest").Partition();
        world.AwaitKeys("services/shop/", 1);
        var reported = guest.Report(ServiceHealth.Warning, "cut off");
        world.ExpectToWait(reported);
        world.World.Network.All.Heal();
        world.Await(reported);
        Assert.Equal(ServiceHealth.Warning, world.Await(world["n1"].Services.Find("shop")).Instances[1].Health);

        world.World["guest"].Kill();
        world.AwaitKeys("services/shop/", 1);
    });

    [Fact]
    public void Instance_that_misses_its_report_deadline_is_critical_until_it_reports() => CoordinationWorld.Run(3, world =>
    {
        var instance = Register(world, "n1", options: new ServiceOptions { ReportWithin = TimeSpan.FromSeconds(30) });
        for (var time = 0; time < 5; time++)
        {
            world.World.RunFor(TimeSpan.FromSeconds(20));
            world.Await(instance.Report(ServiceHealth.Passing));
            Assert.Single(Ids(world, Healthy));
        }

        world.World.RunFor(TimeSpan.FromSeconds(31));
        var silent = Assert.Single(world.Await(world["n2"].Services.Find("shop")).Instances);
        Assert.Equal((ServiceHealth.Critical, "It has not reported within 00:00:30."), (silent.Health, silent.Note));
        world.Await(instance.Report(ServiceHealth.Passing));
        Assert.Single(Ids(world, Healthy));
    });

    [Fact]
    public void Rejected_report_does_not_block_the_next() => CoordinationWorld.Run(8, world =>
    {
        var instance = Register(world, "n1");
        Assert.Throws<SmrRejectedException>(() => world.Await(instance.Report(ServiceHealth.Warning, new string('x', 200_000))));
        world.Await(instance.Report(ServiceHealth.Warning, "short"));
        Assert.Equal("short", Assert.Single(world.Await(world["n2"].Services.Find("shop")).Instances).Note);
    });

    [Fact]
    public void FindNext_with_the_longest_timeout_waits_for_a_change() => CoordinationWorld.Run(4, world =>
    {
        var services = world["n2"].Services;
        Register(world, "n1");
        var next = services.FindNext("shop", world.Await(services.Find("shop")).Revision, TimeSpan.MaxValue);
        world.ExpectToWait(next);

        Register(world, "n3");

        Assert.Equal(2, world.Await(next).Instances.Count);
    });

    [Fact]
    public void FindNext_waits_until_the_list_changes() => CoordinationWorld.Run(4, world =>
    {
        var services = world["n2"].Services;
        var first = Register(world, "n1");
        var known = world.Await(services.Find("shop", Healthy));
        var next = services.FindNext("shop", known.Revision, TimeSpan.FromMinutes(1), Healthy);
        world.ExpectToWait(next);

        // Neither another service nor an instance that the query excludes changes the list.
        Register(world, "n1", service: "other");
        var second = Register(world, "n3", health: ServiceHealth.Critical);
        world.ExpectToWait(next);
        world.Await(second.Report(ServiceHealth.Passing));
        var changed = world.Await(next);
        Assert.Equal(["n1", "n3"], changed.Instances.Select(one => one.Id));

        // An earlier change is returned immediately. Without a change, the same list is returned after the timeout.
        Assert.Equal(2, world.Await(services.FindNext("shop", known.Revision, TimeSpan.FromMinutes(1), Healthy)).Instances.Count);
        var asked = world.World.Now;
        Assert.Equal(2, world.Await(services.FindNext("shop", changed.Revision, TimeSpan.FromSeconds(10), Healthy)).Instances.Count);
        Assert.True(world.World.Now - asked >= TimeSpan.FromSeconds(10));

        // A compacted revision returns immediately.
        world.Await(first.DisposeAsync());
        world.Await(world["n1"].Keys.Compact(world.Await(services.Find("shop")).Revision));
        Assert.Single(world.Await(services.FindNext("shop", known.Revision, TimeSpan.FromMinutes(1), Healthy)).Instances);
    });

    [Fact]
    public void Follow_yields_each_changed_list() => CoordinationWorld.Run(5, world =>
    {
        using var enough = new CancellationTokenSource();
        var reported = new List<string>();
        var following = Follow();
        Expect("");
        var first = Register(world, "n1");
        Expect("n1");
        Register(world, "guest");
        Expect("n1 guest");
        world.Await(first.Report(ServiceHealth.Critical));
        Expect("guest");
        world.World["guest"].Kill();
        Expect("");
        Assert.Equal(5, reported.Count);
        enough.Cancel();
        Assert.ThrowsAny<OperationCanceledException>(() => world.Await(following));

        void Expect(string ids) => world.Await(() => reported.Count > 0 && reported[^1] == ids);

        async Task Follow()
        {
            await foreach (var list in world["n2"].Services.Follow("shop", Healthy, enough.Token))
                reported.Add(string.Join(' ', list.Instances.Select(one => one.Id)));
        }
    });

    [Fact]
    public void Later_registration_with_the_same_id_replaces_the_earlier() => CoordinationWorld.Run(6, world =>
    {
        var old = Register(world, "n1", id: "a");
        var young = Register(world, "n2", id: "a");
        Assert.Throws<NoLongerHeldException>(() => world.Await(old.Report(ServiceHealth.Critical)));
        Assert.Throws<NoLongerHeldException>(() => world.Await(old.Report(ServiceHealth.Critical)));
        world.Await(old.DisposeAsync());
        world.Await(young.Report(ServiceHealth.Warning));
        var one = Assert.Single(world.Await(world["n1"].Services.Find("shop")).Instances);
        Assert.Equal(("n2:80", ServiceHealth.Warning), (one.Address, one.Health));
    });

    [Fact]
    public void Malformed_records_are_ignored_and_invalid_service_names_rejected() => CoordinationWorld.Run(7, world =>
    {
        world.Await(world["n1"].Keys.Put("services/shop/a", "{"));
        world.Await(world["n1"].Keys.Put("services/shop/b", """{ "health": "dead" }"""));
        world.Await(world["n1"].Keys.Put("services/shop/c", """{ "address": "c:80" }"""));
        Assert.Equal(["c"], Ids(world, new ServiceQuery { Tag = null }));
        Assert.Throws<ArgumentException>(() => world.Await(world["n1"].Services.Find("a/b")));
    });

    private static IEnumerable<string> Ids(CoordinationWorld world, ServiceQuery query) =>
        world.Await(world["n2"].Services.Find("shop", query)).Instances.Select(one => one.Id);

    private static ServiceRegistration Register(
        CoordinationWorld world, string node, string tag = "green", string service = "shop", string? id = null,
        ServiceHealth health = ServiceHealth.Passing,
        ServiceOptions? options = null) => world.Await(world[node].Services.Register(
            new ServiceInstance
            {
                Service = service,
                Id = id ?? node,
                Address = $"{node}:80",
                Tags = [tag],
                Zone = node is "n3" or "guest" ? "west" : "",
                Metadata = new Dictionary<string, string> { ["version"] = "1" },
                Health = health,
            },
            options));
}
