using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Calls;
using Akka.Smr.TestKit;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Manual.Recipes;

/// <summary>Runs the recipes of the manual on one simulated node.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class RecipeTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    [Theory]
    [InlineData("typed-calls.md", "Profile.cs")]
    [InlineData("aggregate-recipes.md", "ProfileEndpoints.cs")]
    [InlineData("aggregate-recipes.md", "UniqueNames.cs")]
    [InlineData("aggregate-recipes.md", "Trip.cs")]
    [InlineData("aggregate-recipes.md", "TripTests.cs")]
    [InlineData("aggregate-recipes.md", "Parcel.cs")]
    [InlineData("aggregate-recipes.md", "Arrivals.cs")]
    [InlineData("aggregate-recipes.md", "TenantClient.cs")]
    [InlineData("aggregate-recipes.md", "Truck.cs")]
    [InlineData("aggregate-recipes.md", "Next/Truck.cs")]
    [InlineData("aggregate-recipes.md", "TruckRollout.cs")]
    [InlineData("aggregate-recipes.md", "Customer.cs")]
    public void Guide_shows_the_code_that_is_run(string guide, string file)
    {
        var code = File.ReadAllText(Repository.PathOf($"tests/Akka.Smr.Aggregates.Tests/Manual/Recipes/{file}"))
            .Split("namespace ", 2)[1].Split("\n\n", 2)[1];
        Assert.Contains($"```csharp\n{code}```", File.ReadAllText(Repository.PathOf($"docs/guides/{guide}")), StringComparison.Ordinal);
    }

    [Fact]
    public void Edit_with_a_stale_entity_tag_is_refused_but_its_own_retry_is_not() => SimulatedWorld.Run(1, world =>
    {
        var smr = Start(world);
        var profiles = smr.Aggregates("profiles");
        Assert.Equal((404, ""), Send(http => ProfileEndpoints.Get(profiles, "ann", http)));
        Assert.Equal("There is no such profile.", world.RunUntil(Bios.Save(smr, "ann", "text", AggregateVersion.None, "ann"), Long));
        world.RunUntil(profiles.Execute("ann", new SetName("Ann")), Long);
        var (_, first) = Send(http => ProfileEndpoints.Get(profiles, "ann", http));

        var saved = Put(first, "one");

        Assert.Equal((200, first.Replace(".1\"", ".2\"", StringComparison.Ordinal)), saved);
        Assert.Equal([saved, (412, ""), (428, "")], [Put(first, "one"), Put(first, key: null), Put(null, "two")]);
        Assert.Equal("Saved as version 3.", world.RunUntil(Bios.Save(smr, "ann", "text", AggregateVersion.Parse(saved.Tag), "ann"), Long));

        (int Status, string Tag) Put(string? tag, string? key) => Send(http =>
        {
            http.Request.Headers.IfMatch = tag;
            http.Request.Headers["Idempotency-Key"] = key;
            return ProfileEndpoints.PutBio(profiles, "ann", "text", http);
        });

        (int Status, string Tag) Send(Func<HttpContext, Task<IResult>> endpoint)
        {
            var http = new DefaultHttpContext();
            return (((IStatusCodeHttpResult)world.RunUntil(endpoint(http), Long)).StatusCode ?? 0, http.Response.Headers.ETag.ToString());
        }
    });

    [Fact]
    public void Tenants_share_no_aggregate_and_no_key_and_each_event_names_its_tenant() => SimulatedWorld.Run(4, world =>
    {
        var profiles = Start(world).Aggregates("profiles");
        (string Tenant, string Id)[] users = [("a", "c"), ("b", "c"), ("a", "b/c"), ("a/b", "c")];

        foreach (var (tenant, id) in users)
            world.RunUntil(new TenantClient(profiles, tenant).Execute(id, new SetName(tenant + id), new() { Key = "k" }), Long);

        Assert.All(users, user => Assert.Equal(
            user.Tenant + user.Id,
            world.RunUntil(new TenantClient(profiles, user.Tenant).Query<ProfileState>(user.Id, new GetProfile()), Long).Value?.Name));
        Assert.Equal("a/b", TenantClient.TenantOf(world.RunUntil(profiles.Events("a%2Fb/c").SingleAsync().AsTask(), Long)));

        world.RunUntil(new TenantClient(profiles, "a").EraseAll(), Long);
        var left = world.RunUntil(profiles.Ids(includeEnded: true).ToListAsync().AsTask(), Long);
        Assert.Equal(["a%2Fb/c", "b/c"], left.Order(StringComparer.Ordinal));
    });

    [Fact]
    public void Name_has_one_owner_and_is_free_after_a_rename() => SimulatedWorld.Run(2, world =>
    {
        var smr = Start(world);
        TransactionResult Rename(string user, string name) => world.RunUntil(UniqueNames.Rename(smr, user, name), Long);
        string[] users = ["ann", "bob"];

        var results = users.Select(user => UniqueNames.Rename(smr, user, "Fox")).ToList().ConvertAll(one => world.RunUntil(one, Long));

        var winner = results.FindIndex(static result => result.IsDone);
        Assert.Equal(new Taken(), results[1 - winner].RefusalValue);
        Assert.True(Rename(users[winner], "FOX").IsDone);
        Assert.Equal(new Taken(), Rename(users[1 - winner], "fox ").RefusalValue);
        Assert.True(Rename(users[winner], "Owl").IsDone);
        Assert.True(Rename(users[1 - winner], "fox").IsDone);
    });

    [Fact]
    public void Saga_frees_the_seat_if_the_room_is_taken_and_continues_after_a_restart() => SimulatedWorld.Run(3, world =>
    {
        var smr = Start(world);

        Assert.True(Book("a", "seat 1", "room 1"));
        Assert.False(Book("b", "seat 1", "room 2"));
        Assert.False(Book("c", "seat 2", "room 1", restarts: true));
        Assert.True(Book("d", "seat 2", "room 2"));

        bool Book(string id, string seat, string room, bool restarts = false)
        {
            world.RunUntil(smr.Aggregates("trips").Execute(id, new BookTrip(seat, room, $"car of {id}")), Long).ValueOrThrow();
            if (restarts)
            {
                world["n1"].Kill();
                smr = Restart(world);
            }

            world.RunFor(TimeSpan.FromSeconds(10));
            var trip = world.RunUntil(smr.Aggregates("trips").Query<TripState>(id, new GetTrip()), Long).ValueOrThrow();
            Assert.NotEqual(trip.IsCancelled, trip.Claimed == 3);
            return !trip.IsCancelled;
        }
    });

    [Fact]
    public void Old_event_gives_the_same_state_and_the_same_parts_as_the_new_ones()
    {
        var (old, current) = (new Registered("Ann", "Elm Street"), AggregateTest.Of<Customer>());

        var events = current.When(new Register("Ann", "Elm Street")).Events;

        Assert.Equal(current.State<CustomerState>(), AggregateTest.Of<Customer>().Given(old).State<CustomerState>());
        Assert.Equal(events.SelectMany(Customer.PartsOf), Customer.PartsOf(old));
    }

    private static Smr Start(SimulatedWorld world)
    {
        world.AddNode("n1", ConfigurationFactory.ParseString("""
            akka.smr { node-name = n1, region { members = ["n1=akka.tcp://sim@n1:2552"], shards = 1, replicas = 1 } }
            """).WithFallback(SimulatedGroup.NodeSettings));
        return Restart(world);
    }

    private static Smr Restart(SimulatedWorld world)
    {
        var smr = Smr.Get(world["n1"].Restart());
        smr.StartAggregates("profiles", Props.Create<Profile>());
        foreach (var region in new[] { "reservations", "seats", "rooms", "cars" })
            smr.StartAggregates(region, Props.Create<Reservation>());
        smr.StartAggregates("trips", Props.Create<Trip>());
        world.RunFor(TimeSpan.FromSeconds(5));
        return smr;
    }
}
