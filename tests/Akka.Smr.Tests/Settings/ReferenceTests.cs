using System.Reflection;
using System.Text.RegularExpressions;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Sessions;
using Xunit;

namespace Akka.Smr.Tests.Settings;

/// <summary>
/// Tests that reference.conf and the settings types agree: every key is read, every property has a key, and the defaults are equal.
/// </summary>
public partial class ReferenceTests
{
    // Properties without a key in the group's section: the section's name, the node-level keys, and values computed when the group starts.
    // RestoreAtTime shares the key of RestoreAt.
    private static readonly string[] WithoutKey = ["Name", "RestoreAtTime", "NodeName", "Zone", "Raft.Seed", "Raft.MaxCommandBytes"];

    // Internal properties that are no settings. The node fills them in, or they record how another setting was written.
    private static readonly string[] NoSettings =
    [
        "AccessChanges", "AnswersWhileLeaving", "AwaitsPlan", "ExemptMessages", "ExplicitArchiveInterval", "ExplicitCacheBytes",
        "ExplicitMaxAge", "ExplicitMaxBytes", "ExplicitOverlayBytes", "ExternalOrder", "FencedNodes", "FollowMode",
        "HasParsedRestoreFrom", "IsArchived", "IsFormClusterAfterExplicit", "IsShard", "IsUnlimitedByDefault",
        "LeaseMaxDrift", "MarkerDirectory", "MinComputeTime", "Region", "Slot",
    ];

    // By default there is no lease, so the drift setting has no effect.
    private static readonly Config WithLease = "akka.smr.group.lease.duration = 900 ms";

    public static TheoryData<string> GroupKeys => [.. AllGroupKeys()];

    public static TheoryData<string> NodeKeys => [.. AllNodeKeys()];

    [Fact]
    public void Defaults_in_code_match_reference_conf()
    {
        Assert.True(new GroupSettings { Name = "g" }.IsSameAs(GroupSettings.Create("g", Config.Empty)));
        Assert.Equal(new SmrSettings() with { Groups = [] }, SmrSettings.Create(Config.Empty) with { Groups = [] });
    }

    [Theory]
    [InlineData("", 10, 10)]
    [InlineData("lease.duration = 900 ms", 0, 10)]
    [InlineData("lease.duration = 900 ms, raft.sleep-after = 10 s", 10, 10)]
    [InlineData("raft.commit-news-delay = 1 ms", 10, 0)]
    [InlineData("raft { commit-news-delay = 1 ms, spare-follower-delay = 10 ms }", 10, 10)]
    public void Automatic_values_adapt_to_leases_and_prompt_followers(string settings, int sleepSeconds, int spareMilliseconds)
    {
        var raft = GroupSettings.Create("g", $"akka.smr.group {{ {settings} }}").Raft;

        Assert.Equal(TimeSpan.FromSeconds(sleepSeconds), raft.SleepAfter);
        Assert.Equal(TimeSpan.FromMilliseconds(spareMilliseconds), raft.SpareFollowerDelay);
    }

    [Theory]
    [MemberData(nameof(GroupKeys))]
    public void Every_key_of_a_group_is_read(string key)
    {
        var written = NonDefaultValue(SmrSettings.Reference.GetString($"akka.smr.group.{key}"), key);
        var own = GroupSettings.Create(
            "g", ConfigurationFactory.ParseString($"akka.smr.groups.g.{key} = {written}").WithFallback(WithLease));
        var default_ = GroupSettings.Create(
            "g", ConfigurationFactory.ParseString($"akka.smr.group.{key} = {written}").WithFallback(WithLease));
        Assert.True(own.IsSameAs(default_));
        Assert.Equal([PropertyOf(key)], Differences(GroupSettings.Create("g", WithLease), own, ""));
    }

    [Theory]
    [MemberData(nameof(NodeKeys))]
    public void Every_key_of_the_node_is_read(string key)
    {
        var written = NonDefaultValue(SmrSettings.Reference.GetString($"akka.smr.{key}"), key);
        var changed = SmrSettings.Create(ConfigurationFactory.ParseString($"akka.smr.{key} = {written}"));
        Assert.Equal([PropertyOf(key)], Differences(new SmrSettings(), changed with { Groups = new SmrSettings().Groups }, ""));
    }

    [Fact]
    public void Every_property_has_a_key()
    {
        var properties = Properties(typeof(GroupSettings), "").Except(WithoutKey).Order();
        Assert.Equal(properties, AllGroupKeys().Select(PropertyOf).Distinct().Order());

        // The hold's key is outside akka.smr, so FeatureLevelTests covers it.
        var ofNode = Properties(typeof(SmrSettings), "").Except(["Groups", "Site", nameof(SmrSettings.HeldFeatureLevel)]);
        Assert.Equal(ofNode.Order(), AllNodeKeys().Select(PropertyOf).Order());
    }

    [Fact]
    public void Every_key_has_a_comment()
    {
        var lines = ReadReference();
        for (var i = 0; i < lines.Length; i++)
        {
            if (!KeyLine().IsMatch(lines[i]))
                continue;
            // Related keys may share the comment above the first of them.
            var above = i - 1;
            while (KeyLine().IsMatch(lines[above]))
                above--;
            Assert.StartsWith("#", lines[above].TrimStart());
        }
    }

    private static string[] ReadReference()
    {
        using var stream = typeof(SmrSettings).Assembly.GetManifestResourceStream("Akka.Smr.reference.conf")!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd().ReplaceLineEndings("\n").Split('\n');
    }

    private static IEnumerable<string> AllGroupKeys() => Keys(SmrSettings.Reference.GetValue("akka.smr.group"), "");

    // The keys of a site depend on each other, so SiteSettingsTests covers them.
    private static IEnumerable<string> AllNodeKeys() =>
        Keys(SmrSettings.Reference.GetValue("akka.smr"), "").Where(
            key => !key.StartsWith("group", StringComparison.Ordinal) && !key.StartsWith("dispatchers.", StringComparison.Ordinal)
                && !key.StartsWith("site.", StringComparison.Ordinal));

    private static IEnumerable<string> Keys(HoconValue section, string path)
    {
        foreach (var (key, value) in section.GetObject().Items)
        {
            if (!value.IsObject())
                yield return path + key;
            else
            {
                foreach (var below in Keys(value, $"{path}{key}."))
                    yield return below;
            }
        }
    }

    // Returns a value of the same type that differs from the default.
    private static string NonDefaultValue(string value, string key) => value switch
    {
        "on" => "off",
        "off" => "on",
        "new" => "join",
        "auto" when key is "form-cluster-after" or "raft.sleep-after" or "raft.spare-follower-delay" => "11 s",
        "auto" when key == "backup.archive-interval" => "11 s",
        "auto" when key == "effects.max-concurrent" => "4",
        "auto" => key == "compression" ? "on" : "block",
        "linearizable" => "local",
        "" or "zone-" => "some-text",
        null when key == "allowed-payload-types" => "[\"Shop.*\"]",
        null => "[\"n9=akka.tcp://s@h:9\"]",
        _ when long.TryParse(value, out var count) => $"{count + 1}",
        _ when value.EndsWith("iB", StringComparison.Ordinal) =>
            $"{int.Parse(value[..^3].Trim(), System.Globalization.CultureInfo.InvariantCulture) + 1} KiB",
        _ when TimeText().Match(value) is { Success: true } time => $"1{time.Value}",
        _ => throw new InvalidOperationException($"{key} = {value} is of no known form."),
    };

    // Both lease keys map to one property: a lease has both values or does not exist.
    private static string PropertyOf(string key) => key.StartsWith("lease.", StringComparison.Ordinal)
        ? nameof(GroupSettings.Lease)
        : string.Join(
            '.', key.Split('.').Select(part => string.Concat(part.Split('-').Select(word => char.ToUpperInvariant(word[0]) + word[1..]))));

    private static IEnumerable<PropertyInfo> SettingsOf(Type type) =>
        type.GetProperties(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance)
            .Where(static property => property.CanWrite && !NoSettings.Contains(property.Name));

    private static IEnumerable<string> Properties(Type type, string path) =>
        SettingsOf(type).SelectMany(property =>
            IsSection(property) ? Properties(property.PropertyType, $"{path}{property.Name}.") : [path + property.Name]);

    private static IEnumerable<string> Differences(object first, object second, string path)
    {
        foreach (var property in SettingsOf(first.GetType()))
        {
            var (a, b) = (property.GetValue(first), property.GetValue(second));
            if (IsSection(property))
            {
                foreach (var below in Differences(a!, b!, $"{path}{property.Name}."))
                    yield return below;
            }
            else if (!(a is IEnumerable<MemberAddress> members ? members.SequenceEqual((IEnumerable<MemberAddress>)b!) : Equals(a, b)))
                yield return path + property.Name;
        }
    }

    private static bool IsSection(PropertyInfo property) =>
        property.PropertyType == typeof(RaftOptions) || property.PropertyType == typeof(SessionOptions)
            || property.PropertyType == typeof(EffectOptions) || property.PropertyType == typeof(FeedOptions)
            || property.PropertyType == typeof(BackupSettings) || property.PropertyType == typeof(TableSettings)
            || property.PropertyType == typeof(ClusterBackupSettings);

    [GeneratedRegex("^ *[a-z-]+ = ")]
    private static partial Regex KeyLine();

    [GeneratedRegex("^[0-9]+ (ms|s|m|h|d)$")]
    private static partial Regex TimeText();
}
