using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime.Names;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests that different spellings of a node's address are normalized to the one that the node uses.</summary>
public sealed class NodeAddressTests() : ActorSystemTest("""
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
    public void Member_list_address_is_normalized(string written, string spelled)
    {
        Assert.Equal(new MemberAddress("n1", spelled), MemberList.Parse($"n1={written}", "members"));
        Assert.Equal(spelled, NodeAddress.Normalize(written));
        Assert.Equal(spelled, GroupPaths.ReplicaAt(Address.Parse(written), "bank").Address.ToString());
    }

    [Fact]
    public void Invalid_address_is_left_unchanged() => Assert.Equal("next door", NodeAddress.Normalize("next door"));

    [Theory]
    [Hazard(62)]
    [InlineData("")]
    [InlineData("n1")]
    public void Node_finds_itself_in_a_member_list_with_an_uppercase_host_name(string name)
    {
        var line = new MemberAddress("n1", $"akka.tcp://{Own.System}@LOCALHOST:{Own.Port}");
        var settings = NodeSettingsResolver.Complete(
            (ExtendedActorSystem)Sys, new GroupSettings { Name = "bank", NodeName = name, Members = [line] }, hostsReplica: true);

        Assert.Equal(("n1", Own.ToString()), (settings.NodeName, Assert.Single(settings.Members).Address));
        var errors = new ValidationErrors("akka.smr.groups.bank");
        BootstrapValidator.Check((ExtendedActorSystem)Sys, settings, errors);
        errors.Throw();
    }

    [Fact]
    [Hazard(64)]
    public void Member_list_without_names_keeps_the_configured_node_name()
    {
        MemberAddress[] list = [MemberList.Parse(Own.ToString(), "members"), MemberList.Parse("akka.tcp://bank@there:1", "members")];
        var settings = NodeSettingsResolver.Complete(
            (ExtendedActorSystem)Sys, new GroupSettings { Name = "bank", NodeName = "old:1", Members = list }, hostsReplica: true);

        Assert.Equal(["old:1", "there:1"], settings.Members.Select(member => member.Name));
    }
}
