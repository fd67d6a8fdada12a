using System.Reflection;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Model;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Region settings are read from HOCON, and an invalid value is refused with an error that names its key.</summary>
public sealed class SettingsTests
{
    [Theory]
    [InlineData("members = [\"n7=akka.tcp://shop@10.0.0.7:1\"]", "n7")]
    [InlineData("expect-nodes = 7", "ExpectNodes = 7")]
    [InlineData("role = back", "Role = back")]
    [InlineData("history = past", "History = past")]
    [InlineData("zone = rack7", "Zone = rack7")]
    [InlineData("zone-role = room-", "ZoneRole = room-")]
    [InlineData("leader-zone = rack7", "LeaderZone = rack7")]
    [InlineData("shards = 7", "Shards = 7")]
    [InlineData("replicas = 7", "Replicas = 7")]
    [InlineData("moves-at-once = 7", "MovesAtOnce = 7")]
    [InlineData("beacon-interval = 7 s", "BeaconInterval = 00:00:07")]
    [InlineData("away-after = 7 m", "AwayAfter = 00:07:00")]
    [InlineData("replace-after = 7 h", "ReplaceAfter = 07:00:00")]
    [InlineData("erase-after = 7 h", "EraseAfter = 07:00:00")]
    [InlineData("awake-aggregates = 7", "AwakeAggregates = 7")]
    [InlineData("state = disk", "State = Disk")]
    [InlineData("past-states = 7 m", "PastStates = 00:07:00")]
    [InlineData("max-past-state-bytes = 7 KiB", "MaxPastStateBytes = 7168")]
    [InlineData("growth.weigh-interval = 7 s", "WeighInterval = 00:00:07")]
    [InlineData("growth.split-above-bytes = 7 KiB", "SplitAboveBytes = 7168")]
    [InlineData("growth.split-above-commands = 7", "SplitAboveCommands = 7")]
    [InlineData("growth.merge-after = 7 h", "MergeAfter = 07:00:00")]
    [InlineData("growth.min-shards = 7", "MinShards = 7, MaxShards = 256")]
    [InlineData("growth.max-shards = 7", "MaxShards = 7")]
    [InlineData("transactions.lock-timeout = 7 s", "LockTimeout = 00:00:07")]
    [InlineData("transactions.commit-wait = 7 s", "CommitWait = 00:00:07")]
    [InlineData("group.retry-interval = 7 ms", "RetryInterval = 00:00:00.0070000")]
    [InlineData("group.raft.sleep-after = 7 m", "SleepAfter = 00:07:00")]
    public void Every_key_is_read_for_one_region_and_for_all(string line, string expected)
    {
        Assert.Contains(expected, Read($"akka.smr.regions.orders {{ {line} }}"), StringComparison.Ordinal);
        Assert.Contains(expected, Read($"akka.smr.region {{ {line} }}"), StringComparison.Ordinal);
        Assert.DoesNotContain(expected, Read($"akka.smr.regions.others {{ {line} }}"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 0, 0)]
    [InlineData("akka.smr.regions.orders.group.feed.max-age = 7 d", 7, 0)]
    [InlineData("akka.smr.region.group.feed.max-bytes = 1 GiB", 0, 1)]
    [InlineData("akka.smr.group.feed { max-age = 3 d, max-bytes = 2 GiB }", 3, 2)]
    public void A_region_has_only_the_retention_limits_that_are_set(string hocon, int days, long gibibytes)
    {
        var feed = RegionSettings.Create("orders", ConfigurationFactory.ParseString(hocon).WithFallback(SmrSettings.Reference)).Group.Feed;
        Assert.Equal((TimeSpan.FromDays(days), gibibytes << 30), (feed.MaxAge, feed.MaxBytes));
    }

    [Fact]
    public void Region_settings_made_in_code_have_only_the_retention_limits_that_are_set()
    {
        var unlimited = new FeedOptions { MaxBytes = 0, MaxAge = TimeSpan.Zero };
        var (group, week) = (new GroupSettings { Name = "orders" }, TimeSpan.FromDays(7));

        Assert.Equal(unlimited, FeedOf(group));
        Assert.Equal(unlimited with { MaxEvents = 5 }, FeedOf(group with { Feed = new FeedOptions { MaxEvents = 5 } }));
        Assert.Equal(unlimited with { MaxAge = week }, FeedOf(group with { Feed = new FeedOptions { MaxAge = week } }));
        Assert.Equal(unlimited with { MaxBytes = 1L << 30 }, FeedOf(group with { Feed = group.Feed with { MaxBytes = 1L << 30 } }));
        Assert.Equal(new FeedOptions { MaxBytes = 1L << 30, MaxAge = week }, group.Feed);

        static FeedOptions FeedOf(GroupSettings group) => new RegionSettings { Name = "orders", Group = group }.Group.Feed;
    }

    [Theory]
    [InlineData("", 0, 0)]
    [InlineData("akka.smr.groups.orders.feed.max-age = 7 d", 7, 0)]
    [InlineData("akka.smr.groups.orders.feed.max-bytes = 1 GiB", 0, 1)]
    [InlineData("akka.smr.group.feed.max-age = 3 d", 3, 0)]
    public void Region_with_parsed_group_settings_has_only_the_retention_limits_that_are_set(string hocon, int days, long gibibytes)
    {
        var group = GroupSettings.Create("orders", ConfigurationFactory.ParseString(hocon).WithFallback(SmrSettings.Reference));
        var feed = new RegionSettings { Name = "orders", Group = group }.Group.Feed;
        Assert.Equal((TimeSpan.FromDays(days), gibibytes << 30), (feed.MaxAge, feed.MaxBytes));
    }

    [Fact]
    public void Unset_region_settings_fall_back_to_the_group_defaults() =>
        Assert.Contains("RequestTimeout = 00:00:17", Read("akka.smr.group.request-timeout = 17 s"), StringComparison.Ordinal);

    [Theory]
    [InlineData("shard = 7", "akka.smr.regions.orders.shard is not a known setting. The closest valid key is shards.")]
    [InlineData("growth.max-shard = 7", "akka.smr.regions.orders.growth.max-shard is not a known setting.")]
    [InlineData("group.rad = 7", "akka.smr.regions.orders.group.rad is not a known setting.")]
    [InlineData("group.members = []", "akka.smr.regions.orders.group.members is not a valid setting: a region configures the members")]
    [InlineData("shards = many", "akka.smr.regions.orders.shards = \"many\" is not a whole number")]
    [InlineData("group.request-timeout = soon", "akka.smr.regions.orders.group.request-timeout = \"soon\" is not a duration")]
    public void A_key_that_does_not_exist_or_a_value_of_the_wrong_form_is_refused(string line, string expected) =>
        Assert.Contains(
            expected,
            Assert.Throws<ConfigurationException>(() => Read($"akka.smr.regions.orders {{ {line} }}")).Message,
            StringComparison.Ordinal);

    [Theory]
    [InlineData("members", "members = []")]
    [InlineData("members", "members = [\"n1=akka.tcp://shop@10.0.0.1:1 witness\"]")]
    [InlineData("members", "members = [\"n1=akka.tcp://shop@10.0.0.1:1\", \"n1=akka.tcp://shop@10.0.0.2:1\"]")]
    [InlineData("expect-nodes", "expect-nodes = 3")]
    [InlineData("role", "role = back")]
    [InlineData("shards", "shards = 1025")]
    [InlineData("shards", "shards = -1")]
    [InlineData("replicas", "replicas = 8")]
    [InlineData("moves-at-once", "moves-at-once = 0")]
    [InlineData("beacon-interval", "beacon-interval = 1 ms")]
    [InlineData("away-after", "away-after = 1 s")]
    [InlineData("replace-after", "replace-after = 1 s")]
    [InlineData("erase-after", "erase-after = 31 d")]
    [InlineData("awake-aggregates", "awake-aggregates = -1")]
    [InlineData("state", "state = tape")]
    [InlineData("past-states", "past-states = 5 ms")]
    [InlineData("max-past-state-bytes", "max-past-state-bytes = 0")]
    [InlineData("transactions.lock-timeout", "transactions.lock-timeout = 2 m")]
    [InlineData("transactions.commit-wait", "transactions.commit-wait = 2 m")]
    [InlineData("growth.weigh-interval", "growth.weigh-interval = 1 ms")]
    [InlineData("growth.split-above-bytes", "growth.split-above-bytes = 2000 GiB")]
    [InlineData("growth.split-above-commands", "growth.split-above-commands = -1")]
    [InlineData("growth.merge-after", "growth.merge-after = 31 d")]
    [InlineData("growth.min-shards", "growth.min-shards = 257")]
    [InlineData("growth.max-shards", "growth.max-shards = 0")]
    [InlineData("group.raft.heartbeat-interval", "group.raft.heartbeat-interval = 1 ms")]
    public async Task A_value_out_of_range_is_refused_when_the_region_starts(string key, string line)
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote, remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 } }
            akka.smr.regions.orders { members = ["n1=akka.tcp://shop@127.0.0.1:1"], {{line}} }
            """).WithFallback(SmrDefaults.Config);
        var system = ActorSystem.Create("shop", config);

        var refused = Assert.Throws<ConfigurationException>(() => Smr.Get(system).StartAggregates("orders", Props.Create<Ledger>()));

        Assert.Contains($"akka.smr.regions.orders.{key} = ", refused.Message, StringComparison.Ordinal);
        await system.Terminate();
    }

    [Fact]
    public async Task Node_with_state_on_disk_and_no_folder_for_it_does_not_start_the_region()
    {
        var config = ConfigurationFactory.ParseString("""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            akka.smr.node-name = n2
            akka.smr.regions.orders { members = ["n1=akka.tcp://shop@127.0.0.1:1"], state = disk, group.journal-plugin-id = database }
            """).WithFallback(SmrDefaults.Config);
        var system = ActorSystem.Create("shop", config);

        var refused = Assert.Throws<ConfigurationException>(() => Smr.Get(system).StartAggregates("orders", Props.Create<Ledger>()));

        Assert.Contains("tables.folder is empty", refused.Message, StringComparison.Ordinal);
        await system.Terminate();
    }

    [Theory]
    [InlineData("")]
    [InlineData("orders.1")]
    [InlineData("-orders")]
    public void Invalid_region_name_or_one_that_could_be_a_shard_name_is_refused(string name) =>
        Assert.Contains(
            "can't be a region's name",
            Assert.Throws<ConfigurationException>(() => RegionSettingsValidator.CheckName(name)).Message,
            StringComparison.Ordinal);

    private static string Read(string hocon)
    {
        var settings = RegionSettings.Create("orders", ConfigurationFactory.ParseString(hocon));
        return $"{Describe(settings)} {Describe(settings.Group)} {string.Join(", ", settings.Members)}";
    }

    /// <summary>A record's own text omits its internal properties.</summary>
    private static string Describe(object settings) => string.Join(
        ", ",
        settings.GetType().GetProperties(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance)
            .Where(static property => property.CanWrite)
            .Select(property => $"{property.Name} = {property.GetValue(settings)}"));
}
