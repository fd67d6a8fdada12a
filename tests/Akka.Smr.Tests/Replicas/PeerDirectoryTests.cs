using Akka.Actor;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas;
using Akka.Smr.Runtime.Names;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests that a member's address is the one that it last sent from, until a newer configuration gives a different one.</summary>
public sealed class PeerDirectoryTests : ActorSystemTest
{
    private const string Here = "akka.tcp://s@here:1";
    private const string There = "akka.tcp://s@there:1";
    private const string Elsewhere = "akka.tcp://s@elsewhere:1";

    private static readonly Identity Ann = new(MemberNames.IdOf("ann"), new StorageId(1));
    private static readonly Identity NewAnn = Ann with { Storage = new StorageId(2) };
    private static readonly Identity Bob = new(MemberNames.IdOf("bob"), new StorageId(3));

    private readonly PeerDirectory _directory;

    public PeerDirectoryTests()
        : base("""
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """)
    {
        var system = (ExtendedActorSystem)Sys;
        _directory = new PeerDirectory(
            system, new GroupSettings { Name = "bank", NodeName = "carl", Members = [new MemberAddress("ann", Here)] });
    }

    [Fact]
    public void Refs_and_paths_are_shared_across_address_sources_and_groups()
    {
        var listed = _directory.ReplicaOf(Ann)!;
        var other = new PeerDirectory(
            (ExtendedActorSystem)Sys, new GroupSettings { Name = "shop", NodeName = "carl", Members = [new MemberAddress("ann", Here)] });

        Learn((Ann, "ann", Here));
        ReceiveFrom(Ann, Here);

        Assert.Same(listed, _directory.ReplicaOf(Ann));
        Assert.Same(listed.Path.Parent, other.ReplicaOf(Ann)!.Path.Parent);
    }

    [Fact]
    public void Member_known_only_from_the_static_list_has_its_listed_address_and_name()
    {
        Assert.Equal((Here, "ann"), (_directory.AddressOf(Ann), _directory.NameOf(Ann.Member)));
        Assert.Null(_directory.AddressOf(Bob));
        Assert.Null(_directory.ReplicaOf(Bob));
        Assert.Equal(Bob.Member.ToString(), _directory.NameOf(Bob.Member));
        Assert.Null(_directory.NameOf(MemberId.None));
    }

    [Fact]
    public void Sender_address_overrides_the_configuration_even_if_the_same_address_is_written_again()
    {
        Learn((Ann, "ann", There));
        Assert.Equal(There, _directory.AddressOf(Ann));

        ReceiveFrom(Ann, Elsewhere);
        Learn((Ann, "ann", There), (Bob, "bob", Here));

        Assert.Equal((Elsewhere, Here), (_directory.AddressOf(Ann), _directory.AddressOf(Bob)));
        Assert.Equal(Elsewhere, _directory.ReplicaOf(Ann)!.Path.Address.ToString());
    }

    [Fact]
    public void Sender_address_seen_before_any_configuration_overrides_the_first_one()
    {
        ReceiveFrom(Ann, Elsewhere);
        Learn((Ann, "ann", There));
        Assert.Equal(Elsewhere, _directory.AddressOf(Ann));
    }

    [Fact]
    [Hazard(32)]
    public void Member_added_again_at_a_new_address_uses_that_address()
    {
        Learn((Ann, "ann", Here), (Bob, "bob", There));
        ReceiveFrom(Ann, Here);

        Learn((Bob, "bob", There));
        Learn((Ann, "ann", Elsewhere), (Bob, "bob", There));

        Assert.Equal(Elsewhere, _directory.AddressOf(Ann));
    }

    [Fact]
    [Hazard(32)]
    public void New_storage_id_under_an_old_name_keeps_its_own_address()
    {
        Learn((Ann, "ann", Here), (Bob, "bob", There));
        ReceiveFrom(Ann, Here);

        Learn((Bob, "bob", There), (NewAnn, "ann", Elsewhere));
        ReceiveFrom(Ann, Here);

        Assert.Equal((Here, Elsewhere), (_directory.AddressOf(Ann), _directory.AddressOf(NewAnn)));
    }

    [Fact]
    public void Address_resolves_to_the_member_of_the_current_configuration()
    {
        foreach (var (old, present) in new[] { (Ann, Bob), (Bob, Ann) })
        {
            Learn((old, "old", Here));
            ReceiveFrom(old, Here);
            Learn((present, "present", Here));
            Assert.Equal(present, _directory.MemberAt(Address.Parse(Here)));
        }

        Assert.Equal(Identity.None, _directory.MemberAt(Address.Parse(There)));
    }

    [Fact]
    public void Unknown_senders_are_remembered_up_to_a_limit_and_members_always()
    {
        for (var i = 1; i <= 1000; i++)
            ReceiveFrom(new Identity(new MemberId(i), new StorageId(i)), There);
        Assert.Equal(There, _directory.AddressOf(new Identity(new MemberId(256), new StorageId(256))));
        Assert.Null(_directory.AddressOf(new Identity(new MemberId(257), new StorageId(257))));

        Learn((Bob, "bob", Here));

        Assert.Equal((Here, "bob"), (_directory.AddressOf(Bob), _directory.NameOf(Bob.Member)));
        Assert.Equal(Bob, _directory.MemberAt(Address.Parse(Here)));
    }

    [Fact]
    [Hazard(64)]
    public void Member_sending_from_an_address_other_than_its_configured_one_is_reported_as_moved()
    {
        Assert.False(ReceiveFrom(Ann, Here));
        Learn((Ann, "ann", Here), (Bob, "bob", There));
        Assert.Null(_directory.MembersIfMoved(Bob with { Storage = new StorageId(9) }));

        Assert.True(ReceiveFrom(Ann, Elsewhere));
        Assert.False(ReceiveFrom(Ann, Elsewhere));

        var own = ((ExtendedActorSystem)Sys).Provider.DefaultAddress.ToString();
        var moved = _directory.MembersIfMoved(Bob)!;
        Assert.Equal(
            [MemberNames.AddressField("ann", Elsewhere), MemberNames.AddressField("bob", own)],
            moved.OrderBy(member => member.Address).Select(member => member.Address));
        Learn((Ann, "ann", Elsewhere), (Bob, "bob", own));
        Assert.Null(_directory.MembersIfMoved(Bob));
    }

    [Fact]
    [Hazard(64)]
    public void Members_that_swapped_addresses_are_distinguished()
    {
        Learn((Ann, "ann", Here), (Bob, "bob", There));
        ReceiveFrom(Ann, There);
        ReceiveFrom(Bob, Here);
        Assert.Equal((Ann, Bob), (_directory.MemberAt(Address.Parse(There)), _directory.MemberAt(Address.Parse(Here))));
    }

    [Fact]
    [Hazard(64)]
    public void Address_from_the_static_list_or_the_cluster_also_resolves_to_its_member()
    {
        Learn((Ann, "ann", There), (Bob, "bob", There));
        Assert.Equal((There, Ann), (_directory.AddressOf(Ann), _directory.MemberAt(Address.Parse(Here))));
        _directory.UpdateListedAddress("bob", Address.Parse(Elsewhere));
        _directory.UpdateListedAddress("stranger", Address.Parse("akka.tcp://s@strange:1"));
        Assert.Equal(
            (Bob, Identity.None),
            (_directory.MemberAt(Address.Parse(Elsewhere)), _directory.MemberAt(Address.Parse("akka.tcp://s@strange:1"))));
    }

    [Fact]
    [Hazard(100)]
    public void Excluded_address_is_contacted_only_by_a_moved_replica_or_after_a_message_from_there()
    {
        Learn((Bob, "bob", There));
        _directory.Excluded = [There];
        Assert.Null(_directory.ReplicaOf(Bob));

        _directory.HasMoved = true;
        Assert.NotNull(_directory.ReplicaOf(Bob));

        _directory.HasMoved = false;
        ReceiveFrom(Bob, There);
        Assert.NotNull(_directory.ReplicaOf(Bob));
    }

    private void Learn(params (Identity Identity, string Name, string Address)[] members) =>
        _directory.ApplyConfigured(Raft.Membership.Configuration.Create(
            members.Select(
                member => new Member(member.Identity, MemberRole.Voter, Address: MemberNames.AddressField(member.Name, member.Address)))));

    private bool ReceiveFrom(Identity member, string address) =>
        _directory.RecordObservedAddress(member, _directory.RefAt(Address.Parse(address)));
}
