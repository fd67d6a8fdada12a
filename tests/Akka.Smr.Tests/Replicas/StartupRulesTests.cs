using Akka.Actor;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Replicas.Lifecycle;
using Akka.Smr.Storage.Ownership;
using Xunit;
using static Akka.Smr.Replicas.Lifecycle.StartupStep;

namespace Akka.Smr.Tests.Replicas;

/// <summary>The table of verdicts on a starting replica.</summary>
public sealed class StartupRulesTests
{
    private static readonly GroupSettings Group = new() { Name = "g", NodeName = "n1", Members = [new("n1", "akka.tcp://s@n1:1")] };
    private static readonly GroupSettings Joins = Group with { Bootstrap = BootstrapMode.Join };
    private static readonly StorageFacts Empty = new(Group, new SiteSettings()) { Owners = [] };
    private static readonly StorageFacts Used = Empty with { HasRecords = true, HasGroup = true, StoredRole = new(null, null) };
    private static readonly StorageFacts LikeShard = Used with { Settings = Group with { Name = "g.1" } };
    private static readonly StorageFacts Local = Used with { Sites = new SiteSettings { Name = "west", OtherName = "east" } };
    private static readonly StorageFacts Existed = Empty with { HasExistedInCluster = true, LacksDenials = true };
    private static readonly StorageFacts Helper = Empty with { Settings = Joins, HasAdmittedMember = true, IsConfirmedNew = true };

    private static readonly Dictionary<string, Row> Table = new()
    {
        ["records"] = new(Used, Run),
        ["records, join"] = new(Used with { Settings = Joins }, Run),
        ["records, site forbids a bootstrap"] = new(Used with { SiteObstacle = "lost" }, Run),
        ["emptied for a repair"] = new(Empty with { HasGroup = true, Owners = null }, Run),

        ["shard's name"] = new(LikeShard, ProbeRegionData),
        ["shard's name, owner recorded"] = new(LikeShard with { RecordsOwnerKind = true }, Run),
        ["shard's name, group's data"] = new(LikeShard with { RegionData = new(Refusal: null) }, Run),
        ["shard's name, region's data"] = new(LikeShard with { RegionData = new("of a region") }, Refuse, "of a region"),

        ["role not read"] = new(Used with { StoredRole = null }, ProbeStoredRole),
        ["role unreadable"] = new(Used with { StoredRole = new(null, "timeout") }, Refuse, "timeout"),
        ["former primary"] = new(Used with { StoredRole = Role("east", "g") }, Run),
        ["former standby"] = new(Used with { StoredRole = Role("west", "g") }, Refuse, "site.name is empty"),
        ["former standby without inventory"] = new(Used with { StoredRole = Role("west", null) }, Refuse, "site.name is empty"),
        ["former standby of another group"] = new(Used with { StoredRole = Role("west", "other") }, Run),
        ["former standby, ignored"] = new(Used with { StoredRole = Role("west", "g"), Sites = new() { IgnoresStoredRole = true } }, Run),
        ["followed"] = new(Local with { StoredRole = Role("west", "g"), IsFollowed = true }, Run),
        ["local, role not read"] = new(Local with { StoredRole = null }, WaitForRole),
        ["local, never followed"] = new(Local with { StoredRole = Role("west", "other") }, Run),
        ["made local at the primary"] = new(Local with { StoredRole = Role("east", "g") }, WaitForRole),
        ["made local, site starting"] = new(Local with { StoredRole = Role("west", "g"), IsSiteStarting = true }, WaitForRole),
        ["made local at the standby"] = new(Local with { StoredRole = Role("west", "g") }, Refuse, "local-groups"),

        ["empty"] = new(Empty, Bootstrap),
        ["empty, restore"] = new(Empty with { IsRestoreExpected = true }, Bootstrap),
        ["owners not read"] = new(Empty with { Owners = null }, ProbeOwners),
        ["journal lost"] = new(Empty with { Owners = ["n1"] }, Join, "journal-plugin-id"),
        ["volatile journal lost"] = new(Empty with { Owners = ["n1"], Settings = Group with { AllowVolatileJournal = true } }, Bootstrap),
        ["renamed"] = new(Empty with { Owners = ["n0"] }, Join, "node-name"),
        ["table file left"] = new(Empty with { OrphanedTableFile = "g-1" }, Join, "the file g-1"),
        ["standby"] = new(Empty with { IsAtOtherSite = true }, Follow),
        ["site forbids a bootstrap"] = new(Empty with { SiteObstacle = "lost" }, WaitForSite, "lost"),
        ["shard awaits its plan"] = new(Empty with { AwaitsPlan = true }, Join),
        ["validator"] = new(
            Empty with { Settings = Group with { ExternalOrder = new(default, ActorRefs.Nobody, null!, null!) } }, RunExternal),

        ["cluster has not answered"] = new(Empty with { LacksDenials = true }, WaitForCluster),
        ["has existed"] = new(Existed, WaitForMembers, "restore-from"),
        ["has existed, restore"] = new(Existed with { IsRestoreExpected = true }, Bootstrap),
        ["has existed, volatile journal"] = new(Existed with { Settings = Group with { AllowVolatileJournal = true } }, Bootstrap),
        ["has existed, records"] = new(Used with { HasExistedInCluster = true }, Run),

        ["join, has existed"] = new(Helper with { HasExistedInCluster = true }, WaitForMembers, "has existed"),
        ["join, admitted and confirmed"] = new(Helper, Bootstrap),
        ["join, bootstrap-expect"] = new(Helper with { Settings = Joins with { Members = [], BootstrapExpect = 3 } }, Bootstrap),
        ["join, not confirmed"] = new(Helper with { IsConfirmedNew = false }, ProbeMembers),
        ["join, no admitted member"] = new(Helper with { HasAdmittedMember = false }, Join),
        ["join, contacted by the group"] = new(Helper with { HasSeenGroup = true }, Join),
        ["join, restore"] = new(Helper with { IsRestoreExpected = true }, Join),
        ["join, unlisted"] = new(Helper with { Settings = Joins with { NodeName = "n4" } }, Join),
        ["join, chosen by a region"] = new(Helper with { Settings = Joins with { Region = "r" } }, Join),
        ["join, journal lost"] = new(Helper with { Owners = ["n1"] }, Join, "journal-plugin-id"),
        ["join, site forbids a bootstrap"] = new(Helper with { SiteObstacle = "lost" }, Join),
    };

    public static TheoryData<string> Situations => [.. Table.Keys];

    [Theory]
    [MemberData(nameof(Situations))]
    public void Verdict_follows_from_the_facts(string situation)
    {
        var (facts, step, words) = Table[situation];

        var verdict = StartupRules.Decide(facts);

        var explanation = verdict.Reason ?? StartupRules.DescribeEarlierUse(facts);
        Assert.Equal((step, words is null), (verdict.Step, explanation is null));
        Assert.Contains(words ?? "", explanation ?? "", StringComparison.Ordinal);
    }

    /// <summary>Returns the state of a node at a site while east is the primary.</summary>
    private static StoredRoleReader.Result Role(string site, string? held) => new(
        new SiteState(SiteRecord.Initial("east")) { Site = site, Inventory = held is null ? null : new SiteInventory { Held = [held] } },
        null);

    private sealed record Row(StorageFacts Facts, StartupStep Step, string? Words = null);
}
