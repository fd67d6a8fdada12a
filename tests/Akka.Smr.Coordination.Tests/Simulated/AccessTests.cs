using Akka.Configuration;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Tests.Support;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Scenarios.Sites.Leases;
using Xunit;
using static Akka.Smr.Coordination.Tests.Store.UnreplicatedStore;
using Kind = Akka.Smr.Coordination.Protos.ChangeAccess.Types.Kind;
using SessionList = Akka.Smr.Coordination.Protos.Sessions;

namespace Akka.Smr.Coordination.Tests.Simulated;

/// <summary>The store's permissions after crashes, on new and partitioned members, and right after authentication is enabled.</summary>
public sealed class AccessTests
{
    private const string Served = "served", Refused = "anonymous", Unavailable = "unavailable";

    private static readonly string[] Members = ["n1", "n2", "n3"];

    [Theory]
    [InlineData("enable", Unavailable)]
    [InlineData("import", Unavailable)]
    [InlineData("large import", Unavailable)]
    [InlineData("put", Served)]
    public void First_member_after_a_crash_of_all_refuses_only_if_access_has_changed_since_its_snapshot(string change, string expected) =>
        SimulatedWorld.Run(1, world =>
        {
            var nodes = new SimulatedNodes(world);
            var store = nodes["n1"].Store;
            nodes.Await(AddRoot(store));
            SnapshotAll(world, nodes);
            nodes.Await(change switch
            {
                "enable" => Enable(store),
                "put" => store.ExecuteAnySize<PutResponse>(new PutRequest { Key = Bytes("k"), Value = Bytes(new string('v', 200_000)) }),
                _ => Import(store, roles: change == "import" ? 0 : 1000),
            });
            world.RunFor(TimeSpan.FromSeconds(2));
            Array.ForEach(Members, name => world[name].Kill());

            nodes.Start("n2");
            Assert.Equal(expected, nodes.Await(Read(nodes["n2"], new Principal())));
            Assert.Equal(Served, nodes.Await(Read(nodes["n2"], principal: null)));

            nodes.Start("n3");
            world.RunFor(TimeSpan.FromSeconds(10));
            Assert.Equal(expected == Served ? Served : Refused, nodes.Await(Read(nodes["n2"], new Principal())));
        });

    [Fact]
    public void Partitioned_member_refuses_only_while_its_log_holds_an_uncommitted_change() => SimulatedWorld.Run(2, world =>
    {
        var nodes = new SimulatedNodes(world);
        nodes.Await(AddRoot(nodes["n1"].Store));
        var leader = nodes.Await(nodes["n1"].Store.Group.Status()).Leader!;
        nodes.Await(nodes[leader].Keys.Put("session", "opened"));
        world.RunFor(TimeSpan.FromSeconds(1));
        world.Network.Around(leader).Partition();
        Assert.Equal(Served, nodes.Await(Read(nodes[leader], new Principal())));

        var lost = Enable(nodes[leader].Store);
        world.RunFor(TimeSpan.FromMilliseconds(50));
        Assert.Equal(Unavailable, nodes.Await(Read(nodes[leader], new Principal())));

        Assert.Throws<SmrUnknownOutcomeException>(() => nodes.Await(lost));
        world.RunFor(TimeSpan.FromSeconds(10));
        world.Network.All.Heal();
        world.RunFor(TimeSpan.FromSeconds(30));
        world.Network.Around(leader).Partition();
        Assert.Equal(Served, nodes.Await(Read(nodes[leader], new Principal())));
    });

    [Fact]
    public void Member_without_a_state_serves_nothing_and_never_the_permissions_of_an_old_snapshot() => SimulatedWorld.Run(3, world =>
    {
        const string Join = "akka.smr.groups.coordination.bootstrap = join";
        var nodes = new SimulatedNodes(world, static name => name == "n4" ? Join : Config.Empty, "n4");
        var store = nodes["n1"].Store;
        Assert.NotEqual(Unavailable, nodes.Await(Read(nodes["n1"], new Principal())));
        nodes.Await(AddRoot(store));
        SnapshotAll(world, nodes);
        nodes.Await(Enable(store));
        world.Network.Around("n4").Delay(Latency.Of(TimeSpan.FromMilliseconds(50)));

        var adding = store.Group.AddLearner("n4", "akka.tcp://sim@n4:2552");
        var reads = new List<Task<string>>();
        for (var i = 0; i < 150; i++, world.RunFor(TimeSpan.FromMilliseconds(20)))
            reads.Add(Read(nodes["n4"], new Principal()));

        Assert.True(nodes.Await(adding).IsDone);
        Assert.DoesNotContain(Served, nodes.Await(Task.WhenAll(reads)));
        world.Network.Around("n4").Partition();
        Assert.Equal(Refused, nodes.Await(Read(nodes["n4"], new Principal())));
    });

    [Fact]
    public void Standby_serves_its_copy_and_keeps_its_permissions_through_a_crash_of_both_sites() => SimulatedWorld.Run(4, static world =>
    {
        var sites = new SimulatedSites(world, "coordination", static node => Coordination.Get(node.System), 0, null);
        sites.RunFor(5);
        sites.Await(AddRoot(At("e1").Store));
        Assert.Equal(Served, sites.Await(Read(At("w1"), new Principal())));
        sites.Await(Enable(At("e1").Store));
        sites.RunFor(3);
        sites.Crash([.. SimulatedSites.East, .. SimulatedSites.West]);

        sites.Start("w1");
        Assert.NotEqual(Served, sites.Await(Read(At("w1"), new Principal())));
        Array.ForEach(["w2", "w3"], sites.Start);
        sites.RunFor(10);
        Assert.Equal(Refused, sites.Await(Read(At("w1"), new Principal())));

        Coordination At(string node) => Coordination.Get(world[node].System);
    });

    [Fact]
    public void Lease_from_before_enabling_is_renewed_without_a_token_for_five_minutes() => SimulatedWorld.Run(5, world =>
    {
        var nodes = new SimulatedNodes(world);
        nodes.Await(AddRoot(nodes["n1"].Store));
        Open(1);
        nodes.Await(Enable(nodes["n1"].Store));
        Open(2);
        SnapshotAll(world, nodes);
        Array.ForEach(Members, name => world[name].Kill());
        Array.ForEach(Members, nodes.Start);
        world.RunFor(TimeSpan.FromSeconds(280));

        Assert.Equal([Served, Refused, Refused], [Renew(new(), 1), Renew(new(), 2), Renew(new(), 1, 2)]);
        Assert.Equal("invalid-token", Renew(new() { HasInvalidToken = true }, 1));
        nodes.Await(Enable(nodes["n1"].Store));
        world.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(Refused, Renew(new(), 1));

        void Open(long id)
        {
            nodes.Await(nodes["n1"].Store.Execute<SessionList>(new OpenSession { Id = id, TimeToLiveMs = 900_000 }));
            nodes.Await(nodes["n1"].Store.Execute<PutResponse>(new PutRequest { Key = Bytes($"{id}"), Lease = id }));
        }

        string Renew(Principal principal, params long[] ids) => nodes.Await(OutcomeOf(async () =>
        {
            var alive = await nodes["n2"].Store.Execute<SessionList>(new KeepAlive { Ids = { ids }, Principal = principal });
            Assert.Equal(ids, alive.Sessions_.Select(static session => session.Id));
        }));
    });

    private static async Task AddRoot(StoreClient store)
    {
        foreach (var kind in new[] { Kind.AddUser, Kind.GrantRole })
            await store.Execute<StoreStatus>(new ChangeAccess { Kind = kind, User = "root", Role = "root" });
    }

    private static Task<StoreStatus> Enable(StoreClient store) => store.Execute<StoreStatus>(new ChangeAccess { Kind = Kind.Enable });

    private static async Task Import(StoreClient store, int roles)
    {
        var access = new ImportedAccess { Enabled = true, Users = { new StoredUser { Name = "root", Roles = { "root" } } } };
        access.Roles.Add(Enumerable.Range(0, roles).Select(static number => new StoredRole { Name = $"{number}".PadRight(200, 'x') }));
        await store.Execute<ImportStatus>(new ImportStep { Kind = ImportStep.Types.Kind.Begin, Run = 1 });
        await store.ExecuteAnySize<ImportStatus>(new ImportStep { Run = 1, Sequence = 1, Access = access });
    }

    private static void SnapshotAll(SimulatedWorld world, SimulatedNodes nodes)
    {
        var group = nodes["n1"].Store.Group;
        world.RunFor(TimeSpan.FromSeconds(1));
        foreach (var member in nodes.Await(group.Status()).Members)
            Assert.True(nodes.Await(group.TakeSnapshotOn(member)).IsDone);
        world.RunFor(TimeSpan.FromSeconds(1));
    }

    private static Task<string> Read(Coordination node, Principal? principal) => OutcomeOf(() =>
        node.Store.GuardedMonotonic<RangeResponse>(new RangeRequest { Key = Bytes("a"), Serializable = true, Principal = principal }));

    private static async Task<string> OutcomeOf(Func<Task> request)
    {
        try
        {
            await request();
            return Served;
        }
        catch (StoreRefusedException refused)
        {
            return refused.Code;
        }
        catch (SmrRejectedException)
        {
            return Unavailable;
        }
    }
}
