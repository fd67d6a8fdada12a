using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Values.Losses;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests that replicas with empty storage bootstrap exactly one group.</summary>
public class BootstrapProtocolTests
{
    private static readonly string[] Names = ["n1", "n2", "n3"];

    private static readonly Guid SomeGuid = new(1, 2, 3, [4, 5, 6, 7, 8, 9, 10, 11]);

    [Fact]
    public void Only_the_lowest_member_id_bootstraps_and_only_after_all_members_have_announced_themselves()
    {
        var all = Names.Select((name, i) => CreateProtocol(name, storage: i + 1)).ToList();
        var initiator = all.MinBy(protocol => protocol.Self.Id)!;
        var others = all.Where(protocol => protocol != initiator).ToList();

        initiator.OnHello(others[0].CreateHello());
        Assert.Null(initiator.TryBootstrap(() => SomeGuid));
        initiator.OnHello(others[1].CreateHello());
        foreach (var protocol in all)
            others.ForEach(other => other.OnHello(protocol.CreateHello()));

        var bootstrap = initiator.TryBootstrap(() => SomeGuid);
        Assert.NotNull(bootstrap);
        Assert.Equal(LossCheckMark.Mark(SomeGuid, isChecked: true), bootstrap.Group.Id);
        Assert.Equal(Names.Order(), bootstrap.Configuration.Members.ToArray().Select(MemberNames.NameOf).Order());
        Assert.All(others, other => Assert.Null(other.TryBootstrap(() => SomeGuid)));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(FeatureLevels.Previous - 1, true)]
    [InlineData(FeatureLevels.Previous, false)]
    [Hazard(60)]
    public void Member_before_the_previous_release_prevents_the_bootstrap(int version, bool isRefused)
    {
        var all = Names.Select((name, i) => CreateProtocol(name, storage: i + 1)).OrderBy(protocol => protocol.Self.Id).ToList();
        all[0].OnHello(all[1].CreateHello());
        all[0].OnHello(all[2].CreateHello() with { SupportedVersion = version });

        Assert.Equal(isRefused ? null : new SessionOptions(), all[0].TryBootstrap(() => SomeGuid)?.Configuration.Sessions);
        Assert.Equal(isRefused ? FeatureLevels.DescribeOutdated(MemberNames.NameOf(all[2].Self)) : null, all[0].BlockingReason);
    }

    [Fact]
    [Hazard(32)]
    public void Bootstrap_uses_the_last_storage_id_that_a_member_announced()
    {
        var all = Names.Select((name, i) => CreateProtocol(name, storage: i + 1)).ToList();
        var initiator = all.MinBy(protocol => protocol.Self.Id)!;
        var wiped = all.First(protocol => protocol != initiator);
        initiator.OnHello(wiped.CreateHello());
        var anew = CreateProtocol(MemberNames.NameOf(wiped.Self), storage: 99);

        initiator.OnHello(anew.CreateHello());
        all.ForEach(other =>
        {
            if (other != wiped)
                initiator.OnHello(other.CreateHello());
        });

        var bootstrap = initiator.TryBootstrap(() => SomeGuid)!;
        Assert.NotNull(bootstrap.Configuration.Find(anew.Self.Identity));
        Assert.Null(bootstrap.Configuration.Find(wiped.Self.Identity));
    }

    [Fact]
    public void Member_that_only_joins_is_not_included_in_a_bootstrap()
    {
        var initiator = Names.Select((name, i) => CreateProtocol(name, storage: i + 1)).MinBy(protocol => protocol.Self.Id)!;
        foreach (var name in Names)
        {
            var joining = CreateProtocol(name, storage: 7, isAllowed: false);
            if (joining.Self.Id != initiator.Self.Id)
                initiator.OnHello(joining.CreateHello());
        }

        Assert.Null(initiator.TryBootstrap(() => SomeGuid));
    }

    [Fact]
    public void Too_many_witnesses_prevent_bootstrap()
    {
        var all = Names.Select((name, i) => CreateProtocol(name, storage: i + 1)).ToList();
        var initiator = all.MinBy(protocol => protocol.Self.Id)!;
        foreach (var other in all.Where(protocol => protocol != initiator))
            initiator.OnHello(other.CreateHello() with { Self = other.Self with { Kind = MemberKind.Witness } });

        Assert.Null(initiator.TryBootstrap(() => SomeGuid));
        Assert.Contains("fewer witnesses than a quorum", initiator.BlockingReason, StringComparison.Ordinal);
    }

    [Fact]
    public void Single_member_group_bootstraps_immediately()
    {
        var alone = new BootstrapProtocol(
            new GroupSettings { Name = "g", NodeName = "n1", Members = [new MemberAddress("n1", "akka.tcp://s@h:1")] },
            MemberCalled("n1", 1));

        Assert.NotNull(alone.TryBootstrap(() => SomeGuid));
        Assert.Empty(alone.Peers);
    }

    [Fact]
    public void Unlisted_node_may_not_bootstrap()
    {
        var unlisted = new BootstrapProtocol(
            new GroupSettings { Name = "g", NodeName = "n9", Members = Members() },
            MemberCalled("n9", 9));

        Assert.False(unlisted.MayBootstrap);
        Assert.Null(unlisted.TryBootstrap(() => SomeGuid));
        Assert.Equal(3, unlisted.Peers.Count());
    }

    [Fact]
    [Hazard(34)]
    public void With_bootstrap_expect_exactly_one_of_the_expected_nodes_bootstraps()
    {
        var settings = new GroupSettings { Name = "g", NodeName = "", BootstrapExpect = 3 };
        var all = Names.Select((name, i) => new BootstrapProtocol(settings with { NodeName = name }, MemberCalled(name, i + 1))).ToList();
        Assert.All(all, protocol => Assert.Null(protocol.TryBootstrap(() => SomeGuid)));
        foreach (var protocol in all)
        {
            protocol.Expect(Members());
            all.ForEach(other => protocol.OnHello(other.CreateHello()));
        }

        Assert.Single(all, protocol => protocol.TryBootstrap(() => SomeGuid) is not null);
    }

    [Fact]
    public void Member_of_a_new_shard_counts_either_for_a_replaced_founder_or_for_its_replacement()
    {
        string[] names = [.. Names.Append("n4").OrderBy(MemberNames.IdOf)];
        var (before, after) = (names[..3], names[1..]);
        var (replaced, founder, lagging) = (Shard(names[0], before), Shard(names[1], after), Shard(names[2], before));
        replaced.OnHello(Shard(names[1], before).CreateHello());
        replaced.OnHello(lagging.CreateHello());
        var first = replaced.TryBootstrap(() => SomeGuid)!.Configuration;
        founder.OnHello(Shard(names[3], after).CreateHello());

        founder.OnHello(lagging.CreateHello());
        Assert.True(lagging.Accepts(first, AddressOf(names[0])));
        Assert.Null(founder.TryBootstrap(() => SomeGuid));

        var restarted = Shard(names[2], after);
        founder.OnHello(restarted.CreateHello());
        Assert.NotNull(founder.TryBootstrap(() => SomeGuid));
        Assert.False(restarted.Accepts(first, AddressOf(names[0])));
        Assert.True(restarted.Accepts(first, AddressOf(names[1])));

        static BootstrapProtocol Shard(string name, string[] members) => new(
            new GroupSettings
            {
                Name = "r.1",
                NodeName = name,
                IsShard = true,
                FollowCluster = true,
                Members = [.. members.Select(static member => new MemberAddress(member, AddressOf(member)))],
            },
            MemberCalled(name, storage: 1));
    }

    private static BootstrapProtocol CreateProtocol(string name, long storage, bool isAllowed = true) =>
        new(new GroupSettings { Name = "g", NodeName = name, Members = Members() }, MemberCalled(name, storage), isAllowed);

    private static List<MemberAddress> Members() => Names.Select(name => new MemberAddress(name, AddressOf(name))).ToList();

    private static Member MemberCalled(string name, long storage) =>
        new(new Identity(MemberNames.IdOf(name), new StorageId(storage)), MemberRole.Voter,
            Address: MemberNames.AddressField(name, AddressOf(name)));

    private static string AddressOf(string name) => $"akka.tcp://s@{name}.example:4051";
}
