using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Raft.Tests;
using Akka.Smr.Runtime;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests that different spellings of a node's address are normalized to the one that the node uses.</summary>
public sealed class NodeAddressTests() : Akka.TestKit.Xunit2.TestKit("""
    akka.actor.provider = remote
    akka.remote.dot-netty.tcp { hostname = "LocalHost", port = 0 }
    """)
{
    private Address Own => ((ExtendedActorSystem)Sys).Provider.DefaultAddress;

    [Theory]
    [Hazard(62)]
    [InlineData("akka.tcp://Bank@DB-Server.Example:4051", "akka.tcp://Bank@db-server.example:4051")]
    [InlineData("akka.tcp://bank@[0:0::0:1]:4051", "akka.tcp://bank@[::1]:4051")]
    [InlineData("akka.tcp://bank@[FD00::000A]:4051", "akka.tcp://bank@[fd00::a]:4051")]
    [InlineData("akka.tcp://bank@10.0.0.1:4051", "akka.tcp://bank@10.0.0.1:4051")]
    public void A_line_of_the_list_is_spelled_as_its_node_spells_it(string written, string spelled)
    {
        Assert.Equal(new MemberAddress("n1", spelled), MemberList.Parse($"n1={written}", "members"));
        Assert.Equal(spelled, NodeAddress.Spell(written));
        Assert.Equal(spelled, GroupPaths.ReplicaAt(Address.Parse(written), "bank").Address.ToString());
    }

    [Fact]
    public void What_is_no_address_stays_as_it_is() => Assert.Equal("next door", NodeAddress.Spell("next door"));

    [Theory]
    [Hazard(62)]
    [InlineData("")]
    [InlineData("n1")]
    public void A_node_finds_itself_in_a_list_with_capitals(string name)
    {
        var line = new MemberAddress("n1", $"akka.tcp://{Own.System}@LOCALHOST:{Own.Port}");
        var settings = NodeSettingsResolver.Complete((ExtendedActorSystem)Sys, new GroupSettings { Name = "bank", NodeName = name, Members = [line] }, hostsReplica: true);

        Assert.Equal(("n1", Own.ToString()), (settings.NodeName, Assert.Single(settings.Members).Address));
        var complaints = new ValidationErrors("akka.smr.groups.bank");
        BootstrapValidator.Check((ExtendedActorSystem)Sys, settings, complaints);
        complaints.Throw();
    }

    [Fact]
    [Hazard(64)]
    public void A_list_of_addresses_alone_leaves_a_node_the_name_that_it_has_been_given()
    {
        MemberAddress[] list = [MemberList.Parse(Own.ToString(), "members"), MemberList.Parse("akka.tcp://bank@there:1", "members")];
        var settings = NodeSettingsResolver.Complete((ExtendedActorSystem)Sys, new GroupSettings { Name = "bank", NodeName = "old:1", Members = list }, hostsReplica: true);

        Assert.Equal(["old:1", "there:1"], settings.Members.Select(member => member.Name));
    }
}
