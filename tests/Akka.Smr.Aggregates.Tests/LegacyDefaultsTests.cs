using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Checks that one setting gives a program for version 1.0.0 the defaults of that version on empty storage.</summary>
public class LegacyDefaultsTests
{
    private const string Legacy = "akka.smr.legacy-defaults = on";

    [Theory]
    [InlineData("", 32, 1000)]
    [InlineData("akka.smr.regions.carts { shards = 4, awake-aggregates = 7 }", 4, 7)]
    public void Region_gets_the_old_numbers_unless_it_sets_its_own(string own, int shards, int awake)
    {
        var settings = RegionSettings.Create("carts", ConfigurationFactory.ParseString($"{Legacy}\n{own}"));

        Assert.Equal((shards, awake), (settings.Shards, settings.AwakeAggregates));
    }

    [Theory]
    [InlineData("", 0, 0)]
    [InlineData(Legacy, 7, 1 << 30)]
    [InlineData(Legacy + "\nakka.smr.regions.carts.group.feed.max-age = 0 s", 0, 1 << 30)]
    public void Region_trims_its_feed_only_with_the_setting_and_keeps_its_own_limits(string settings, int days, long bytes)
    {
        var feed = RegionSettings.Create("carts", ConfigurationFactory.ParseString(settings)).Group.Feed;

        Assert.Equal((TimeSpan.FromDays(days), bytes), (feed.MaxAge, feed.MaxBytes));
    }

    [Fact]
    public void Short_retention_without_a_unit_is_accepted_only_with_the_setting()
    {
        Config bare = "akka.smr { group.sessions.expire-after = 50000, region.erase-after = 30000 }";

        var region = RegionSettings.Create("carts", bare.WithFallback(Legacy));

        Assert.Equal((30, 50), (region.EraseAfter.TotalSeconds, region.Group.Sessions.ExpireAfter.TotalSeconds));
        Assert.Equal(50, GroupSettings.Create("basket", bare.WithFallback(Legacy)).Sessions.ExpireAfter.TotalSeconds);
        Assert.Throws<ConfigurationException>(() => GroupSettings.Create("basket", bare));
    }

    [Fact]
    public void New_region_replicates_commands_so_a_handler_may_change_its_state() => SimulatedWorld.Run(1, static world =>
    {
        // The region's settings are changed in code after they were parsed.
        var region = new SimulatedRegion(world, 3, ofSystems: Legacy) { Aggregate = Props.Create<Cart>() }.StartAll();

        var touched = region.Refs[0].Region.Ask<int>(new ShardingEnvelope("c", new Touch()), TimeSpan.FromMinutes(1));

        Assert.Equal(1, world.RunUntil(touched, TimeSpan.FromMinutes(2)));
        Assert.False(region.RunAdmin(static client => client.Plan()).ReplicatesDecisions);
    });

    private sealed record Touch;

    private sealed record Touched(int Times);

    private sealed class CartState
    {
        public int Touches { get; set; }
    }

    private sealed class Cart : Aggregate<CartState>
    {
        public Cart()
            : base(new CartState())
        {
            Command<Touch>((state, _) => Persist(new Touched(++state.Touches)).Reply(after => after.Touches));
            Event<Touched>((_, touched) => new CartState { Touches = touched.Times });
        }
    }
}
