using Akka.Smr.TestKit;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Tests.Support;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Topics.Tests;

/// <summary>Sends a consumer group the requests of members that follow no protocol.</summary>
public sealed class RandomGroupTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Members_of_a_generation_agree_and_the_group_leaves_no_rows_when_they_are_gone(bool areStatic) => Machine.Run(machine =>
    {
        var (random, members) = (new SeededRandom(1, "requests"), new List<string> { "" });
        var (generations, stable) = (new Dictionary<int, (string, string)>(), 0);

        // An offset keeps the group, and so its generation, while it is empty.
        machine.Send<Ack>(new CreateTopic { Name = "t", Partitions = 1 });
        machine.Send<Committed>(new CommitOffsets { Group = "g", Generation = -1, Offsets = { new GroupOffset { Topic = "t" } } });
        for (var step = 0; step < 5000; step++)
        {
            var group = machine.Send<GroupDetails>(new DescribeGroup { Group = "g" });
            var member = random.Pick(["", members[^1], .. group.Members.SelectMany(static one => Enumerable.Repeat(one.Member, 5))]);
            var request = Draw(random, member, group);
            if (areStatic && request is JoinGroup join)
                (join.Instance, join.RebalanceTimeoutMs) = (member.Length > 0 ? member.Split('-')[0] : random.Pick(["", "x", "y"]), 500);
            if (machine.Send<object>(request) is Joined { Member: not "" } reply)
                members.Add(reply.Member);
            if (machine.Send<Joined>(new GetJoined { Group = "g", Member = member }) is { Error: 0, IsPending: false } joined)
            {
                generations.TryAdd(joined.Generation, (NameOf(joined.Leader), joined.Protocol));
                Assert.Equal(generations[joined.Generation], (NameOf(joined.Leader), joined.Protocol));
            }

            Assert.Distinct(group.Members.Select(static one => NameOf(one.Member)));
            Assert.Equal(group.MemberCount == 0, group.Phase == GroupPhase.Empty);
            if (group.Phase == GroupPhase.Stable)
                Assert.All(group.Members, one => Assert.Equal($"{group.Generation}", one.Assignment.ToStringUtf8()));
            stable += group is { Phase: GroupPhase.Stable, MemberCount: > 1 } ? 1 : 0;
            machine.Clean(TimeSpan.FromMilliseconds(random.Next(100)));
        }

        Assert.True(stable > 20, $"The group was stable in only {stable} steps.");
        for (var phase = 0; phase < 3; phase++)
        {
            machine.Clean(TimeSpan.FromMinutes(1));
            machine.Send<Ack>(new CheckGroup { Group = "g" });
        }

        machine.Send<Ack>(new DeleteGroup { Group = "g" });
        Assert.Equal(0, machine.RowsIn("groups", "members", "offsets"));
    });

    /// <summary>Returns the instance name of a static member, and the id of any other.</summary>
    private static string NameOf(string member) => member is [not '-', ..] ? member[..1] : member;

    private static IMessage Draw(SeededRandom random, string member, GroupDetails group) => random.Next(20) switch
    {
        < 8 => new JoinGroup
        {
            Group = "g",
            Member = member,
            SessionTimeoutMs = 1000 + random.Next(1000),
            RequiresMemberId = random.Chance(0.5),
            ProtocolType = "test",
            Protocols = { random.Pick(["ab", "ab", "ab", "ba", "a", "b"]).Select(static name => new NamedBytes { Name = $"{name}" }) },
        },
        < 14 => new SyncGroup
        {
            Group = "g",
            Member = member,
            Generation = group.Generation - (random.Chance(0.2) ? 1 : 0),
            Assignments =
            {
                group.Members.Select(one => new NamedBytes { Name = one.Member, Data = ByteString.CopyFromUtf8($"{group.Generation}") }),
            },
        },
        < 16 => new Heartbeat { Group = "g", Member = member, Generation = group.Generation },
        16 => new LeaveGroup { Group = "g", Member = member },
        _ => new CheckGroup { Group = "g" },
    };
}
