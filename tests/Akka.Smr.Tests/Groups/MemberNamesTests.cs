using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests that a member id, which is stored and sent, is a pure function of the member's name.</summary>
public class MemberNamesTests
{
    [Fact]
    public void Member_id_of_a_name_is_stable() => Assert.Equal(new MemberId(2627533594960062377), MemberNames.IdOf("n1"));

    [Fact]
    public void Member_ids_are_positive_and_distinct()
    {
        var numbers = new HashSet<long>();
        for (var i = 0; i < 100_000; i++)
        {
            var id = MemberNames.IdOf($"node-{i}").Value;
            Assert.True(id > 0);
            Assert.True(numbers.Add(id));
        }
    }

    [Fact]
    public void Name_and_address_round_trip_through_one_member_entry()
    {
        var member = new Member(
            new Identity(new MemberId(1), new StorageId(2)), MemberRole.Voter, Address: MemberNames.AddressField("n1", "akka.tcp://s@h:1"));
        Assert.Equal("n1", MemberNames.NameOf(member));
        Assert.Equal("akka.tcp://s@h:1", MemberNames.AddressOf(member));
    }
}
